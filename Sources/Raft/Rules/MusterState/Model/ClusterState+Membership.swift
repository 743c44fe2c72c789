package import MusterModel

// Values that are derived from configurations, changes and tombstones. They are not stored.

extension ClusterState {
    /// The membership of a node; nil if it is unknown.
    package func membership(of node: NodeID) -> Membership? {
        if let change = changes[node] {
            switch change.kind {
            case .join where !isAdmittedOrInAllGroups(node): return .joining
            case .leave: return .leaving
            // The node was removed earlier. This change only stops its server, which has started
            // again.
            case .remove where tombstones[change.store] != nil && !isMember(node): return .removed
            case .remove: return .removing
            case .replace where !change.isInPlace: return .removing
            case .replace where !isAdmittedOrInAllGroups(node): return .joining
            case .join, .promote, .demote, .transfer, .replace: break
            }
        } else if nodeWithChange(involving: node) != nil && !isAdmittedOrInAllGroups(node) {
            return .joining
        }
        if isMember(node) { return .member }
        guard let state = nodes[node] else { return nil }
        if hasMemberList {
            let isQueued = state.refused?.code == .noSource
            let isTrying = isQueued || state.listing.copy != nil || state.listing.failure != nil
            if isTrying && state.isCandidate && !state.listing.isExcluded { return .joining }
            return state.listing.departure == nil ? .known : .removed
        }
        return tombstones[state.identity.store] == nil ? .known : .removed
    }

    /// The key in `changes` of the change that involves `node`: the node itself, or the member that
    /// it replaces. Nil if no change involves the node.
    package func nodeWithChange(involving node: NodeID) -> NodeID? {
        if changes.place(holding: node) != nil { return node }
        return changes.keys.indices.first { changes.look(at: $0) { $0.newcomer?.node == node } }
            .map { changes.keys[$0] }
    }

    /// The key in `changes` of the change that prevents `node` from starting another change; nil if
    /// the node is free.
    ///
    /// A stalled replacement does not block a successor that is down or has lost its data, because
    /// that successor needs a change of its own.
    package func nodeWithChange(blocking node: NodeID) -> NodeID? {
        guard let owner = nodeWithChange(involving: node) else { return nil }
        guard owner != node, let change = changes[owner], change.isStalled,
            let nodeState = nodes[node],
            nodeState.agent == .down || disk(of: nodeState).needsRejoin
        else { return owner }
        return nil
    }

    /// Whether the node is a member of the cluster: it is in a group, or was admitted to receive
    /// replicas.
    package func isMember(_ node: NodeID) -> Bool {
        nodes.look(node) { $0.isAdmitted } ?? false || isInAnyGroup(node)
    }

    /// Whether any group has this node as a member on the disk of `identity`.
    package func isMemberWithCurrentDisk(_ identity: NodeIdentity) -> Bool {
        groups(of: identity.node).contains { isMember(identity, of: $0) }
    }

    private func isAdmittedOrInAllGroups(_ node: NodeID) -> Bool {
        nodes.look(node) { $0.isAdmitted } ?? false
            || roleCounts(of: node).seats == groups.count
    }

    /// Whether the node is a voter of the group.
    package func isVoter(_ node: NodeID, in group: GroupID?) -> Bool {
        guard let group else { return false }
        return groups.look(group) { $0.member(node)?.role == .voter } ?? false
    }

    /// The groups that the node says it hosts, but whose members no leader has reported yet.
    package func unreportedGroups(of node: NodeID) -> [GroupID] {
        let listed = nodes.look(node) { $0.groups } ?? []
        return listed.map(\.group).filter { groups.look($0, { $0.configuration == nil }) ?? true }
    }

    /// The node's current step in the group; nil if it has none. If `group` is nil, this is the
    /// step that stops the node's servers or clears its disk.
    package func step(_ node: NodeID, _ group: GroupID?) -> Step? {
        seats[node, group]?.step ?? legacyStep(node, group)
    }

    /// The number of voters that a group should have: its target size, but at least the policy's
    /// minimum.
    package func votersWanted(in group: GroupID) -> Int {
        votersWanted(by: groups[group] ?? GroupState())
    }

    private func votersWanted(by group: GroupState) -> Int {
        isPlaced ? replicas(of: group) : max(Int(group.desired), Int(policy?.votersMin ?? 0))
    }

    /// The groups whose members are known, and that have fewer voters than they should, in order.
    package var groupsWithTooFewVoters: [GroupID] {
        if isPlaced && allGroupsHaveTargetSize {
            return index.moving.keys.filter { groups[$0].map(hasTooFewVoters) ?? false }
        }
        return groups.filter { hasTooFewVoters($0.value) }.map(\.key)
    }

    private func hasTooFewVoters(_ group: GroupState) -> Bool {
        group.configuration != nil && group.voters.count < votersWanted(by: group)
    }

    /// The minimum size of a group (rule 4.3).
    @inline(__always)
    package func minimumVoters(of group: GroupID) -> Int {
        var desired = Int(groups[group]?.desired ?? 0)
        // With replica placement, a group may not have reached its target size yet. In that case,
        // compute the minimum from its present number of voters.
        if isPlaced {
            desired = min(replicas(of: group), groups[group]?.voters.count ?? 0)
        }
        let wanted = Int(policy?.votersMin ?? 0)
        return max(min(wanted, desired), desired == 0 ? 0 : Proof.quorum(of: desired))
    }

    /// Counts the voters, except former disks of a node (see `SecondMembers`) and voters whose
    /// successor already votes.
    package func countOfUnreplacedVoters(_ voters: [NodeID], of group: GroupID) -> Int {
        voters.count { node in
            if let member = groups[group]?.member(node), SecondMembers(self).contains(member) {
                return false
            }
            guard let seat = seats[node, group], seat.want == .out, seat.owner != nil else {
                return true
            }
            return seat.instead.map { $0 == node || !voters.contains($0) } ?? true
        }
    }

    /// Counts the voters that are expected to stay. That excludes voters that are suspect, are due
    /// for removal, are being removed, demoted or replaced, or have rejoined with a removed disk.
    package func countOfStayingVoters(_ voters: [NodeID], of group: GroupID) -> Int {
        let staying = voters.filter { node in
            let seat = seats[node, group]
            let leavesWithoutSuccessor =
                seat.map { $0.isExit && $0.owner != nil && $0.instead == nil } ?? false
            let mayBeLost =
                nodes.look(node) { $0.liveness == .suspect || $0.removal != nil } ?? false
            return !leavesWithoutSuccessor && !mayBeLost
                && !hasRejoinedWithRemovedDisk(node, to: group)
        }
        return countOfUnreplacedVoters(staying, of: group)
    }

    /// The zone whose failure would leave these voters without a majority; nil if there is none.
    /// Also nil for fewer than three voters, because they tolerate no failure anyway.
    package func zoneCriticalForQuorum(of voters: [NodeID]) -> String? {
        if voters.count < 3 { return nil }
        let toleratedFailures = voters.count - Proof.quorum(of: voters.count)
        return voters.lazy.compactMap { nodes[$0]?.zone }.first { zone in
            !zone.isEmpty && voters.count { nodes[$0]?.zone == zone } > toleratedFailures
        }
    }
}

extension GroupState {
    /// The member with that name; nil if there is none.
    @inline(__always)
    package func member(_ node: NodeID) -> Member? {
        guard let members = configuration?.members else { return nil }
        let all = members.span
        for position in all.indices where all[position].node == node { return all[position] }
        return nil
    }

    /// Whether the node is a member.
    @inline(__always)
    package func has(_ node: NodeID) -> Bool {
        configuration?.members.contains { $0.node == node } ?? false
    }

    /// Whether the node is a member with this disk. If the engine does not report the disks of
    /// members, any disk matches.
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
