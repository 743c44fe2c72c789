import MusterAgent
import MusterModel
import MusterTesting
import Testing

/// The contract of the hook `checkStop`.
@Suite(.timeLimit(.minutes(30)))
struct StopCheckTests {
    private static let restart = PlannedOutage(of: AgentWorld.node)
    private static let other = NodeID(unchecked: "n3")
    private static let stream = #"{"effect":"majority","kind":"stream","names":["orders","bills"]}"#

    /// The hooks of n1, whose server is in this state.
    ///
    /// - Parameter contact: the `contactAge` of n3 in the view of n1; nil if it was never reached.
    private func hooks(
        _ files: TemporaryFolder, state: String = "leader", contact: Int? = 0,
        limit: Duration = .seconds(600), more: String = ""
    ) throws -> HookExecutor {
        let age = contact.map { #","contactAge":"\#($0)""# } ?? ""
        let view =
            #","leader":"n1","view":{"confirmed":true,"version":{"term":"7","index":"4"},"#
            + #""commit":"9","members":[{"node":"n1","contactAge":"0"},"#
            + #"{"node":"n2","contactAge":"0"},{"node":"n3"\#(age)}]}"#
        let group =
            #"{"group":"g1","state":"\#(state)","term":"7"\#(state == "leader" ? view : "")}"#
        try files.program("observe", #"echo '{"blank":false,"groups":[\#(group)]\#(more)}'"#)
        return HookExecutor(folder: try HookFolder(files.path), data: files.path, timeMax: limit)
            .beside(AgentWorld.node, of: AgentWorld.cluster)
    }

    private func work(_ action: Command.Action, risks: AcceptedRisks = AcceptedRisks()) -> Work {
        let isRemoval = action == .removeMember
        let require = Command.Require(
            leader: AgentWorld.node, term: Term(7),
            version: ConfigurationVersion(term: Term(7), index: LogIndex(4)), activeAfterMin: 2)
        var command = Command(
            action: action, group: AgentWorld.group, node: isRemoval ? Self.other : AgentWorld.node,
            store: isRemoval ? Identifier(high: 0, low: 3) : AgentWorld.store,
            executor: NodeIdentity(
                node: AgentWorld.node, store: AgentWorld.store, start: Incarnation(1)),
            require: isRemoval ? require : nil, notAfter: Timestamp(milliseconds: 1), attempt: 1)
        command.risks = risks
        return Work(
            cluster: AgentWorld.cluster,
            id: CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7), command: command,
            address: "10.0.0.3:4000")
    }

    /// Whether the hook of the command was run.
    private func isCarriedOut(_ work: Work, by executor: any Executor, _ files: TemporaryFolder)
        async throws -> Bool
    {
        let name = work.command.action.name
        try files.program(name, "echo >\(files.file(name + ".ran"))")
        _ = await executor.carryOut(work) { _ in }
        return (try? files.bytes(name + ".ran")) != nil
    }

    @Test(arguments: [0, 1, 69, 78])
    func `the program default is not asked, whatever it would say`(code: Int) async throws {
        try await TemporaryFolder.with { files in
            try files.program("default", "echo >\(files.file("ran")); exit \(code)")
            #expect(try await hooks(files).check(Self.restart) == .notOffered)
            #expect(throws: (any Error).self) { try files.bytes("ran") }
        }
    }

    @Test(arguments: [
        ("exit 0", EngineCheck.answered()), (#"echo '{"harms":[]}'"#, .answered()),
        ("echo a backup runs >&2; exit 78", .refused("a backup runs")),
        ("echo not now >&2; exit 75", .refused("not now")),
        ("echo it is cut off >&2; exit 69", .unavailable("it is cut off")),
        (
            #"echo '{"harms":[\#(stream),{"effect":"pause","kind":"index"}]}'"#,
            .answered([
                Harm(.majority, kind: "stream", names: ["bills", "orders"]),
                Harm(.pause, kind: "index", names: ["index"]),
            ])
        ),
    ])
    func `the program agrees, refuses, names harms or cannot ask`(
        script: String, expected: EngineCheck
    ) async throws {
        try await TemporaryFolder.with { files in
            try files.program("checkStop", script)
            #expect(try await hooks(files).check(Self.restart) == expected)
        }
    }

    @Test(arguments: [
        "exit 1", "kill -KILL $$", "echo yes", #"echo '{"harm":[]}'"#,
        #"echo '{"harms":[{"effect":"none"}]}'"#,
    ])
    func `a program that fails forbids only the stop of a server that works`(
        script: String
    ) async throws {
        try await TemporaryFolder.with { files in
            try files.program("checkStop", script)
            for (state, result) in [
                ("follower", EngineCheck.Result.refused), ("stopped", .unavailable),
                ("candidate", .unavailable),
            ] {
                #expect(try await hooks(files, state: state).check(Self.restart).result == result)
            }
        }
    }

    @Test func `a program that hangs or may not be run is a refusal`() async throws {
        try await TemporaryFolder.with { files in
            try files.program("checkStop", "exec sleep 600")
            let late = try await hooks(files, limit: .seconds(1)).check(Self.restart)
            #expect(late.result == .refused && late.detail.contains("took too long"))
            try files.setMode(0o644, of: "checkStop")
            let locked = try await hooks(files).check(Self.restart)
            #expect(locked.result == .refused && locked.detail.contains("chmod 755"))
        }
    }

    @Test(arguments: [(0, false), (60_000, true), (nil, true)])
    func `a program that fails keeps only a living member in its group`(
        contact: Int?, isRemoved: Bool
    ) async throws {
        try await TemporaryFolder.with { files in
            try files.program("checkStop", "exit 1")
            let hooks = try hooks(files, contact: contact)
            #expect(try await isCarriedOut(work(.removeMember), by: hooks, files) == isRemoved)
        }
    }

    @Test func `if the engine has copies, it keeps a dead member too`() async throws {
        try await TemporaryFolder.with { files in
            try files.program("checkStop", "exit 1")
            let hooks = try hooks(files, contact: nil, more: #","protected":[]"#)
            #expect(try await !isCarriedOut(work(.removeMember), by: hooks, files))
        }
    }

    @Test func `a server that nothing can ask is stopped by its command`() async throws {
        try await TemporaryFolder.with { files in
            let hooks = try hooks(files)
            for name in ["checkStop", "observe"] { try files.program(name, "exit 1") }
            #expect(await hooks.check(Self.restart).result == .refused)
            #expect(try await isCarriedOut(work(.stopMember), by: hooks, files))
        }
    }

    @Test(arguments: [Command.Action.stopMember, .prepareNode, .removeMember])
    func `a harm stops a command unless its request has named it`(
        action: Command.Action
    ) async throws {
        try await TemporaryFolder.with { files in
            try files.program("checkStop", #"echo '{"harms":[\#(Self.stream)]}'"#)
            let hooks = try hooks(files)
            let habit = work(action, risks: AcceptedRisks(overridesProtection: true))
            #expect(try await !isCarriedOut(habit, by: hooks, files))
            let named = work(action, risks: AcceptedRisks(groups: ["stream"]))
            #expect(try await isCarriedOut(named, by: hooks, files))
        }
    }

    @Test func `the program learns which server goes, and how`() async throws {
        try await TemporaryFolder.with { files in
            let told = "$MUSTER_ACTION $MUSTER_STOP $MUSTER_NODE $MUSTER_ID $MUSTER_ADDRESS."
            try files.program("checkStop", #"echo "\#(told)" >&2; exit 78"#)
            let hooks = try hooks(files)
            #expect(await hooks.check(Self.restart).detail == "checkStop restart n1  .")
            var removal = work(.removeMember)
            removal.memberID = "33"
            let answer = await hooks.check(PlannedOutage(of: Self.other, by: removal))
            #expect(answer.detail == "checkStop removeMember n3 33 10.0.0.3:4000.")
        }
    }

    @Test func `observe says what kind of group is protected, and where it is stored`() async throws
    {
        try await TemporaryFolder.with { files in
            let hooks = try hooks(files)
            let members = #""members":[{"node":"n1"}]"#
            let stated = #""kind":"stream","storage":"disk","belongsToEngine":true"#
            let groups = #"{"name":"a",\#(stated),\#(members)},{"name":"b",\#(members)}"#
            try files.program("observe", #"echo '{"blank":false,"protected":[\#(groups)]}'"#)
            let found = try #require(await hooks.observe().protected)
            #expect(found.map(\.belongsToEngine) == [true, false])
            #expect(
                found.map { $0.harm(without: AgentWorld.node, isRestart: true) } == [
                    Harm(.pause, kind: "stream", names: ["a"]), Harm(.loss, kind: "", names: ["b"]),
                ])
        }
    }

    // MARK: Beside a built-in engine

    /// An engine that lets its hooks carry out commands.
    private struct Engine: Executor {
        let hooks: HookExecutor
        let answer: EngineCheck

        func check(_ outage: PlannedOutage) async -> EngineCheck { answer }
        func observe() async throws(ExecutorProblem) -> NodeObservation {
            try await hooks.observe()
        }
        func prepare(_ work: Work) async -> Preparation { await hooks.prepare(work) }

        func carryOutHere(_ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void) async
            -> CommandOutcome
        {
            await hooks.carryOutHere(work, progress: progress)
        }
    }

    @Test func `both a built-in engine and the program have to agree`() async throws {
        let loss = Harm(.loss, kind: "queue", names: ["jobs"])
        let majority = Harm(.majority, kind: "stream", names: ["bills", "orders"])
        let cases: [(engine: EngineCheck, script: String, both: EngineCheck)] = [
            (
                .answered([loss]), #"echo '{"harms":[\#(Self.stream)]}'"#,
                .answered([majority, loss])
            ),
            (.answered([loss]), "exit 69", .answered([loss])),
            (.refused("no"), "exit 0", .refused("no")),
            (.answered(), "echo no >&2; exit 78", .refused("no")),
            (.notOffered, "exit 0", .answered()),
        ]
        for (answer, script, both) in cases {
            try await TemporaryFolder.with { files in
                try files.program("checkStop", script)
                let hooks = try hooks(files)
                let engine = HookedEngine(Engine(hooks: hooks, answer: answer), hooks: hooks)
                #expect(await engine.check(Self.restart) == both)
            }
        }
    }
}
