internal import MusterModel
internal import Synchronization

/// Has RabbitMQ's cluster dropped this stopped broker?
///
/// That happens before a broker starts on a new disk. If the earlier disk returns before the new one has joined,
/// its data still names the other brokers, and each start ends with `inconsistent_cluster`.
final class ExclusionCheck: Sendable {
    private let isAsking = Atomic(false)
    private let isExcluded = Atomic(false)

    private static let pause = Duration.seconds(5)

    /// Returns the last answer, and asks again beside the observations, which a frozen broker would delay.
    func lastAnswer(asking question: @escaping @Sendable () async -> Bool) -> Bool {
        if !isAsking.exchange(true, ordering: .relaxed) {
            Task {
                let answer = await question()
                isExcluded.store(answer, ordering: .relaxed)
                // Nothing cancels this task.
                try? await Task.sleep(for: Self.pause)
                isAsking.store(false, ordering: .relaxed)
            }
        }
        return isExcluded.load(ordering: .relaxed)
    }

    /// Forgets the answer, because the broker runs.
    func reset() { isExcluded.store(false, ordering: .relaxed) }

    /// A broker that has only run alone is unknown to the cluster too, and can start. So the advice has a condition.
    static func problem(on disk: RabbitDisk) -> NodeProblem {
        NodeProblem(
            .serverDown, kind: .brokerAbsent.refined("excluded"),
            "the broker does not run, and the other brokers do not have it in their cluster, as after `rabbitmqctl forget_cluster_node`",
            advice:
                "start it; if its log then says inconsistent_cluster, stop it and move the folder \(disk.brokerFolder) "
                + "to another place, so that Muster can start it as a new broker")
    }
}
