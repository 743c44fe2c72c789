internal import MusterAgent
internal import MusterModel
internal import MusterWire

/// On which disk does each broker have its members of queues?
///
/// All agents must report one version of a queue's members alike, and they take the disks from the records.
/// So the record of a broker stays as it is while any queue has a member on that broker.
struct BrokerDisks {
    /// The disk of each broker's members.
    let stores: SortedMap<NodeID, StoreID>
    private let sight: BrokerSight
    private let roster: SortedMap<NodeID, MemberRecord>
    private let mark: NodeFolder.Mark

    /// If the record of this agent's broker is missing, the disk that Muster knows of its members counts.
    init(sight: BrokerSight, roster: SortedMap<NodeID, MemberRecord>, mark: NodeFolder.Mark) {
        (self.sight, self.roster, self.mark) = (sight, roster, mark)
        let own = mark.identity.node
        var stores = sight.records.disks { roster[$0]?.store }
        if stores[own] == nil, let known = roster[own], known.hasQueue {
            let store = known.groups.lazy.compactMap(\.store).first ?? known.store
            if store != mark.identity.store { stores[own] = store }
        }
        self.stores = stores
    }

    private var own: NodeID { mark.identity.node }

    /// The brokers whose members were on another disk than their present one.
    var brokersOnNewDisks: [NodeID] {
        stores.filter { roster[$0.key]?.store != $0.value }.map(\.key)
    }

    /// Whether the members of this agent's broker were on an earlier disk.
    var isOwnDiskNew: Bool {
        (stores[own] ?? mark.identity.store) != mark.identity.store && !isRecordFromBackup
    }

    /// The disks for the reports of this agent.
    var reported: SortedMap<NodeID, StoreID> {
        var reported = stores
        if !isOwnDiskNew { reported[own] = mark.identity.store }
        return reported
    }

    /// What has to be written so that all agents know this disk.
    var edits: [DiskRecords.Edit] {
        // A broker that is reset leaves RabbitMQ's cluster for a while, and stays in its queues.
        let staying = roster.filter { $0.value.membership != .removed }.map(\.key)
        return sight.records.edits(
            recording: mark.identity.store, of: own, among: sight.nodes + staying
        ) { roster[$0]?.store }
    }

    /// The note that records this disk; nil if none is needed, or if it has to wait.
    var missingNote: BrokerNote? {
        // Members that were on another disk have to leave their queues first.
        if isOwnDiskNew { return sight.queues.isEmpty ? .newDisk(edits) : nil }
        // Without a majority, RabbitMQ takes long to refuse a write that can wait.
        if stores[own] == mark.identity.store, !sight.hasMajority(seenBy: own) { return nil }
        return edits.isEmpty ? nil : .disks(edits)
    }

    /// Whether a record that names another disk must have come from a backup. A store is bound to the
    /// broker's data only when it is the recorded one.
    private var isRecordFromBackup: Bool {
        !sight.records.isUpgraded(own) && mark.member != nil && mark.member == sight.disk
            && roster[own]?.store == mark.identity.store && roster[own]?.refusal == nil
    }
}
