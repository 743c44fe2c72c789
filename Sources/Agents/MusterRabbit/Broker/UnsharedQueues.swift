internal import MusterModel

/// The queues that only the smaller side of a partition knows.
///
/// With Mnesia, both sides of a partition can declare queues. A broker that restarts takes the metadata of the
/// others, and its own queues vanish with their messages. So that restart is a loss, and not a pause.
struct UnsharedQueues: Sendable {
    /// Nil if the other side does not answer.
    private let queues: [(kind: GroupKind, name: QueueName)]?

    /// The result of `unshared`.
    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        if term == .atom("unknown") {
            queues = nil
            return
        }
        var found: [(kind: GroupKind, name: QueueName)] = []
        for entry in try term.elements() {
            let fields = try entry.fields(3)
            found.append((try GroupKind(fields[0]), try QueueName(fields[1], fields[2])))
        }
        queues = found
    }

    /// The answer about a restart; nil if these queues do not stand in its way.
    var objectionToRestart: EngineCheck? {
        guard let queues else {
            return .refused(
                "the broker does not reach the other side of its partition, so nobody knows which "
                    + "queues a restart would delete; repair the network first")
        }
        let harms = queues.map { Harm(.loss, kind: $0.kind.words, names: [$0.name.group.text]) }
        return harms.isEmpty ? nil : .answered(harms.merged)
    }

    /// What has to happen before the restart; nil if no such queue is known.
    func problem(of broker: NodeID) -> NodeProblem? {
        guard let queues, !queues.isEmpty else { return nil }
        let names = queues.map(\.name.group.text).sorted().prefix(5).joined(separator: " ")
        return NodeProblem(
            .alarm,
            "a partition of the network has cut the broker \(broker) off from RabbitMQ's cluster, and it has "
                + "queues of its own, such as \(names)",
            advice:
                "the other brokers do not know these queues, and a restart would delete their messages. So keep "
                + "publishers away from it, let consumers empty these queues, and delete each of them there "
                + "with `\(broker.rabbitmqctl) delete_queue`. The broker then needs a restart")
    }
}
