internal import MusterModel
internal import MusterWire
internal import Synchronization

// Brokers that have left Muster's cluster also leave RabbitMQ's. Otherwise they would count for the
// majority that RabbitMQ's metadata needs.

/// A removal from RabbitMQ's cluster that failed. It is tried again after a pause, because RabbitMQ may
/// take long to refuse it.
struct FailedDismissal: Sendable {
    var problem: NodeProblem
    var node: NodeID
    var at: Duration

    static let pause = Duration.seconds(60)
}

extension RabbitExecutor {
    /// Removes a broker that has left Muster's cluster and does not run. One agent does this for all.
    ///
    /// - Returns: why it is still there, and which streams have lost a replica with such a broker.
    func dismissRemoved(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) async -> [NodeProblem] {
        let running = [options.node] + sight.connected
        let first = running.filter { roster[$0]?.isActive ?? false }.min()
        guard first == options.node else { return [] }
        // Streams may keep a broker that somebody else has removed from RabbitMQ's cluster.
        let gone = (sight.nodes + sight.streams.flatMap(\.nodes)).first {
            !running.contains($0) && roster[$0]?.membership == .removed
        }
        guard let gone else { return sight.problemsOfLosses }
        return await dismiss(gone, sight) + sight.problemsOfLosses
    }

    private func dismiss(_ gone: NodeID, _ sight: BrokerSight) async -> [NodeProblem] {
        let now = Self.now
        if let last = dismissal.withLock({ $0 }), last.node == gone,
            now - last.at < FailedDismissal.pause
        {
            return [last.problem]
        }
        do throws(ErlangProblem) {
            guard sight.keepsMajority(without: gone, seenBy: options.node) else {
                throw .failed("its metadata has no majority of its \(sight.nodes.count) brokers")
            }
            // If it still has members of quorum queues, the manager moves them first.
            _ = try await client.forget(gone, isLost: false)
            return []
        } catch {
            let problem = Self.problem(ofStaying: gone, error, sight)
            dismissal.withLock { $0 = FailedDismissal(problem: problem, node: gone, at: now) }
            return [problem]
        }
    }

    private static func problem(
        ofStaying gone: NodeID, _ cause: ErlangProblem, _ sight: BrokerSight
    ) -> NodeProblem {
        guard sight.nodes.contains(gone) else {
            return NodeProblem(
                .other, "streams still list the removed broker \(gone): \(cause)",
                advice: "start their other brokers, or run `rabbitmq-streams delete_replica "
                    + "STREAM \(gone)`")
        }
        return NodeProblem(
            .other, "the removed broker \(gone) is still in RabbitMQ's cluster: \(cause)",
            advice: "if you do not need its queues, run `rabbitmqctl forget_cluster_node \(gone)`")
    }
}
