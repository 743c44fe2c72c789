package import MusterModel

extension ClusterState {
    /// Rule 2.8: whether a leader's stray view may be a later state of the recorded group. The
    /// view must keep at least one recorded voter as a voter, and its term and log index must not
    /// be lower. A shared learner is not enough, because a learner may never have had the log.
    package func recordedGroupMayHaveEvolved(into stray: Stray, reportedBy node: NodeID) -> Bool {
        guard let identity = nodes[node]?.identity, let groupState = groups[stray.group],
            var old = groupState.configuration, stray.term >= groupState.term,
            stray.configuration.version.index >= old.version.index
        else { return false }
        old.members.removeAll { $0.role != .voter }
        return old.hasAnyMemberAmongVoters(
            in: stray.configuration.members.map { $0.withDiskFilledIn(from: identity) })
    }
}

extension Stray {
    /// The refusal which says that the node leads a separate group with the same name.
    package func refusal(of node: NodeID) -> Refusal {
        let voters = configuration.members.filter { $0.role == .voter }.map(\.node)
        return .stray(in: group, node, voters, term)
    }
}
