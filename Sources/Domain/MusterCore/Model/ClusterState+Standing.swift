package import MusterModel

extension ClusterState {
    /// Why a node must not take part now; nil if it may.
    ///
    /// `NodeState.refused` keeps the last reason, so that each is recorded once. The reason ends with
    /// its cause: a member on its own disk that wants to stay needs nothing.
    package func standingRefusal(of node: NodeID) -> Refusal? {
        guard let known = nodes[node], let refused = known.refused else { return nil }
        if refused.code == .foreign { return foreignness(known) == nil ? nil : refused }
        // What forbade its removal does not matter after it has left.
        if !isMember(node) && owner(of: node) == nil && !refused.code.isAboutNewcomer { return nil }
        let isSettled =
            isMemberAnywhere(known.identity) && boundElsewhere(known.identity) == nil
            && !known.leaving && !hasLostItsSeat(known)
        return isSettled ? nil : refused
    }

    /// Why a member does not count until a person takes its data away; nil if it has the right data,
    /// or if Muster replaces its disk.
    package func wrongData(of node: NodeID) -> Refusal? {
        guard let known = nodes[node], !known.blank, isMember(node) else { return nil }
        if let foreign = foreignness(known) { return foreign }
        if DeliberateBug.problemOutlivesCause.isOn { return known.refused }
        let isReplacing = isPlaced || changes[node]?.newcomer?.store == known.identity.store
        return isReplacing ? nil : boundElsewhere(known.identity)
    }

    /// Rule 1.1: the refusal if the node has the data of another cluster; nil otherwise.
    func foreignness(_ known: NodeState) -> Refusal? {
        guard let engine, let own = known.engine, own != engine, !known.blank else { return nil }
        return .foreign(known.identity.node, own.recoveryEpoch, own.cluster)
    }
}

extension Refusal.Code {
    /// Whether it can keep a node from joining.
    fileprivate var isAboutNewcomer: Bool {
        remedy == .person && self != .quorumLost || self == .learnerSlot
    }
}
