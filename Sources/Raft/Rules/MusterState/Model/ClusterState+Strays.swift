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

    /// The voters that a forced recovery has left out, if they could still be the group: they are a majority, and
    /// their agents run on their disks. They may have acknowledged writes that the view's server lacks. Otherwise empty.
    package func intactMajority(omittedFrom stray: Stray) -> [NodeID] {
        guard let group = groups[stray.group],
            stray.configuration.members.allSatisfy({ group.has($0.node) })
        else { return [] }
        let intact = group.voters.filter { voter in
            guard let nodeState = nodes[voter],
                !stray.configuration.members.contains(where: { $0.node == voter })
            else { return false }
            return nodeState.agent.isHeard && group.member(voter).map(nodeState.hasData) == true
                && refusalIfForeignData(nodeState) == nil
        }
        return intact.count >= Proof.quorum(of: group.voters.count) ? intact : []
    }
}

extension Stray {
    /// The refusal which says that the node leads a separate group with the same name.
    package func refusal(of node: NodeID) -> Refusal {
        let voters = configuration.members.filter { $0.role == .voter }.map(\.node)
        return .stray(in: group, node, voters, term)
    }
}
