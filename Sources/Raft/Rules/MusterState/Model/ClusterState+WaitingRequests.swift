package import MusterModel

extension ClusterState {
    /// The request with this id, if it waits for evidence.
    package func waitingRequest(_ id: RequestID) -> WaitingRequest? {
        waiting.first { $0.request.id == id }
    }

    /// The question with which the manager asks the node's agent for a fresh observation of its
    /// server. Nil unless a permit to stop the node exists or was requested.
    package func stopQuestion(for node: NodeID) -> StopQuestion? {
        let permitRequests = waiting.filter {
            $0.request.action.asksForPermit && $0.request.action.node == node
        }
        guard let nodeState = nodes[node] else { return nil }
        let permitTimes = nodeState.permits.map {
            [$0.watchedSince] + $0.all.compactMap(\.finish?.at)
        }
        let moments =
            permitRequests.map { nodeState.earliestUsableReportTime(after: $0.since) }
            + (permitTimes ?? [])
        return moments.max().map { StopQuestion(asked: $0, needsCheck: !permitRequests.isEmpty) }
    }

    /// An agent needs a moment to notice a new group. So one that it lists within a lease after a request
    /// may be older than the request.
    mutating func noteGroupsListedAfterRequests(by node: NodeID) {
        for (place, entry) in waiting.enumerated() where entry.request.action.node == node {
            guard let known = entry.unreported, at - entry.since <= lease else { continue }
            let new = unreportedGroups(of: node).filter { !known.contains($0) }
            waiting[place].unreported = known + new
        }
    }
}

extension WaitingRequest {
    /// Whether this request was made before the group was created. A request for a permit does not
    /// wait for the first reports of such a group.
    package func predatesCreation(of group: GroupID, in cluster: ClusterState) -> Bool {
        guard let unreported, !unreported.contains(group) else { return false }
        return cluster.groups[group]?.wasFirstRecorded(after: sequence) ?? true
    }
}

extension GroupState {
    /// Whether the group first appeared in the journal after `decision`.
    package func wasFirstRecorded(after decision: SequenceNumber) -> Bool {
        let all = trail.sequences
        return all.count < Trail.countMax && all.first.map { $0 > decision } == true
    }
}
