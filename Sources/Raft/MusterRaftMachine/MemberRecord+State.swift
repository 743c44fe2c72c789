package import MusterModel
internal import MusterState
package import MusterWire

extension MemberRecord {
    /// The record of a node; nil if the state does not have the node.
    package init?(_ state: ClusterState, _ node: NodeID) {
        guard let known = state.nodes[node], let membership = state.membership(of: node) else {
            return nil
        }
        self = .zero
        cluster = state.id
        self.node = node
        sequence = state.head.sequence
        at = state.at
        store = known.identity.store
        start = known.identity.start
        role = known.role
        self.membership = membership
        liveness = known.liveness
        livenessSince = known.livenessSince
        address = known.address
        zone = known.zone
        groups = Self.entries(of: node, known, in: state)
        isFresh = known.content == .nothing && state.engine == nil && state.groups.isEmpty
        removalDue = known.removal?.due
        // A refused join does not matter after a request has added the node.
        let isIn = membership != .known && membership != .removed
        let ofJoining: [Refusal.Code] = [.notListed, .tombstoned, .learnerSlot, .unfit]
        let refused = state.refusalStillInEffect(of: node).flatMap {
            isIn && ofJoining.contains($0.code) ? nil : $0
        }
        refusal = known.conflict ?? refused
        isStopping = known.stopAnnounced
        problems = known.problems
        settings = known.settings
        inventory = state.inventory(of: known)
        question = state.stopQuestion(for: node)
        permits = known.permits?.all.map { KnownPermit($0, of: node) } ?? []
        givenUp = known.lastCopies?.risks ?? AcceptedRisks()
        isRemovedByOthers =
            state.tombstones[known.identity.store].map { $0.reason == .external && !$0.stopped }
            ?? false
        if state.hasMemberList {
            version = state.membershipVersion
            memberSince = known.listing.memberSince
            isSynced = known.listing.isSynced
            isFresh = false
        }
    }

    private static func entries(of node: NodeID, _ known: NodeState, in state: ClusterState)
        -> [GroupEntry]
    {
        var entries = SortedMap<GroupID, GroupEntry>()
        let (present, listed) = (known.identity.store, known.groups)

        for group in state.groups(of: node) {
            let entry = state.groups.look(group) { known -> GroupEntry? in
                guard let member = known.member(node) else { return nil }
                var entry = GroupEntry(
                    group: group, role: member.role, leader: known.leader == node, sync: nil)
                if entry.leader {
                    (entry.term, entry.incarnation) = (known.term, known.incarnation)
                }
                if member.store != present { entry.store = member.store }
                entry.isUnlisted = entry.store == nil && listed.entry(group) == nil
                return entry
            }
            if let entry = entry ?? nil { _ = entries.append(group, entry) }
        }
        for (group, sync) in known.sync {
            let entry = GroupEntry(group: group, role: nil, leader: false, sync: nil)
            entries.update(group, default: entry) { $0.sync = sync }
        }
        return entries.values
    }
}
