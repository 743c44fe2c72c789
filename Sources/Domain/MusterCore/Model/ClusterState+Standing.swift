package import MusterModel

extension ClusterState {
    /// Why a node must not take part now; nil if it may.
    ///
    /// `NodeState.refused` keeps the last reason, so that each is recorded once. The reason ends with
    /// its cause: a member on its own disk that wants to stay needs nothing.
    package func standingRefusal(of node: NodeID) -> Refusal? {
        guard let known = nodes[node], let refused = known.refused else { return nil }
        if refused.code == .foreign {
            let isForeign = engine != nil && known.engine != nil && known.engine != engine
            return isForeign && !known.blank ? refused : nil
        }
        let isSettled =
            isMemberAnywhere(known.identity) && boundElsewhere(known.identity) == nil
            && !known.leaving && !hasLostItsSeat(known)
        return isSettled ? nil : refused
    }
}
