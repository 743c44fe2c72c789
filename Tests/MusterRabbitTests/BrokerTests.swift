import Foundation
import MusterAgent
import MusterModel
import MusterRabbit
import MusterWire
import Testing

/// What agents do with brokers. The tests take turns, because each runs several Erlangs.
@Suite(.serialized, .timeLimit(.minutes(30)))
struct BrokerTests {
    private static let classic = "[{<<\"jobs\">>, rabbit_classic_queue, whereis(init)}]"

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `a queue that became another kind does not hold up the changes of others`() async throws {
        try await FakeBroker.with(queues: Self.classic) { broker in
            let runtime = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            let orders = ["jobs", "broken", "gone"].enumerated().map { number, name in
                ErlangTerm.tuple([
                    .integer(Int64(number)), .text("/"), .text(name), .atom("undefined"),
                    .atom("remove"), .text("r2@a"),
                    .tuple([.integer(1), .integer(1), .integer(1), .integer(1)]),
                ])
            }
            let answer = try await runtime.call(
                "change", of: BrokerModule.text, .list(orders), on: FakeBroker.node,
                cookie: "secret", limit: .seconds(60))
            func result(_ number: Int64, _ text: ErlangTerm) -> ErlangTerm {
                .tuple([.integer(number), .atom("none"), text])
            }
            #expect(
                answer
                    == .list([
                        result(0, .atom("not_found")), result(1, .text("broken")),
                        result(2, .atom("not_found")),
                    ]))
        }
    }

    // MARK: Erlang

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `what a function prints is no answer, and one that hangs is silent`() async throws {
        try await FakeBroker.with { broker in
            let runtime = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            let module = """
                -export([say/1]).
                say(Pause) -> Unused = 1, io:format("a banner~n"), timer:sleep(Pause), ok.
                """
            func say(after pause: Int64, limit: Duration) async throws -> ErlangTerm {
                try await runtime.call(
                    "say", of: module, .integer(pause), on: FakeBroker.node, cookie: "secret",
                    limit: limit)
            }
            let answer = try await say(after: 0, limit: .seconds(60))
            #expect(answer == .atom("ok"))
            await #expect(throws: ErlangProblem.silent("it does not answer in time")) {
                _ = try await say(after: 600_000, limit: .milliseconds(100))
            }
        }
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `a call whose answer cannot be read fails, and does not wait for ever`() async throws {
        try await FakeBroker.with { broker in
            let runtime = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            _ = await #expect(throws: ErlangProblem.self) {
                _ = try await runtime.call(
                    "look", of: BrokerModule.text, .list([]), on: FakeBroker.node, cookie: "secret",
                    limit: .seconds(60))
            }
        }
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `a compilation outlasts the calls that wait for it, and happens once`() async throws {
        // The compiler calls this module, which counts the call and waits for a file.
        let gate = """
            parse_transform(Forms, _) -> file:write_file("compiled", "x", [append]), wait(), Forms.
            wait() -> filelib:is_file("go") orelse begin timer:sleep(20), wait() end.
            """
        let module = "-compile({parse_transform, gate}). -export([say/1]). say(_) -> ok."
        try await FakeBroker.with(more: ["gate": gate]) { broker in
            let runtime = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            func call(_ text: String, _ name: String, limit: Duration) async throws -> ErlangTerm {
                try await runtime.call(
                    name, of: text, .list([]), on: FakeBroker.node, cookie: "secret", limit: limit)
            }
            _ = try await call(BrokerModule.text, "module", limit: .seconds(600))  // connects
            for _ in 0..<2 {
                await #expect(throws: ErlangProblem.self) {
                    _ = try await call(module, "say", limit: .seconds(1))
                }
            }
            // Another agent, or this one after its restart.
            let other = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            await #expect(
                throws: ErlangProblem.failed("it is still compiling the agent's functions")
            ) {
                _ = try await other.call(
                    "say", of: module, .list([]), on: FakeBroker.node, cookie: "secret",
                    limit: .seconds(3))
            }
            try Data().write(to: URL(filePath: broker.folder + "/go"))
            #expect(try await call(module, "say", limit: .seconds(600)) == .atom("ok"))
            // This call finds no function, like one that came just before the compilation ended.
            await #expect(throws: ErlangProblem.self) {
                _ = try await call(module, "missing", limit: .seconds(600))
            }
            #expect(try String(contentsOfFile: broker.folder + "/compiled", encoding: .utf8) == "x")
        }
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `an untested release does not shrink its stream coordinator`() async throws {
        try await FakeBroker.with { broker in
            let runtime = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            let answer = try await runtime.call(
                "can_shrink_coordinator", of: BrokerModule.text, .list([]), on: FakeBroker.node,
                cookie: "secret", limit: .seconds(60))
            #expect(answer == .atom("false"))
        }
    }

    // MARK: Commands for the own broker

    /// Carries out a command beside a broker with data. The hooks write their names to the file `ran`.
    private func carryOut(
        _ action: Command.Action, _ broker: FakeBroker, wipes: Bool = false,
        risks: AcceptedRisks = AcceptedRisks()
    ) async throws -> (outcome: CommandOutcome, ran: String) {
        let files = FileManager.default
        let (data, ran) = (broker.folder + "/data", broker.folder + "/ran")
        let own = data + "/" + FakeBroker.node
        try files.createDirectory(atPath: own + "/quorum", withIntermediateDirectories: true)
        for name in ["stopMember", "prepareNode"] {
            let hook = broker.folder + "/" + name
            // The data must be there until the broker has stopped.
            try Data("#!/bin/sh\necho \(name) $(ls \(own)) >>\(ran)\n".utf8)
                .write(to: URL(filePath: hook))
            try files.setAttributes([.posixPermissions: 0o755], ofItemAtPath: hook)
        }
        try Data().write(to: URL(filePath: ran))
        let (cluster, node) = (ClusterID(unchecked: "mq"), NodeID(unchecked: FakeBroker.node))
        let disk = try RabbitDisk(data: data, of: node, settings: RabbitSettings(environment: [:]))
        let folder = try NodeFolder(data, cluster: cluster, node: node, disk: disk.engine)
        // A thread that has just ended can keep the folder open for a moment.
        defer { folder.release() }
        var options = RabbitOptions(node: node, cookie: broker.cookie, disk: disk) { SortedMap() }
        options.port = broker.port
        let identity = folder.mark.identity
        var command = Command(
            action: action, group: nil, node: node, store: identity.store, executor: identity,
            require: nil, notAfter: .zero, attempt: 1)
        (command.wipes, command.risks) = (wipes, risks)
        let id = CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7)
        let hooks = HookExecutor(folder: try HookFolder(broker.folder), data: folder.path)
        let outcome = await RabbitExecutor(options: options, folder: folder, hooks: hooks)
            .carryOut(Work(cluster: cluster, id: id, command: command, address: nil)) { _ in }
        return (outcome, try String(contentsOfFile: ran, encoding: .utf8))
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `a broker that is the only one with classic queues keeps running and keeps its data`()
        async throws
    {
        try await FakeBroker.with(queues: Self.classic) { broker in
            let stop = try await carryOut(.stopMember, broker)
            guard case .succeeded(let detail, _) = stop.outcome else {
                return #expect(Bool(false), "\(stop)")
            }
            #expect(detail.contains("continues to run, because classic queues"))
            let clearing = try await carryOut(.prepareNode, broker)
            guard case .failed(let failure, let reason) = clearing.outcome else {
                return #expect(Bool(false), "\(clearing)")
            }
            #expect(failure.code == .preconditionFailed && reason.contains("queue jobs"))
            #expect(stop.ran.isEmpty && clearing.ran.isEmpty)
            // A request that names only the disk gives up no queue.
            #expect(try await carryOut(.prepareNode, broker, wipes: true).ran.isEmpty)
            let wiping = try await carryOut(
                .prepareNode, broker, wipes: true, risks: AcceptedRisks(groups: ["jobs"]))
            #expect(wiping.ran == "stopMember quorum\nprepareNode\n", "\(wiping)")
        }
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `a broker that is being started is stopped before its data is cleared`() async throws {
        try await FakeBroker.with(isStarted: false) { broker in
            // No broker can tell which queues need the data.
            #expect(try await carryOut(.prepareNode, broker, wipes: true).ran.isEmpty)
            let clearing = try await carryOut(
                .prepareNode, broker, wipes: true, risks: AcceptedRisks(groups: ["*"]))
            #expect(clearing.ran == "stopMember quorum\nprepareNode\n", "\(clearing)")
        }
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `a broker that the metadata needs for its majority is neither stopped nor cleared`()
        async throws
    {
        let store = #"cluster_nodes(all) -> [node(), r2@localhost, r3@localhost]. dir() -> "."."#
        try await FakeBroker.with(more: ["rabbit_mnesia": store]) { broker in
            for action in [Command.Action.stopMember, .prepareNode] {
                let (outcome, ran) = try await carryOut(
                    action, broker, wipes: true, risks: AcceptedRisks(overridesProtection: true))
                guard case .failed(_, let reason) = outcome else {
                    return #expect(Bool(false), "\(outcome)")
                }
                #expect(reason.contains("the metadata store would lose its majority"))
                #expect(ran.isEmpty)
            }
        }
    }

    /// RabbitMQ's check as a module whose list has this body.
    private static func check(_ body: String) -> [String: String] {
        ["rabbit_upgrade_preparation": "list_with_minimum_quorum_for_cli() -> \(body)."]
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `a broker that a stream needs is cleared only if the request names the stream`()
        async throws
    {
        let objection = """
            [#{<<"name">> => <<"events">>, <<"virtual_host">> => <<"/">>,
               <<"readable_name">> => <<"queue 'events' in vhost '/'">>,
               <<"type">> => rabbit_stream_queue}]
            """
        let stream = #"[{<<"events">>, rabbit_stream_queue, none}]"#
        try await FakeBroker.with(queues: stream, more: Self.check(objection)) { broker in
            let habit = try await carryOut(
                .prepareNode, broker, wipes: true, risks: AcceptedRisks(overridesProtection: true))
            guard case .failed(_, let reason) = habit.outcome else {
                return #expect(Bool(false), "\(habit)")
            }
            #expect(reason.contains("the stream events would lose its majority"))
            #expect(habit.ran.isEmpty)
            let named = try await carryOut(
                .prepareNode, broker, wipes: true, risks: AcceptedRisks(groups: ["events"]))
            #expect(named.ran == "stopMember quorum\nprepareNode\n", "\(named)")
        }
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `a broker whose check fails is not stopped, whatever the request accepts`() async throws {
        try await FakeBroker.with(more: Self.check("error(broken)")) { broker in
            let stop = try await carryOut(.stopMember, broker, risks: AcceptedRisks(groups: ["*"]))
            guard case .failed(_, let reason) = stop.outcome else {
                return #expect(Bool(false), "\(stop)")
            }
            #expect(reason.contains("RabbitMQ's check has no result: broken") && stop.ran.isEmpty)
        }
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"))
    func `with Khepri, the disk has the id of its member in the metadata store`() async throws {
        let khepri = [
            "rabbit_feature_flags": "is_enabled(Flag) -> Flag =:= khepri_db.",
            "ra_directory": #"uid_of(coordination, rabbitmq_metadata) -> <<"RABBIT1">>."#,
        ]
        try await FakeBroker.with(more: khepri) { broker in
            let runtime = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            let answer = try await runtime.call(
                "observe", of: BrokerModule.text, .integer(60_000), on: FakeBroker.node,
                cookie: "secret", limit: .seconds(60))
            #expect(try BrokerSight(answer).disk == "RABBIT1")
        }
    }

    @Test(
        .enabled(if: FakeBroker.program != nil, "needs erl"),
        arguments: ["has_start_blocker", "release", "held", "sizes"])
    func `a broker that starts is not asked for its queues`(function: String) async throws {
        let tables =
            #"get_all() -> file:write_file("asked", ""), []. get_all_durable() -> get_all()."#
        try await FakeBroker.with(isStarted: false, more: ["rabbit_db_queue": tables]) { broker in
            let runtime = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            await #expect(throws: ErlangProblem.self) {
                try await runtime.call(
                    function, of: BrokerModule.text, .text("r2@a"), on: FakeBroker.node,
                    cookie: "secret", limit: .seconds(60))
            }
            #expect(!FileManager.default.fileExists(atPath: broker.folder + "/asked"))
        }
    }

    // MARK: Joining

    private func sight(of nodes: String...) throws -> BrokerSight {
        let nothing = ErlangTerm.list([])
        return try BrokerSight(
            .tuple([
                .atom("false"), .atom("true"), .text("disk"), .text("cluster"),
                .list(nodes.map { .text($0) }), nothing, nothing, nothing, nothing, nothing,
                .atom("false"), nothing, nothing, nothing, nothing, .atom("undefined"),
            ]))
    }

    private func members(_ names: String..., withQueues: Set<String>) -> SortedMap<
        NodeID, MemberRecord
    > {
        var members = SortedMap<NodeID, MemberRecord>()
        for name in names {
            var record = MemberRecord.zero
            (record.node, record.membership) = (NodeID(unchecked: name), .member)
            if withQueues.contains(name) {
                let group = GroupID(unchecked: "orders")
                record.groups = [.init(group: group, role: .voter, leader: true, sync: nil)]
            }
            members[record.node] = record
        }
        return members
    }

    @Test(.enabled(if: FakeBroker.program != nil, "needs erl"), arguments: [true, false])
    func `a lone broker names the queues that keep it from joining`(hasQueue: Bool) async throws {
        try await FakeBroker.with(queues: hasQueue ? Self.classic : "[]") { broker in
            let runtime = ErlangRuntime(node: FakeBroker.node, port: broker.port, security: nil)
            let answer = try await runtime.call(
                "observe", of: BrokerModule.text, .integer(60_000), on: FakeBroker.node,
                cookie: "secret",
                limit: .seconds(60))
            let problem = try BrokerSight(answer).problemOfLoneBroker(
                NodeID(unchecked: FakeBroker.node), apartFrom: NodeID(unchecked: "r2@a"), in: nil,
                isAdmitted: false)
            #expect(problem.text.contains("jobs") == hasQueue)
            #expect(problem.advice.contains("delete_queue") == hasQueue)
            #expect(problem.advice.contains("`muster add \(FakeBroker.node)"))
        }
    }

    @Test func `a new broker joins the cluster, and not another new one`() async throws {
        let own = NodeID(unchecked: "r2@a")
        let all = members("r1@a", "r2@a", "r3@a", "r4@a", withQueues: ["r4@a"])
        let new = try sight(of: "r1@a")
        let old = try sight(of: "r3@a", "r4@a")
        let joined = try await all.brokerToJoin(from: own) { node in
            ["r1@a": new, "r3@a": old][node.text]
        }
        #expect(joined?.node.text == "r3@a")
        // A broker that is being removed is in the cluster for as long as it has queues.
        var leaving = all
        leaving.update(NodeID(unchecked: "r4@a")) { $0.membership = .removing }
        #expect(try await leaving.brokerToJoin(from: own) { _ in old }?.node.text == "r4@a")
        // Nobody of the cluster answers.
        await #expect(throws: ErlangProblem.self) {
            _ = try await all.brokerToJoin(from: own) { $0.text == "r1@a" ? new : nil }
        }
        // A cluster of one broker without queues.
        let two = members("r1@a", "r2@a", withQueues: [])
        #expect(try await two.brokerToJoin(from: own) { _ in new }?.node.text == "r1@a")
        #expect(
            try await members("r2@a", withQueues: []).brokerToJoin(from: own) { _ in new } == nil)
    }
}
