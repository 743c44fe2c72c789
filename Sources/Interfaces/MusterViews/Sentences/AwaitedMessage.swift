internal import MusterModel

/// Says which message Muster waits for, and from whom. docs/raft/reference/protocol.md has the same in a table.
struct AwaitedMessage {
    /// Nil if the leaders are not known.
    let state: ClusterState?

    /// For a command in progress.
    func sentence(for outstanding: IssuedCommand) -> String {
        let command = outstanding.command
        let (executor, name) = (
            command.executor.node.text, "command \(outstanding.id) (\(command.action.name))"
        )
        guard outstanding.succeeded != nil else {
            return "\(executor) has not answered \(name); Muster waits for its commandSucceeded or "
                + "commandFailed"
        }
        return "\(executor) has carried out \(name); Muster waits for \(proof(of: command))"
    }

    /// The view of a group's leader.
    func view(of group: GroupID?) -> String {
        guard let group else { return "a groupObserved with a confirmed view from a leader" }
        let leader = state?.groups[group]?.leader.map { " (last known: \($0.text))" } ?? ""
        return "a groupObserved with a confirmed view from the leader of \(group.text)\(leader)"
    }

    /// What a wait with this refusal lacks; nil if it is no message.
    func message(after refusal: Refusal) -> String? {
        switch refusal.code {
        case .stale, .unconfirmed, .noLeader, .newTerm: view(of: refusal.group)
        case .closed: view(of: refusal.group) + " that has a newer version, on the topic events"
        case .changeNotPermitted where !refusal.isOfReconciliation:
            view(of: refusal.group) + " that has changePermitted: true and pending: false"
        default: nil
        }
    }

    /// The message that shows the effect of a command.
    private func proof(of command: Command) -> String {
        let node = command.node.text
        func view(_ condition: String) -> String {
            "\(self.view(of: command.group)) in which \(node) \(condition), on the topic events"
        }
        return switch command.action {
        case .prepareNode: "a nodeUp from \(node) with a new `store` and `blank` true"
        case .addMember: view("is a member")
        case .promoteMember: view("is a voter")
        case .demoteMember: view("is a learner")
        case .removeMember: view("is no member")
        case .transferLeadership: "a groupObserved with a confirmed view from the new leader"
        case .observeGroup: self.view(of: command.group)
        case .syncGroup, .startMember, .stopMember, .updateAddress: "nothing else"
        }
    }
}
