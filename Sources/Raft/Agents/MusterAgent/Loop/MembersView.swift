package import MusterModel
package import MusterWire

/// What the manager has published about the cluster: the newest record of each node in the topic
/// `members`. Records may arrive out of order; the record of the latest decision counts. Its time comes
/// before its sequence number, because an older copy of the log uses the numbers again.
package struct MembersView: Sendable {
    private(set) var records = SortedMap<NodeID, MemberRecord>()
    /// The disks that may have left their groups without a proof by Muster. Records stop telling that when
    /// the node begins to join again.
    private var unprovedRemovals = SortedMap<NodeID, (store: StoreID, isCertain: Bool)>()

    package init() {}

    subscript(node: NodeID) -> MemberRecord? { records[node] }

    /// - Returns: false if a newer record of the node is already known.
    package mutating func update(with record: MemberRecord) -> Bool {
        if let known = records[record.node],
            (known.at, known.sequence) > (record.at, record.sequence)
        {
            return false
        }
        noteRemoval(in: record)
        records[record.node] = record
        return true
    }

    private mutating func noteRemoval(in record: MemberRecord) {
        let node = record.node
        if record.isRemovedByOthers
            || record.refusal == .tombstoned(node, Tombstone.Reason.external.rawValue)
        {
            unprovedRemovals[node] = (record.store, isCertain: true)
        } else if record.membership == .joining {
            // An agent that starts during a join cannot tell how the disk has left.
            if records[node] == nil { unprovedRemovals[node] = (record.store, isCertain: false) }
        } else if record.membership == .member || unprovedRemovals[node]?.isCertain == false {
            unprovedRemovals[node] = nil
        }
    }

    /// Drops the record of a forgotten node. A deletion has no sequence number and may come late, so
    /// the record stays if the node has joined again.
    mutating func dropIfRemoved(_ node: NodeID) {
        if records[node]?.membership == .removed {
            (records[node], unprovedRemovals[node]) = (nil, nil)
        }
    }

    /// The record of the node; nil if that record is about another store.
    package func record(ofStore identity: NodeIdentity) -> MemberRecord? {
        records[identity.node].flatMap { $0.store == identity.store ? $0 : nil }
    }

    /// The record of the node; nil if that record is about another store or another start.
    package func record(ofStart identity: NodeIdentity) -> MemberRecord? {
        records[identity.node].flatMap {
            $0.store == identity.store && $0.start == identity.start ? $0 : nil
        }
    }

    /// Whether the manager knows a later start of the same store, and so ignores this start.
    package func hasLaterStart(than identity: NodeIdentity) -> Bool {
        records[identity.node].map { $0.store == identity.store && $0.start > identity.start }
            ?? false
    }

    /// Adds the addresses and the member id that an executor needs for a command.
    func work(for command: Command, id: CommandID, in cluster: ClusterID) -> Work {
        let known = records[command.node]
        let address = known.flatMap {
            $0.store == command.store && !$0.address.isEmpty ? $0.address : nil
        }
        var work = Work(cluster: cluster, id: id, command: command, address: address)
        work.members = addresses(of: command.group)
        work.memberID = known?.inventory?.ids.first { $0.store == command.store }?.id
        work.keepsOldData = unprovedRemovals[command.node]?.store == command.store
        return work
    }

    /// What an executor may need to know about the other nodes when it observes its own node.
    package func surroundings(of identity: NodeIdentity) -> Surroundings {
        var ids = SortedMap<NodeID, [Inventory.MemberID]>()
        for (node, record) in records { ids[node] = record.inventory?.ids }
        let removed = records.filter { $0.value.membership == .removed }.map(\.key)
        var serving = SortedMap<NodeID, StoreID>()
        for (node, record) in records
        where record.liveness == .up && !record.problems.contains(where: \.code.meansServerFailure)
        {
            serving[node] = record.store
        }
        var surroundings = Surroundings(
            own: identity, members: addresses(of: nil), ids: ids, removed: removed, serving: serving
        )
        surroundings.permitted = records.values.filter { record in
            record.question != nil && record.groups.contains { $0.role == .voter }
        }.map(\.node)
        // Only a node with several ids can have two members.
        for (node, record) in records where record.inventory?.ids.count ?? 0 > 1 {
            surroundings.presentDisks[node] = record.store
            let entries = record.groups.filter { $0.role != nil }
            if !entries.isEmpty, entries.allSatisfy({ $0.store == nil }) {
                surroundings.membersOnPresentDisk.append(node)
            }
        }
        return surroundings
    }

    /// The addresses of the members of a group, or of all groups.
    private func addresses(of group: GroupID?) -> SortedMap<NodeID, String> {
        var addresses = SortedMap<NodeID, String>()
        for (name, record) in records where !record.address.isEmpty {
            let isMember = record.groups.contains {
                $0.role != nil && (group == nil || $0.group == group)
            }
            if isMember { addresses[name] = record.address }
        }
        return addresses
    }
}
