internal import MusterModel

/// What RabbitMQ's own check says about the stop of the broker that was asked (rule 4.11).
struct BrokerCheck: Sendable {
    /// All brokers of RabbitMQ's cluster.
    private var brokers: [NodeID]
    /// Those that run and work together with this one, including itself.
    private var running: [NodeID]
    /// Whether the agents report the metadata store, so that Muster's proof protects it.
    private var reportsMetadata = false
    /// The groups that would have no majority, each with all its members.
    private var objections: [ProtectedGroups] = []
    private var classics: [ClassicQueue] = []

    /// The result of `check`.
    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(5)
        brokers = try fields[0].nodes()
        running = try fields[1].nodes()
        for group in try fields[2].elements() where try OwnGroupSight(group).kind == .metadataStore
        {
            reportsMetadata = true
        }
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
    }

    private var isCutOff: Bool { running.count <= brokers.count / 2 }

    private var cutOff: EngineCheck {
        .unavailable(
            "the broker reaches only \(running.count) of RabbitMQ's \(brokers.count) brokers, "
                + "including itself")
    }

    /// The answer for a restart. RabbitMQ's check ignores classic queues, which are added here.
    func beforeRestart(of own: NodeID) -> EngineCheck {
        if isCutOff { return cutOff }
        let singles = classics.map(\.protected).filter { !$0.canSpareMember }
        return .answered(harms(to: objections + singles, without: own, isRestart: true))
    }

    /// The answer for a broker that is stopped for good, or reset.
    ///
    /// The others have to take it out of RabbitMQ's cluster afterwards. They need a majority for that,
    /// also with Mnesia and in a cluster of two, where a restart needs none or only causes a pause.
    func beforeEnd(of own: NodeID) -> EngineCheck {
        if isCutOff, reportsMetadata { return cutOff }
        let store = GroupKind.metadataStore.words
        // `EndangeredQueues` has the durable ones.
        let objections =
            objections
            + classics.filter { $0.kind == .nonDurableQueue }
            .map(\.protected).filter { !$0.canSpareMember }
        guard brokers != [own], running.count(where: { $0 != own }) <= brokers.count / 2 else {
            return .answered(harms(to: objections, without: own, isRestart: false))
        }
        return .answered(
            [Harm(.majority, kind: store, names: [store])]
                + harms(to: objections.filter { $0.kind != store }, without: own, isRestart: false))
    }

    private func harms(to groups: [ProtectedGroups], without own: NodeID, isRestart: Bool) -> [Harm]
    {
        // A broker that is alone has no groups of its own in Muster's proof either.
        groups.filter { !$0.belongsToEngine || brokers.count > 1 }
            .map { $0.harm(without: own, isRestart: isRestart) }
    }
}
