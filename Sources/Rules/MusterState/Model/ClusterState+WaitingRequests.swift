package import MusterModel

extension ClusterState {
    /// The request with this id, if it waits for evidence.
    package func waiting(_ id: RequestID) -> WaitingRequest? {
        waiting.first { $0.request.id == id }
    }

    /// What the agent of a node is asked; nil if the node has no permit, and nobody waits for one.
    package func question(for node: NodeID) -> StopQuestion? {
        let wanted = waiting.filter {
            $0.request.action.asksForPermit && $0.request.action.node == node
        }
        guard let known = nodes[node] else { return nil }
        let watched = known.permits.map { [$0.watchedSince] + $0.all.compactMap(\.finish?.at) }
        let moments = wanted.map { known.reportsCount(after: $0.since) } + (watched ?? [])
        return moments.max().map { StopQuestion(asked: $0, needsCheck: !wanted.isEmpty) }
    }
}

extension WaitingRequest {
    /// Whether this request is older than the group. A permit treats such a group like one that is
    /// created after the grant: the group does not keep the node from stopping.
    package func isOlder(than group: GroupID, in cluster: ClusterState) -> Bool {
        guard let unreported, !unreported.contains(group) else { return false }
        return cluster.groups[group]?.wasFirstDecided(after: sequence) ?? true
    }
}

extension GroupState {
    /// Whether the first decision about the group came after that one.
    package func wasFirstDecided(after decision: SequenceNumber) -> Bool {
        let all = trail.sequences
        return all.count < Trail.countMax && all.first.map { $0 > decision } == true
    }
}
