package import MusterModel

extension ClusterState {
    /// Rule 2.8: whether the known group may have come to that view. One of its voters has to vote in
    /// the view, and neither the term nor the log of the view may be behind. A learner proves nothing,
    /// because it may never have had the log. Other views are accepted only on request.
    package func mayContinue(with stray: Stray, of node: NodeID) -> Bool {
        guard let identity = nodes[node]?.identity, let known = groups[stray.group],
            var old = known.configuration, stray.term >= known.term,
            stray.configuration.version.index >= old.version.index
        else { return false }
        old.members.removeAll { $0.role != .voter }
        return old.hasVoter(among: stray.configuration.members.map { $0.named(by: identity) })
    }
}

extension Stray {
    /// Why the node does not count in the group.
    package func refusal(of node: NodeID) -> Refusal {
        let voters = configuration.members.filter { $0.role == .voter }.map(\.node)
        return .stray(in: group, node, voters, term)
    }
}
