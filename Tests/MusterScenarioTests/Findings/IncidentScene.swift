import MusterCore
import MusterFindings
import MusterJournal
import MusterList
import MusterModel
import MusterState
import MusterTesting
import MusterViews
import MusterWire
import Testing

/// A scripted cluster, with the findings that `muster status` has about it.
struct IncidentScene {
    static let threeVoters =
        "data ours; cluster n1 n2 n3 groups g1 g2; policy join=open removalDelay=1m; wait 10s"
    static let fiveVoters =
        "data ours; cluster n1 n2 n3 n4 n5 groups g1; policy join=open; wait 10s"
    static let placed = """
        engine startsAfterAdd; cluster n1 n2 n3; found g1 n1 n2 n3; found g2 n2 n3 n1; found g3 n3 n1 n2; \
        wait 22s; policy join=open replicas=3 removalDelay=1m; wait 10s
        """

    var runner = ScriptRunner()
    var world: ScriptWorld { runner.world }
    /// Nil unless the cluster is a list. The world then has only its description.
    fileprivate var list: AnyCluster?

    var findings: [FindingView] {
        ClusterProblems(of: world.state, world.evidence, now: world.now, isAlone: true).findings
    }

    /// The findings that are no notices, each as its code and its nodes.
    var problems: [String] {
        findings.filter { $0.severity != .notice }.map(\.codeAndNodes).sorted()
    }

    /// All causes and steps.
    var text: String { findings.map(\.sentence).joined(separator: "\n") }

    mutating func play(_ steps: [IncidentStep]) throws {
        for step in steps { try step.perform(&self) }
    }

    /// Publishes a report of the node's agent.
    fileprivate mutating func publish(as node: String, _ fill: (inout GroupsReport) -> Void) throws
    {
        let known = try #require(world.nodes[NodeID(unchecked: node)])
        var report = GroupsReport(observer: known.identity, groups: [])
        fill(&report)
        runner.world.take(.fact(.groupObserved(report)))
    }
}

/// Something that happens in a scene. A string has the commands of a script, separated by semicolons.
struct IncidentStep: ExpressibleByStringInterpolation {
    let perform: (inout IncidentScene) throws -> Void

    init(_ perform: @escaping (inout IncidentScene) throws -> Void) { self.perform = perform }

    init(stringLiteral script: String) {
        perform = { scene in
            _ = try scene.runner.run(script.split(separator: "; ").joined(separator: "\n"))
            #expect(scene.world.problems == [])
        }
    }

    /// The rules of a list decide the input. Scripts have only those of Raft.
    static func inList(_ content: Input.Content) -> Self {
        Self { scene in
            var cluster = scene.list ?? AnyCluster(scene.world.state)
            let input = Input(cluster: cluster.id, source: .dryRun, content: content)
            let decision = try #require(
                cluster.decisionOfList(
                    on: input, given: ListEvidence(), at: scene.world.now, allowsShortDelay: false))
            cluster.evolve(decision, hash: cluster.head.hash)
            (scene.list, scene.runner.world.state) = (cluster, cluster.described)
        }
    }

    /// A lifecycle event in a list.
    static func listed(
        _ kind: LifecycleEvent.Kind, _ node: String,
        _ fill: (inout LifecycleEvent) -> Void = { _ in }
    ) -> Self {
        var event = LifecycleEvent(kind, of: NodeID(unchecked: node))
        fill(&event)
        return .inList(.fact(.lifecycle(event)))
    }

    /// An operator's request in a list.
    static func listed(_ id: String, _ action: Request.Action) -> Self {
        .inList(.request(.ofOperator(id, action, overrides: [])))
    }

    /// The agents of the nodes report these problems, and no others.
    static func report(_ problems: NodeProblem..., on nodes: String...) -> Self {
        Self { scene in
            for node in nodes { try scene.publish(as: node) { $0.problems = problems } }
        }
    }

    /// The agents of the nodes report this quota.
    static func quota(_ bytes: UInt64, on nodes: String...) -> Self {
        let setting = EngineSetting("quota", .limit(value: bytes, atLeast: nil))
        return Self { scene in
            for node in nodes { try scene.publish(as: node) { $0.settings = [setting] } }
        }
    }

    /// The server of the node stops, and its agent says so.
    static func stopServer(of node: String) -> Self {
        let problem = NodeProblem(
            untyped: .serverDown, "its server does not run", advice: "start it")
        return Self { try $0.play(["server \(node) off", .report(problem, on: node)]) }
    }

    /// No majority confirms the leaders any more. In scripts, a stopped server or an empty disk still would.
    static var majorityEnds: Self { "views unconfirmed" }

    /// Somebody has a permit that lasts until the work is finished. The agents of scripts answer no questions about stops.
    static func permitToStop(_ node: String) -> Self {
        Self { scene in
            let interval = Claim(
                since: scene.world.now, until: scene.world.now + .seconds(3600),
                principal: Principal(unchecked: "ann"), reason: "")
            let permit = Permit(
                id: RequestID(unchecked: "p1"), claim: interval)
            let grant = PermitGrant(permit, run: nil)
            scene.runner.world.state.apply(
                .node(.stopAllowed(NodeID(unchecked: node), grant: grant)), id: .zero)
        }
    }

    /// Both ends report each broken link.
    static func cut(_ node: String, from others: String...) -> Self {
        func missing(_ nodes: [String]) -> NodeProblem {
            var problem = NodeProblem(
                untyped: .other, "its server cannot reach " + nodes.joined(separator: " "))
            problem.unreached = nodes.map { NodeID(unchecked: $0) }
            return problem
        }
        return Self {
            try $0.play(
                [.report(missing(others), on: node)]
                    + others.map { .report(missing([node]), on: $0) })
        }
    }

    /// The nodes report that they have the copies of a stream.
    static func stream(on nodes: String..., wanted: UInt32? = nil, isProved: Bool = true) -> Self {
        var stream = ProtectedGroups("invoices", copies: nodes.map { NodeID(unchecked: $0) })
        (stream.kind, stream.storage, stream.wanted, stream.isProved) = (
            "stream", .disk, wanted, isProved
        )
        var inventory = Inventory()
        inventory.protected = [stream]
        return Self { scene in
            for node in nodes { try scene.publish(as: node) { $0.inventory = inventory } }
        }
    }

    /// The nodes report two groups of the engine itself, in which only they work.
    static func engineGroups(on nodes: String..., missing: [String], needed: UInt32? = nil) -> Self
    {
        var inventory = Inventory()
        inventory.protected = ["metadata store", "stream coordinator"].map { name in
            var group = ProtectedGroups(
                name, copies: nodes.map { NodeID(unchecked: $0) },
                behind: missing.map { NodeID(unchecked: $0) }, needed: needed)
            group.belongsToEngine = true
            return group
        }
        return Self { scene in
            for node in nodes { try scene.publish(as: node) { $0.inventory = inventory } }
        }
    }

    /// Sends the first request that the worst finding advises.
    static var followAdvice: Self {
        Self { scene in
            let advice = try #require(
                scene.findings.first?.symptoms.flatMap(\.advice).first, "\(scene.text)")
            var request = Request.ofOperator("advised", advice.action, overrides: advice.overrides)
            (request.riskedGroups, request.permit) = (advice.riskedGroups, advice.claim)
            scene.runner.world.take(.request(request))
        }
    }
}

extension FindingView {
    var codeAndNodes: String { ([cause.code.rawValue] + nodes.map(\.text)).joined(separator: " ") }
}
