import MusterCore
import MusterModel

/// Keeps `minAvailable` of the pods' PodDisruptionBudget at the quorum, so that it protects while Muster is away.
///
/// A number in the chart could follow only the declared size. While five voters shrink to three, it would let three go.
struct DisruptionBudget: Sendable {
    let name: String
    let api: KubernetesAPI

    private var written: (count: Int, at: ContinuousClock.Instant)?

    init(_ name: String, _ api: KubernetesAPI) {
        self.name = name
        self.api = api
    }

    /// Writes the number when it has changed, and now and then because a tool may replace the budget.
    ///
    /// - Parameter coming: the nodes that are to vote. They count before they do, so that the budget is never late.
    mutating func follow(_ state: ClusterState, coming: [NodeID]) async throws {
        let members = state.groups.values.flatMap { $0.configuration?.members.map(\.node) ?? [] }
        // A new log knows no members yet, and the earlier number still holds.
        if members.isEmpty { return }
        let count = Proof.quorum(of: Set(members + coming).count)
        if let written, written.count == count, .now - written.at < .seconds(10) { return }
        try await api.setMinAvailable(count, in: name)
        written = (count, .now)
    }
}
