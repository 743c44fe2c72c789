import MusterCommandLine
import MusterJournal
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

enum NodeCommand {
    static let command = Command(
        "node", "show the details of a node",
        discussion: """
            Shows the identity of the node, copies in progress, its pending removal and its last \
            \(eventsMax) events. If its messages get something wrong or leave it out, the command \
            names that too.

            In a Raft cluster, it also shows the node's role and lag in each group, and the \
            current step of its change.
            """,
        examples: [.init("node n1", "show the details of n1")],
        arguments: [CommonOptions.node], options: [CommonOptions.cluster],
        exitCodes: [.notFound], result: .page(NodePage.self, name: "node")
    ) { call in
        let name: NodeID = try call.name(argument: "NODE", "node")
        return try await Query.run(call) { query in
            let cluster: ClusterID? = try call.name(option: CommonOptions.cluster.name)
            let unreadable = try await QuarantinedInput.mistakes(of: name, in: cluster, query)
            let state: ClusterState
            do {
                state = try query.cluster()
            } catch let error as CommandError {
                throw explained(
                    error, by: try await unreadable + mistakes(of: name, inNew: cluster, query))
            }
            let snapshot = try await query.snapshot(of: state)
            let found = unreadable + PublisherMistake.all(of: name, in: snapshot)
            let findings = NodeFindings(snapshot, namesCluster: query.namesCluster)
            guard let view = NodeView(state, name, HeardGroups(snapshot), findings: findings) else {
                throw explained(Query.unknown(name, in: state), by: found)
            }
            try call.show(
                NodePage(
                    view: view, snapshot: snapshot, mistakes: found,
                    events: try await events(of: name, query, state)))
            return .ok
        }
    }

    private static let eventsMax = 10

    /// The mistakes of a node whose cluster has no decision, so that only its heartbeats tell of it.
    private static func mistakes(of node: NodeID, inNew cluster: ClusterID?, _ query: Query)
        async throws
        -> [PublisherMistake]
    {
        guard let cluster else { return [] }
        let empty = ClusterState(id: cluster, genesis: .zero)
        return PublisherMistake.all(of: node, in: try await query.snapshot(of: empty))
    }

    /// The error for an unknown node, with the mistake of its publisher that may be the reason.
    private static func explained(_ error: CommandError, by mistakes: [PublisherMistake])
        -> CommandError
    {
        guard error.exitCode == .notFound, let first = mistakes.first else { return error }
        return CommandError(
            .notFound, error.message,
            advice: "a message of this node is wrong: \(first.mistake); \(first.consequence)")
    }

    /// The last events about the node, without requested observations, which change nothing.
    private static func events(
        of node: NodeID, _ query: Query, _ state: ClusterState
    ) async throws -> [NodePage.PastEvent] {
        let trail = state.nodes[node]?.trail.sequences ?? []
        let walk = ChainWalk(query, state)
        let entries =
            WhyChain.isSmall(trail, state)
            ? try await walk.decisions(from: SequenceNumber(1))
            : try await walk.decisions(numbered: Set(trail))
        return entries.flatMap { entry in
            entry.decision.events.filter { event in
                if case .command(.observationAsked) = event { return false }
                return event.subject.node == node
            }.map { NodePage.PastEvent(entry: entry, event: $0, policy: state.policy) }
        }.suffix(eventsMax)
    }
}

private struct NodePage: ResultObject {
    let view: NodeView
    let snapshot: ClusterSnapshot
    let mistakes: [PublisherMistake]
    let events: [PastEvent]

    private var evidence: NodeEvidence? { snapshot.evidence?.nodes[view.record.node] }

    /// The time from which the node may lead and be promoted; nil if it may already.
    private var trusted: Timestamp? {
        if snapshot.state.hasMemberList { return nil }
        let delay = (snapshot.state.policy ?? Policy()).trustDelay
        return view.node.returned.map { $0 + delay }.flatMap { $0 > snapshot.now ? $0 : nil }
    }

    static let form = ResultForm<NodePage>(
        NodeView.form.members(
            without: ["groups", "removal", "removalLabel", "problem", "problems"], isWide: true
        ) {
            $0.view
        } + [
            .init("silent", "time since the last heartbeat of its agent", title: "silent for") {
                page in
                page.evidence.map { max(.zero, page.snapshot.now - $0.heard.appended) }
            },
            .init(
                "trusted", "the time from which the node may lead and be promoted",
                title: "trusted from"
            ) {
                $0.trusted
            },
            .init(
                "findings", "the findings whose cause lies on the node, the most serious first",
                .blocks(labelledBy: "severity")
            ) { $0.view.findings },
            .init("problems", "the problems that its agent reports", .table("problems")) {
                $0.view.record.problems
            },
            .init(
                "mistakes", "what its messages get wrong or leave out, and the consequence",
                .table("its messages")
            ) { $0.mistakes },
            .init("tombstone", "the completed removal of the node", .facts("removed")) {
                $0.snapshot.state.tombstones[$0.view.record.store]
            },
            .init("groups", "the groups of the node, by name", .table("groups", empty: "no groups"))
            {
                $0.view.groups
            }.onlyForRaft,
            .init("copies", "the copies in progress, from the last heartbeat", .table("copies")) {
                // Another process may use the name of this node.
                $0.evidence?.identity == $0.view.node.identity ? $0.evidence?.copies ?? [] : []
            },
            .init("saga", "the change in progress", .facts("change")) {
                CurrentChangeView.of($0.view.record.node, in: $0.snapshot)
            },
            .init("removal", "the pending removal of the node", .facts("removal")) {
                RemovalView.of($0.view.record.node, in: $0.snapshot)
            },
            .init(
                "events", "the last events about the node, oldest first",
                .table("last events", empty: "no events")
            ) { $0.events },
        ])

    struct PastEvent: ResultObject {
        let entry: HistoryEntry
        let event: Event
        /// The present policy, which says whether a silent node will be removed.
        let policy: Policy?

        static let form = ResultForm<PastEvent>([
            .init("seq", "the decision") { $0.entry.sequence },
            .init("at", "the time of the decision", title: "when") { $0.entry.decision.at },
            .init("event", "the kind of event", .wide) { "\($0.event.kind)" },
            .init("principal", "who requested it", title: "requested by") {
                $0.entry.decision.principal
            },
            .init("sentence", "the description of the event", title: "description") {
                Messages.sentence($0.event, $0.policy)
            },
        ])
    }
}

extension Tombstone: ResultObject {
    static let form = ResultForm<Tombstone>([
        .init("reason", "the reason of the removal") { $0.reason },
        .init("at", "the time of the removal") { $0.at },
        .init("stopped", "whether its agent has confirmed that its servers are stopped") {
            $0.stopped
        },
    ])
}

extension NodeEvidence.Copy: ResultObject {
    static let form = ResultForm<NodeEvidence.Copy>([
        .init("group", "the group whose data is copied") { $0.progress.group },
        .init("bytes", "number of copied bytes") { $0.progress.bytes },
        .init("bytesTotal", "total number of bytes", title: "of") { $0.progress.bytesTotal },
        .init("moved", "the time of the last progress") { $0.moved },
    ])
}
