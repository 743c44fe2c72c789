internal import MusterModel

/// What RabbitMQ's own check says about the stop of the broker that was asked (rule 4.11).
struct BrokerCheck: Sendable {
    /// All brokers of RabbitMQ's cluster.
    private var brokers: [NodeID]
    /// Those that run and work together with this one, including itself.
    private var running: [NodeID]
    private var ownGroups: [OwnGroupSight] = []
    /// The groups that would have no majority, each with all its members.
    private var objections: [ProtectedGroups] = []
    private var classics: [ClassicQueue] = []
    private var retained: [RetainedMessages] = []

    /// The result of `check`.
    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(6)
        brokers = try fields[0].nodes()
        running = try fields[1].nodes()
        for group in try fields[2].elements() { ownGroups.append(try OwnGroupSight(group)) }
        for entry in try fields[3].elements() {
            let parts = try entry.fields(3)
            var name: QueueName?
            if !parts[1].isUndefined {
                let pair = try parts[1].fields(2)
                name = try QueueName(pair[0], pair[1])
            }
            objections.append(try GroupKind(parts[0]).group(name, copies: try parts[2].nodes()))
        }
        for queue in try fields[4].elements() { classics.append(try ClassicQueue(queue)) }
        retained = try fields[5].elements().map(RetainedMessages.init)
    }

    /// Whether it works together with at most half of the brokers.
    private var isCutOff: Bool { running.count <= brokers.count / 2 }

    private var cutOff: EngineCheck {
        .unavailable(
            "the broker reaches only \(running.count) of RabbitMQ's \(brokers.count) brokers, "
                + "including itself")
    }

    /// The answer for a restart. RabbitMQ's check ignores classic queues, which are added here.
    ///
    /// - Parameter split: nil if all running brokers share their metadata.
    func beforeRestart(of own: NodeID, during split: MetadataSplit?) -> EngineCheck {
        if let reason = split?.refusalOfRestart { return .refused(reason) }
        let losses = split?.losses ?? []
        let lost = losses.flatMap(\.names)
        let singles = classics.map(\.protected).filter {
            !$0.canSpareMember && !$0.names.allSatisfy(lost.contains)
        }
        let harms = losses + harms(to: objections + singles, without: own, isRestart: true)
        // A broker that is cut off knows nothing about majorities, but it knows what it would lose.
        return isCutOff && harms.allSatisfy { $0.effect == .pause } ? cutOff : .answered(harms)
    }

    /// The answer for a broker that is stopped for good, or reset.
    func beforeEnd(of own: NodeID) -> EngineCheck {
        // Such a broker accepts no clients, and another one knows more.
        if isCutOff, ownGroups.contains(where: { $0.kind == .metadataStore && $0.needed > 0 }) {
            return cutOff
        }
        let ofCluster = harmsToCluster(byEndOf: own)
        // `EndangeredQueues` has the durable ones.
        let singles = classics.filter { $0.kind == .nonDurableQueue }.map(\.protected).filter {
            !$0.canSpareMember
        }
        let stores = retained.map { $0.protected(on: own) }
        let groups = (objections + singles + stores).filter {
            !ofCluster.map(\.kind).contains($0.kind)
        }
        return .answered(ofCluster + harms(to: groups, without: own, isRestart: false))
    }

    /// RabbitMQ's own groups that have no majority without a broker, which need not be the one that was asked.
    ///
    /// The others have to take it out of these groups after its stop. They need a majority for that,
    /// also with Mnesia and in a cluster of two, where a restart needs none or only causes a pause.
    func harmsToCluster(byEndOf broker: NodeID) -> [Harm] {
        guard brokers.contains(broker), brokers.count > 1 else { return [] }
        var kinds = ownGroups.filter { group in
            group.kind != .metadataStore && group.members.contains(broker)
                && group.applied.keys.count { $0 != broker } < group.needed
        }.map(\.kind)
        if running.count(where: { $0 != broker }) <= brokers.count / 2 {
            kinds.insert(.metadataStore, at: 0)
        }
        return kinds.map { Harm(.majority, kind: $0.words, names: [$0.words]) }
    }

    private func harms(to groups: [ProtectedGroups], without own: NodeID, isRestart: Bool) -> [Harm]
    {
        // A broker that is alone has no groups of its own in Muster's proof either.
        groups.filter { !$0.belongsToEngine || brokers.count > 1 }
            .map { $0.harm(without: own, isRestart: isRestart) }
    }
}
