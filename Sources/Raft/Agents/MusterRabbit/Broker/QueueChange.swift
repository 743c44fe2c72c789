package import MusterAgent
package import MusterModel

/// A change of a queue's members or of its leader, with its condition.
package struct QueueChange: Hashable, Sendable {
    package var queue: QueueName
    /// The queue of this name that is meant; nil: any.
    package var incarnation: GroupIncarnation?
    package var kind: Kind
    /// The member that is changed, or that gets the leadership.
    package var node: NodeID
    package var require: Command.Require

    /// What is done. The names are those of the broker's module.
    package enum Kind: String, CaseIterable, Hashable, Sendable {
        case voter, learner, promote, demote, remove, transfer
    }

    /// The change of a command; nil if the command changes no queue.
    package init?(_ command: Command, of queue: QueueName, _ require: Command.Require) {
        var node = command.node
        switch command.action {
        case .addMember(let role): kind = role.member == .voter ? .voter : .learner
        case .promoteMember: kind = .promote
        case .demoteMember: kind = .demote
        case .removeMember: kind = .remove
        case .transferLeadership(let target): (kind, node) = (.transfer, target)
        case .prepareNode, .syncGroup, .startMember, .stopMember, .observeGroup, .updateAddress:
            return nil
        }
        self.queue = queue
        incarnation = command.incarnation
        self.node = node
        self.require = require
    }

    /// The change with its number in a call of `change`.
    func term(_ number: Int) -> ErlangTerm {
        .tuple([
            .integer(Int64(number)), .text(queue.host), .text(queue.queue),
            incarnation.map { .text($0.text) } ?? .atom("undefined"), .atom(kind.rawValue),
            .text(node.text),
            .tuple([
                .number(require.term.value), .number(require.version.index.value),
                .number(require.version.term.value), .integer(Int64(require.activeAfterMin)),
            ]),
        ])
    }

    // MARK: Answers

    /// What follows from RabbitMQ's answer.
    ///
    /// - Parameter refused: why the condition is not met, with the leader's view.
    package func outcome(
        of answer: ErlangTerm, refused: () -> CommandOutcome?
    ) -> CommandOutcome {
        switch answer {
        case .atom("ok"):
            // RabbitMQ also says this when nothing was committed, so the manager observes the group.
            return .succeeded(detail: "RabbitMQ has accepted it")
        case .atom("unmet"):
            return refused()
                ?? .failed(
                    .preconditionFailed,
                    kind == .transfer
                        ? "\(node) does not answer, or does not have all messages yet"
                        : "the queue changed while it was looked at")
        case .atom("already_member"), .atom("already_leader"):
            return .succeeded(detail: "it is so already")
        case .atom("not_member") where kind == .remove:
            return .succeeded(detail: "it is not a member")
        case .atom("cluster_change_not_permitted"):
            return .failed(.failed, "another change of the queue is not committed yet")
        case .atom("node_not_running"):
            return .failed(
                .failed, "\(node) does not run, or is not in the cluster of RabbitMQ")
        case .atom("declared_again"):
            return .failed(.preconditionFailed, "the queue was deleted and declared again")
        case .atom("not_answering"): return .failed(.failed, "\(node) does not answer")
        case .atom("name_taken"):
            return .failed(
                .rejected, retryable: false,
                "\(node) has another queue to which RabbitMQ gives the same internal name")
        case .atom("unknown_member"), .atom("last_node"), .atom("not_found"),
            .atom("not_quorum_queue"), .atom("classic_queue_not_supported"):
            return .failed(.rejected, retryable: false, "RabbitMQ refuses it: \(answer.sentence)")
        default: return .unknown(detail: "RabbitMQ has answered: \(answer.sentence)")
        }
    }
}
