internal import MusterModel

// The conditions that depend on the identity of members and their disks.

extension GroupContext {
    /// The refusal if so many voters lost their disk that the others have no majority. No change is
    /// safe then. Nil otherwise.
    var quorumLost: Refusal? {
        let voters = self.voters
        let needed = Proof.quorum(of: voters.count)
        let rest = members.filter {
            $0.member.role == .voter && !isLost($0.member.node, on: $0.member.store)
        }
        if voters.isEmpty || rest.count >= needed { return nil }
        // The known disks are those from before a restore.
        if decider.cluster.isUnseenSinceAcceptance { return nil }
        return .quorumLost(in: group, rest.map(\.member.node), rest.count, voters.count, needed)
    }

    /// Whether the disk of a member was lost, or has lost acknowledged entries.
    ///
    /// - Parameter store: the store of the member; nil if the view does not name it.
    func isLost(_ node: NodeID, on store: StoreID?) -> Bool {
        guard let known = nodes[node] else { return false }
        let isOnAnotherDisk = store != nil && store != known.identity.store
        return isOnAnotherDisk || known.regressed != nil
    }

    /// Why the newest view and the stored configuration differ; nil if they agree. A proof needs
    /// both.
    var disagreement: Refusal? {
        guard let view = observation?.view, let known = register.configuration else {
            return noLeader
        }
        if let disputed = register.disputed, view.version <= disputed {
            return .disputed(in: group, "\(disputed)")
        }
        if known.agrees(with: view.members.map(\.member)) { return nil }
        let why = view.version == known.version ? Refusal.disputed : Refusal.closed
        return why(in: group, "\(known.version)")
    }

    /// The refusal if a member has the data of another cluster, for example after a restore, and no
    /// majority runs with the data of this one.
    var foreignMember: Refusal? {
        if runningVoters.count >= Proof.quorum(of: voters.count) { return nil }
        var found = voters.lazy.compactMap { [decider] voter in
            decider.nodes[voter].flatMap { $0.liveness == .up ? decider.foreignness($0) : nil }
        }.first
        found?.group = group
        return found
    }

    /// Conditions for commands to the node's own agent. The store of a member is never stopped or
    /// cleared. A server starts only with the store that the group has or will have.
    func refuseOnNode(_ change: Proof.Change, _ node: NodeID) -> Refusal? {
        guard let known = nodes[node] else { return .unknownNode(node) }
        let isInside = cluster.isMember(known.identity, of: group)
        switch change {
        case .prepare:
            let isNamed = cluster.record(of: decider.seats[node, nil]?.owner)?.principal != nil
            if isInside { return .alreadyMember(in: group, node) }
            let isOut = decider.tombstones[known.identity.store] != nil
            return isOut || known.blank || isNamed ? nil : Refusal.alreadyMember(node)
        case .stop: return isInside ? Refusal.alreadyMember(in: group, node) : nil
        case .start:
            if cluster.isBoundElsewhere(register, known.identity) {
                return .storeChanged(in: group, node)
            }
            let needsPlace = decider.capabilities(of: group, for: node).startsAfterAdd
            return needsPlace && !isInside ? Refusal.notMember(in: group, node) : nil
        default: return nil
        }
    }
}
