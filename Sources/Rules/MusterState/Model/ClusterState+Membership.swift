package import MusterModel

// Values that are derived from configurations, changes and tombstones. They are not stored.

extension ClusterState {
    /// The membership of a node; nil if it is unknown.
    package func membership(of node: NodeID) -> Membership? {
        if let change = changes[node] {
            switch change.kind {
            case .join where !isAdmittedOrInAllGroups(node): return .joining
            case .leave: return .leaving
            // Only its server is stopped again.
            case .remove where tombstones[change.store] != nil && !isMember(node): return .removed
            case .remove: return .removing
            case .replace where !change.isInPlace: return .removing
            case .replace where !isAdmittedOrInAllGroups(node): return .joining
            case .join, .promote, .demote, .transfer, .replace: break
            }
        } else if changeOwner(involving: node) != nil && !isAdmittedOrInAllGroups(node) {
            return .joining
        }
        if isMember(node) { return .member }
        guard let state = nodes[node] else { return nil }
        return tombstones[state.identity.store] == nil ? .known : .removed
    }

    /// The node whose change this node takes part in, as itself or as the newcomer; nil if there is
    /// none.
    package func changeOwner(involving node: NodeID) -> NodeID? {
        if changes.place(holding: node) != nil { return node }
        return changes.keys.indices.first { changes.look(at: $0) { $0.newcomer?.node == node } }
            .map { changes.keys[$0] }
    }

    /// The node whose change keeps this node from having another one; nil if there is none.
    ///
    /// A stalled replacement lets its successor go if that is down, or is a member on a lost disk. The
    /// successor then has to be removed, or to replace itself first.
    package func changeOwner(occupying node: NodeID) -> NodeID? {
        guard let owner = changeOwner(involving: node) else { return nil }
        guard owner != node, let change = changes[owner], change.isStalled,
            let known = nodes[node], known.liveness == .down || mustRejoin(known)
        else { return owner }
        return nil
    }

    /// Whether the node is a member of any group, or may get replicas of groups.
    package func isMember(_ node: NodeID) -> Bool {
        nodes.look(node) { $0.isAdmitted } ?? false || isInAnyGroup(node)
    }

    /// Whether any group has this node as a member on the disk of `identity`.
    package func isMemberOnItsDisk(_ identity: NodeIdentity) -> Bool {
        groups(of: identity.node).contains { isMember(identity, of: $0) }
    }

    private func isAdmittedOrInAllGroups(_ node: NodeID) -> Bool {
        nodes.look(node) { $0.isAdmitted } ?? false
            || tally(of: node).seats == groups.count
    }

    /// Whether the node is a voter of the group.
    package func isVoter(_ node: NodeID, in group: GroupID?) -> Bool {
        guard let group else { return false }
        return groups.look(group) { $0.member(node)?.role == .voter } ?? false
    }

    /// The groups that the node lists, and whose members nobody has reported.
    package func unreportedGroups(of node: NodeID) -> [GroupID] {
        let listed = nodes.look(node) { $0.groups } ?? []
        return listed.map(\.group).filter { groups.look($0, { $0.configuration == nil }) ?? true }
    }

    /// The current step of the node in a group, or for the whole node; nil if there is none.
    package func step(_ node: NodeID, _ group: GroupID?) -> Step? {
        seats[node, group]?.step ?? oldStep(node, group)
    }

    /// The minimum size of a group (rule 4.3).
    @inline(__always)
    package func minimumVoters(of group: GroupID) -> Int {
        var desired = Int(groups[group]?.desired ?? 0)
        // A placed group may still be growing, so its target size is at most its present number of voters.
        if isPlaced { desired = min(replicas(of: group), groups[group]?.voters.count ?? 0) }
        let wanted = Int(policy?.votersMin ?? 0)
        return max(min(wanted, desired), desired == 0 ? 0 : Proof.quorum(of: desired))
    }

    /// The number of voters without those whose replacements already vote.
    package func unreplacedVoters(_ voters: [NodeID], of group: GroupID) -> Int {
        voters.count { node in
            guard let seat = seats[node, group], seat.want == .out, seat.owner != nil else {
                return true
            }
            return seat.instead.map { $0 == node || !voters.contains($0) } ?? true
        }
    }

    /// The number of voters that are to stay in the group. The others are being removed, demoted or
    /// replaced, are suspect, are down and have a deadline, or have added themselves with a removed disk.
    package func stayingVoters(_ voters: [NodeID], of group: GroupID) -> Int {
        let staying = voters.filter { node in
            let seat = seats[node, group]
            let goes = seat.map { $0.isExit && $0.owner != nil && $0.instead == nil } ?? false
            let mayBeLost =
                nodes.look(node) { $0.liveness == .suspect || $0.removal != nil } ?? false
            return !goes && !mayBeLost && !hasAddedItself(node, to: group)
        }
        return unreplacedVoters(staying, of: group)
    }

    /// The zone that holds so many of these voters that the others are no majority. Nil when there
    /// is none, and for fewer than three voters, which a single failure stops in any case.
    package func indispensableZone(of voters: [NodeID]) -> String? {
        if voters.count < 3 { return nil }
        let spare = voters.count - Proof.quorum(of: voters.count)
        return voters.lazy.compactMap { nodes[$0]?.zone }.first { zone in
            !zone.isEmpty && voters.count { nodes[$0]?.zone == zone } > spare
        }
    }
}

extension GroupState {
    /// The member with that name; nil if there is none.
    @inline(__always)
    package func member(_ node: NodeID) -> Member? {
        guard let members = configuration?.members else { return nil }
        let all = members.span
        for place in all.indices where all[place].node == node { return all[place] }
        return nil
    }

    /// Whether the node is a member.
    @inline(__always)
    package func has(_ node: NodeID) -> Bool {
        configuration?.members.contains { $0.node == node } ?? false
    }

    /// Whether the node is a member with that store. Some views do not name the store.
    @inline(__always)
    package func has(_ node: NodeID, on store: StoreID) -> Bool {
        member(node)?.isOn(store) ?? false
    }

    /// The voters of the committed configuration, in node order.
    package var voters: [NodeID] {
        guard let members = configuration?.members else { return [] }
        var voters: [NodeID] = []
        voters.reserveCapacity(members.count)
        for member in members where member.role == .voter { voters.append(member.node) }
        return voters
    }
}
