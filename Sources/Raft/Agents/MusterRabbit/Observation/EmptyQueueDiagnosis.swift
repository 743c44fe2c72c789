internal import MusterModel
internal import MusterWire

/// Finds quorum queues that never get a leader, because their declaration or deletion was interrupted.
///
/// RabbitMQ has no command for them, so the advice calls a function of `BrokerModule`. That function looks at the
/// members again, because a person may run it much later.
struct EmptyQueueDiagnosis {
    let probe: BrokerProbe
    /// The queues that have been without a leader for too long.
    let overdue: [QueueName]

    /// Replaces the problems of empty quorum queues by their cause. A restart does not help them.
    func explaining(_ problems: [NodeProblem]) -> [NodeProblem] {
        guard let found = probe.emptyQueues,
            let finish = probe.command(calling: "finish_declarations()")
        else { return problems }
        let onNewDisks = probe.disks.brokersOnNewDisks
        // An empty member on a new disk says nothing about the messages on the earlier one.
        let isProved = { (queue: EmptyQueue) in
            Set(queue.empty).subtracting(onNewDisks).count >= queue.needed
        }
        // The command finishes all declarations.
        let mayFinish = found.filter { $0.cause == .halfDeclared }.allSatisfy(isProved)
        let queues = found.filter { $0.cause == .halfDeclared ? mayFinish : isProved($0) }
        let groups = Set(queues.map(\.name.group))
        let own = queues.filter { overdue.contains($0.name) && probe.isReporter(among: $0.empty) }
        return problems.filter { !($0.group.map(groups.contains) ?? false) }
            + own.sorted { $0.name.group < $1.name.group }.prefix(3).map {
                problem(of: $0, finish: finish)
            }
    }

    private func problem(of queue: EmptyQueue, finish: String) -> NodeProblem {
        let group = queue.name.group
        let interrupted = "the declaration of the quorum queue \(group) was interrupted"
        return switch queue.cause {
        case .halfDeclared:
            NodeProblem(
                .alarm, kind: "queueHalfDeclared", group: group,
                "\(interrupted), so it elects no leader",
                advice:
                    "to complete it and others like it, run `\(finish)` on its machine; this deletes nothing"
            )
        case .unshared:
            NodeProblem(
                .alarm, kind: "queueUnshared", group: group,
                "\(interrupted), and too few of its brokers know it",
                advice: "it has no messages; delete \(group) at the broker \(probe.own)")
        case .halfDeleted:
            NodeProblem(
                .alarm, kind: "queueHalfDeleted", group: group,
                "the quorum queue \(group) still has its record, but most of its members have no data",
                advice:
                    "if a client was deleting the queue \(group), delete it again at the broker \(probe.own)"
            )
        }
    }
}
