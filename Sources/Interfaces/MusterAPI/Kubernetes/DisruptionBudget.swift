package import MusterModel
internal import MusterState

/// Keeps `minAvailable` of the pods' PodDisruptionBudget so high that a majority stays, also while Muster is away.
///
/// A number in the chart could follow only the declared size. While five voters shrink to three, it would let three go.
package struct DisruptionBudget: Sendable {
    let name: String
    let api: KubernetesAPI

    private var written: (count: Int, at: ContinuousClock.Instant)?

    init(_ name: String, _ api: KubernetesAPI) {
        self.name = name
        self.api = api
    }

    /// How many pods must stay ready.
    ///
    /// Kubernetes counts every ready pod, and the pod of a removed member stays ready for some seconds. So each ready pod
    /// that is about to lose its vote, or has none, is added to the quorum of the others.
    ///
    /// - Parameters:
    ///   - members: the nodes that vote or are to vote. They count before they do, so that the budget is never late.
    ///   - voters: those that vote now.
    ///   - leaving: the nodes that may be removed at any moment.
    ///   - ready: the nodes whose pods are ready.
    package static func minAvailable(
        members: Set<NodeID>, voters: Set<NodeID>, leaving: Set<NodeID>, ready: Set<NodeID>
    ) -> Int {
        let remaining = members.subtracting(leaving.intersection(ready))
        let withoutVote = ready.subtracting(voters.subtracting(leaving))
        return Proof.quorum(of: remaining.count) + withoutVote.count
    }

    /// Why Kubernetes will refuse the eviction; nil if the budget may allow it.
    ///
    /// Kubernetes asks the gate first. A drain that keeps trying would keep a permit that it cannot use, and
    /// that permit would prevent the repair of the pod which is not ready.
    func refusal(toEvict pod: Pod) async throws -> String? {
        guard pod.isReady, let needed = written?.count, let cluster = pod.cluster else {
            return nil
        }
        let ready = try await api.pods(of: ClusterID(cluster)).count {
            $0.isReady && !$0.isTerminating && $0.name != pod.name
        }
        return ready >= needed
            ? nil
            : "the disruption budget \(name) needs \(needed) ready pods, and has \(ready) without \(pod.name)"
    }

    /// Writes the number when it has changed, and now and then because a tool may replace the budget.
    ///
    /// - Parameters:
    ///   - coming: the nodes that are to vote.
    ///   - surplus: the nodes beyond the declared size.
    mutating func follow(_ state: ClusterState, _ pods: [Pod], coming: [NodeID], surplus: [NodeID])
        async throws
    {
        let members = state.groups.values.flatMap { $0.configuration?.members.map(\.node) ?? [] }
        // A new log knows no members yet, and the earlier number still holds.
        if members.isEmpty { return }
        let removed = members.filter { state.changes[$0]?.kind.isRemoval == true }
        let count = Self.minAvailable(
            members: Set(members + coming), voters: Set(state.groups.values.flatMap(\.voters)),
            leaving: Set(surplus + removed),
            ready: Set(pods.filter { $0.isReady && !$0.isTerminating }.map(\.node)))
        if let written, written.count == count, .now - written.at < .seconds(10) { return }
        try await api.setMinAvailable(count, in: name)
        written = (count, .now)
    }
}
