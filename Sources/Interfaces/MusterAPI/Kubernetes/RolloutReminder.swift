import MusterModel
import MusterRuntime

/// Lets a StatefulSet try again soon after the gate has refused to delete one of its pods.
///
/// Kubernetes doubles its pause after each refusal, up to 17 minutes. Any change of the StatefulSet ends the pause. So
/// this type writes a condition to its status, which needs no right to change what the pods run.
actor RolloutReminder {
    private let api: KubernetesAPI
    private let cluster: GuardedCluster
    private let logger: Logger
    /// Deletions have also failed while this process did not run.
    private var isDue = true

    init(_ api: KubernetesAPI, _ cluster: GuardedCluster, logger: Logger) {
        self.api = api
        self.cluster = cluster
        self.logger = logger
    }

    func noteRefusedDeletion() { isDue = true }

    /// Works until the task is cancelled.
    func run() async {
        // Only a cancellation ends the pause early.
        while (try? await Task.sleep(for: .seconds(10))) != nil {
            guard isDue else { continue }
            isDue = false
            do {
                for set in Set(try await api.pods(of: cluster.id).compactMap(\.statefulSet)) {
                    try await api.touchStatus(of: set, at: cluster.now())
                }
            } catch {
                logger.warning("a rollout may wait for minutes: \(ErrorSentence.of(error))")
            }
        }
    }
}
