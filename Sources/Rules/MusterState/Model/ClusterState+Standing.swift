package import MusterModel

extension ClusterState {
    /// Why a node must not take part now; nil if it may.
    ///
    /// `NodeState.refused` keeps the last reason, so that each is recorded once. The reason ends with
    /// its cause: a member on its own disk that wants to stay needs nothing.
    package func standingRefusal(of node: NodeID) -> Refusal? {
        guard let known = nodes[node], let refused = known.refused else { return nil }
        if refused.code == .foreign { return refusalIfForeignData(known) == nil ? nil : refused }
        // What forbade its removal does not matter after it has left.
        if !isMember(node) && changeOwner(involving: node) == nil && !refused.code.isAboutNewcomer {
            return nil
        }
        let isSettled =
            isMemberOnItsDisk(known.identity) && refusalIfMemberOnOtherDisk(known.identity) == nil
            && !known.leaving && !mustRejoin(known)
        return isSettled ? nil : refused
    }

    /// Why a member does not count until a person takes its data away or accepts it; nil if it has the
    /// right data, or if Muster replaces its disk. In an abandoned cluster, any node may be a member.
    package func refusalIfWrongData(of node: NodeID) -> Refusal? {
        guard let known = nodes[node], !known.blank else { return nil }
        guard isMember(node) else {
            guard known.liveness == .up, hasNoGroupsAndNoLiveData else { return nil }
            let mayReturn = nodes.hasValue {
                $0.engine == engine && ($0.liveness == .suspect || $0.hold != nil)
            }
            return mayReturn ? nil : refusalIfForeignData(known)
        }
        if let foreign = refusalIfForeignData(known) { return foreign }
        if DeliberateBug.problemOutlivesCause.isOn { return known.refused }
        let isReplacing = isPlaced || changes[node]?.newcomer?.store == known.identity.store
        return isReplacing ? nil : refusalIfMemberOnOtherDisk(known.identity)
    }

    /// The groups that would lose their majority if the present disk of the node were emptied.
    package func groupsRelying(on node: NodeID) -> [GroupID] {
        guard let known = nodes[node], refusalIfForeignData(known) == nil else { return [] }
        let doubtful = doubtfulNodes
        var apart = SortedMap<GroupID, Bool>()
        for stray in known.strays { apart[stray.group] = true }
        return groups.compactMap { name, group in
            guard apart[name] == nil, group.has(node, on: known.identity.store),
                group.voters.contains(node)
            else { return nil }
            let others = group.voters.count { $0 != node && doubtful[$0] == nil }
            return others < Proof.quorum(of: group.voters.count) ? name : nil
        }
    }

    /// The groups of which the node has data, and whose members no leader has confirmed, or none since the
    /// cluster accepted other data. Nobody can tell whether they need that disk.
    package func unconfirmedGroups(of node: NodeID) -> [GroupID] {
        guard let known = nodes[node], refusalIfForeignData(known) == nil else { return [] }
        let unseen = unreportedGroups(of: node) + (engineSince == nil ? [] : unseenGroups)
        return unseen.filter { known.listed($0)?.applied != nil }
    }

    /// The protected groups of which only this node has a working copy.
    package func groupsKeptOnly(by node: NodeID) -> [ProtectedGroups] {
        protectedGroups(on: node).filter { !$0.belongsToEngine && $0.copies == [node] }
    }

    /// Whether the node has come back after Muster had given its disk up, and only a request lets it in.
    package func hasReturnedAndNeedsRequest(_ node: NodeID) -> Bool {
        guard let known = nodes[node], known.liveness == .up, !known.stopAnnounced, !known.leaving,
            !isMember(node), changeOwner(occupying: node) == nil,
            let last = newestTombstone(of: node)
        else { return false }
        let wasGivenUp = last.reason == .replaced || last.reason == .silence
        // It may have come back while its replacement was under way.
        let cameLate = known.returned.map { $0 + (policy ?? Policy()).catchUpTimeout > last.at }
        return known.regressed != nil || wasGivenUp && (known.started > last.at || cameLate == true)
    }

    /// Whether a person may be told to empty the disk of the node.
    package func canSpareDisk(of node: NodeID) -> Bool {
        groupsRelying(on: node).isEmpty && unconfirmedGroups(of: node).isEmpty
            && groupsKeptOnly(by: node).isEmpty
    }

    /// The nodes that no group can count on: they do not work, or a person may be told to empty them, too.
    private var doubtfulNodes: SortedMap<NodeID, Bool> {
        var found = SortedMap<NodeID, Bool>()
        for (node, known) in nodes {
            let isBroken =
                known.liveness == .down || known.problems.contains(where: \.code.isAgainstServer)
            let hasWrongData =
                known.regressed != nil || !known.strays.isEmpty
                || refusalIfForeignData(known) != nil
            if isBroken || hasWrongData { found[node] = true }
        }
        for member in groups.values.flatMap({ $0.configuration?.members ?? [] })
        where nodes.look(member.node, { !member.isOn($0.identity.store) }) == true {
            found[member.node] = true
        }
        return found
    }

    /// Rule 1.1: the refusal if the node has the data of another cluster; nil otherwise.
    package func refusalIfForeignData(_ known: NodeState) -> Refusal? {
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
