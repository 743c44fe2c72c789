internal import MusterModel

/// The queues whose confirmed messages may be only on the disk of one broker.
///
/// They are read from RabbitMQ immediately before the agent gives the disk up, because the manager does
/// not know the queues that were declared after the last inventory.
struct EndangeredQueues: Sendable {
    let node: NodeID
    /// Whether the broker returns with another disk. Otherwise it was removed.
    let returns: Bool
    private var queues: [Queue] = []

    private struct Queue {
        var kind: GroupKind
        var name: QueueName
        /// The brokers of its members; a classic queue may have none.
        var brokers: [NodeID]

        /// Whether it has members on other brokers, of which too few work.
        var isReplicated: Bool { brokers.count > 1 }

        /// An empty replica of a stream catches up, but a quorum queue has to drop its other members.
        var harm: Harm {
            let replicated: Harm.Effect = kind == .quorumQueue ? .majority : .shortage
            return Harm(
                isReplicated ? replicated : .loss, kind: kind.words, names: [name.group.text])
        }
    }

    /// The result of `last_copies`.
    init(_ term: ErlangTerm, on node: NodeID, returns: Bool) throws(ErlangTerm.Mismatch) {
        (self.node, self.returns) = (node, returns)
        for entry in try term.elements() {
            let fields = try entry.fields(4)
            queues.append(
                Queue(
                    kind: try GroupKind(fields[0]), name: try QueueName(fields[1], fields[2]),
                    brokers: try fields[3].nodes()))
        }
    }

    var names: [QueueName] { queues.map(\.name) }

    /// Those that matter if the broker already runs in the cluster with its new disk. RabbitMQ has then
    /// started its classic queues and streams again, and the agent does nothing to them.
    var ofQuorumQueues: EndangeredQueues {
        var copies = self
        copies.queues.removeAll { $0.kind != .quorumQueue }
        return copies
    }

    /// Those that a request gives up.
    func givenUp(by risks: AcceptedRisks) -> EndangeredQueues {
        var copies = self
        copies.queues.removeAll { !risks.covers($0.harm) }
        return copies
    }

    /// What a request has not accepted; empty if it gives all of them up.
    func harms(beyond risks: AcceptedRisks) -> [Harm] {
        queues.map(\.harm).filter { !risks.covers($0) }.merged
    }

    /// Why no queue is given up yet; nil if none has a member on one of these brokers.
    ///
    /// A request gives up what is on one disk. A queue that continued now would also drop the messages that a
    /// stopped broker still has.
    func problemOfCopies(onStopped stopped: [NodeID]) -> NodeProblem? {
        for queue in queues {
            guard let broker = queue.brokers.first(where: stopped.contains) else { continue }
            var problem = NodeProblem(
                .other, kind: "copyOnStoppedBroker", about: [broker.text, queue.name.group.text],
                "the \(queue.kind.words) \(queue.name.group) is not given up, because the stopped broker \(broker) may have its messages",
                advice:
                    "start \(broker); if it can never start again, stop its agent to give up its copy too"
            )
            problem.awaited = [broker]
            return problem
        }
        return nil
    }

    /// Why a broker does not start on a new disk; nil if the request gives all copies up.
    func problemOfEarlierDisk(accepting risks: AcceptedRisks, in cluster: ClusterID) -> NodeProblem?
    {
        let harms = harms(beyond: risks)
        if harms.isEmpty { return nil }
        let others =
            harms.contains { $0.effect != .loss } ? "let their other brokers catch up, or " : ""
        let request = CommandText(
            "replace", node.text, options: ["--with", node.text], of: cluster
        )
        .overriding(["risk-group=NAME"])
        return NodeProblem(
            .other, kind: "queuesOnEarlierDisk",
            group: queues.first { $0.kind == .quorumQueue && !risks.covers($0.harm) }?.name.group,
            "without the earlier disk of the broker, \(harms.sentence)",
            advice:
                "\(others)stop the broker, mount that disk and restart the agent; if the disk is "
                + "lost, give the queues up with `\(request)`, with one --risk-group for each")
    }
}
