package import MusterAgent
package import MusterModel
package import MusterWire

/// The answers that one observation of a working broker has collected. `BrokerMemory` draws the conclusions.
///
/// The optional answers are nil if their question was not due, or has failed. The next probe asks again.
package struct BrokerProbe: Sendable {
    let sight: BrokerSight
    /// The nodes that Muster has now.
    let roster: SortedMap<NodeID, MemberRecord>
    let mark: NodeFolder.Mark
    let now: Duration
    /// Whether a command is starting the broker.
    var isBeingStarted = false
    /// Nil if all running brokers share their metadata.
    var split: MetadataSplit?
    /// Asked if a member has applied no entry for too long.
    var emptyQueues: [EmptyQueue]?
    /// Asked if the stream coordinator has lost its majority for good.
    var canShrinkCoordinator: Bool?
    /// Asked for an `abandonedBroker`.
    var queuesOfAbandoned: EndangeredQueues?
    /// The name of `BrokerModule` in the broker. Asked if an advice may have to call it.
    var module: String?
    /// Asked if there are `missingGroups`.
    var witnesses: DeletionWatch.Witnesses?

    package init(
        _ sight: BrokerSight, roster: SortedMap<NodeID, MemberRecord>, mark: NodeFolder.Mark,
        at now: Duration
    ) {
        (self.sight, self.roster, self.mark, self.now) = (sight, roster, mark, now)
    }

    var own: NodeID { mark.identity.node }
    var disks: BrokerDisks { BrokerDisks(sight: sight, roster: roster, mark: mark) }

    /// Whether Muster knows this disk as a blank one, and its broker is still apart from those with the queues.
    var awaitsJoin: Bool {
        sight.nodes == [own] && mark.engine == nil && roster[own]?.store == mark.identity.store
            && roster.others(than: own).contains(where: \.hasQueue)
    }

    /// Clients may declare queues at a new broker before it joins. These are no groups of the cluster.
    var queuesOfCluster: [BrokerSight.Queue] { awaitsJoin ? [] : sight.queues }

    /// Members that were on an earlier disk are not here, whatever the broker has made of them.
    var queuesOnDisk: [BrokerSight.Queue] { disks.isOwnDiskNew ? [] : queuesOfCluster }

    /// The groups in which Muster knows a member on this broker, and the broker has none.
    var missingGroups: [GroupID] {
        // A broker in another cluster knows nothing about the queues of this one.
        guard let engine = mark.engine, engine == sight.cluster else { return [] }
        let here = Set(queuesOnDisk.map(\.name.group))
        let known = roster[own]?.groups.filter { $0.role != nil }.map(\.group) ?? []
        return known.filter { !here.contains($0) }
    }

    /// Whether this is the one agent that looks after the brokers which have left.
    var isCaretaker: Bool {
        let able = ([own] + sight.connected).filter { node in
            roster[node].map { $0.isActive && !$0.hasDoomedMetadata } ?? false
        }
        return able.min() == own
    }

    /// A broker that nothing starts or removes: it has lost its disk, and its node is no member.
    var abandonedBroker: NodeID? {
        guard isCaretaker else { return nil }
        return disks.brokersOnNewDisks.first {
            roster[$0]?.membership == .known && sight.nodes.contains($0)
                && !sight.connected.contains($0)
        }
    }

    /// Whether this agent reports what all of these brokers see. If none of them is active, all do.
    func isReporter(among nodes: [NodeID]) -> Bool {
        guard let first = nodes.first(where: { roster[$0]?.isActive ?? false }) else {
            return nodes.contains(own)
        }
        return first == own
    }

    /// The command with which a person calls a function of `BrokerModule` in this broker.
    func command(calling expression: String) -> String? {
        module.map { "\(own.rabbitmqctl) eval '\($0):\(expression).'" }
    }
}
