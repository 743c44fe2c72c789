package import MusterModel

// Values that are derived from configurations, changes and tombstones. They are not stored.

extension ClusterState {
    /// The membership of a node; nil if it is unknown.
    package func membership(of node: NodeID) -> Membership? {
        if let change = changes[node] {
            switch change.kind {
            case .join where !isMemberEverywhere(node): return .joining
            case .leave: return .leaving
            // Only its server is stopped again.
            case .remove where tombstones[change.store] != nil && !isMember(node): return .removed
            case .remove: return .removing
            case .replace where !change.isInPlace: return .removing
            case .replace where !isMemberEverywhere(node): return .joining
            case .join, .promote, .demote, .transfer, .replace: break
            }
        } else if owner(of: node) != nil && !isMemberEverywhere(node) {
            return .joining
        }
        if isMember(node) { return .member }
        guard let state = nodes[node] else { return nil }
        return tombstones[state.identity.store] == nil ? .known : .removed
    }

    /// The node whose change this node takes part in, as itself or as the newcomer; nil if there is
    /// none.
    package func owner(of node: NodeID) -> NodeID? {
        if changes.place(holding: node) != nil { return node }
        return changes.keys.indices.first { changes.look(at: $0) { $0.newcomer?.node == node } }
            .map { changes.keys[$0] }
    }

    /// The same, but a stalled replacement does not hold a newcomer that is down, or a member on a
    /// lost disk: it is to be removed, or has to replace itself first.
    package func holder(of node: NodeID) -> NodeID? {
        guard let owner = owner(of: node) else { return nil }
        guard owner != node, let change = changes[owner], change.isStalled,
            let known = nodes[node], known.liveness == .down || hasLostItsSeat(known)
        else { return owner }
        return nil
    }

    /// Whether the node is a member of any group, or may get replicas of groups.
    package func isMember(_ node: NodeID) -> Bool {
        nodes.look(node) { $0.isAdmitted } ?? false || isInAnyGroup(node)
    }

    /// Whether the node is a member of any group with that store.
    func isMemberAnywhere(_ identity: NodeIdentity) -> Bool {
        groups(of: identity.node).contains { isMember(identity, of: $0) }
    }

    private func isMemberEverywhere(_ node: NodeID) -> Bool {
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
    package func floor(of group: GroupID) -> Int {
        var desired = Int(groups[group]?.desired ?? 0)
        // A group that is still growing may lose what it has too much.
        if isPlaced { desired = min(replicas(of: group), groups[group]?.voters.count ?? 0) }
        let wanted = Int(policy?.votersMin ?? 0)
        return max(min(wanted, desired), desired == 0 ? 0 : Proof.quorum(of: desired))
    }

    /// The number of voters without those whose replacements already vote.
    func lastingVoters(_ voters: [NodeID], of group: GroupID) -> Int {
        voters.count { node in
            guard let seat = seats[node, group], seat.want == .out, seat.owner != nil else {
                return true
            }
            return seat.instead.map { $0 == node || !voters.contains($0) } ?? true
        }
    }

    /// The number of voters that are to stay in the group. The others are being removed, demoted or
    /// replaced, are suspect, are down and have a deadline, or have added themselves with a removed disk.
    func stayingVoters(_ voters: [NodeID], of group: GroupID) -> Int {
        let staying = voters.filter { node in
            let seat = seats[node, group]
            let goes = seat.map { $0.isExit && $0.owner != nil && $0.instead == nil } ?? false
            let mayBeLost =
                nodes.look(node) { $0.liveness == .suspect || $0.removal != nil } ?? false
            return !goes && !mayBeLost && !hasAddedItself(node, to: group)
        }
        return lastingVoters(staying, of: group)
    }

    /// All commands without an outcome, in id order.
    package var outstandingCommands: [(id: CommandID, command: Command)] {
        outstanding.map { (id: $0.id, command: $0.command) }
    }

    /// Those that a manager publishes again when it takes over. One from before a restore may have
    /// been carried out long ago, so it only runs out, and its group is observed.
    package var commandsToRepeat: [(id: CommandID, command: Command)] {
        (outstanding + nodes.values.compactMap { $0.addressCorrection?.outstanding })
            .filter { command in restoredAt.map { command.issued > $0 } ?? true }
            .map { (id: $0.id, command: $0.command) }
    }

    var outstanding: [Outstanding] {
        seated.seats.all.compactMap(\.step.outstanding).sorted { $0.id < $1.id }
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
    func has(_ node: NodeID) -> Bool {
        configuration?.members.contains { $0.node == node } ?? false
    }

    /// Whether the node is a member with that store. Some views do not name the store.
    @inline(__always)
    func has(_ node: NodeID, on store: StoreID) -> Bool {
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
