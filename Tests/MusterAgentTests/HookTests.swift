import Foundation
import MusterAgent
import MusterModel
import MusterTesting
import MusterWire
import Synchronization
import Testing

/// Programs that execute commands, with and without errors.
// The tests run one after another. Otherwise a program could be open for writing in a child process
// of another test, and could not start.
@Suite(.timeLimit(.minutes(30)), .serialized)
struct HookTests {
    private func work(
        _ action: Command.Action = .stopMember, node: String = "n2",
        require: Command.Require? = nil
    ) -> Work {
        Work(
            cluster: AgentWorld.cluster,
            id: CommandID(sequence: SequenceNumber(7), index: 0, prefix: 7),
            command: Command(
                action: action, group: AgentWorld.group, node: NodeID(unchecked: node),
                store: Identifier(high: 0, low: 2),
                executor: NodeIdentity(
                    node: AgentWorld.node, store: AgentWorld.store, start: Incarnation(1)),
                require: require, notAfter: Timestamp(milliseconds: 1), attempt: 1),
            address: "10.0.0.2:4000")
    }

    private func run(
        _ folder: TemporaryFolder, _ work: Work, limit: Duration = .patience
    ) async throws -> CommandOutcome {
        try await HookExecutor(
            folder: HookFolder(folder.path), data: folder.path, timeMax: limit
        ).carryOut(work) { _ in }
    }

    @Test func `a program gets the command as JSON and fixed variables, without a shell`()
        async throws
    {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "stopMember", "env | sort >\"$MUSTER_DATA/env\"; cat >\"$MUSTER_DATA/in\"")
            let name = "n$(touch x); `id` '\""
            guard case .succeeded = try await run(folder, work(node: name)) else {
                return #expect(Bool(false))
            }
            let environment = String(decoding: try folder.bytes("env"), as: UTF8.self)
            #expect(environment.contains("MUSTER_NODE=\(name)\n"))
            #expect(environment.contains("MUSTER_ADDRESS=10.0.0.2:4000\n"))
            let names = Set(environment.split(separator: "\n").map { $0.prefix { $0 != "=" } })
            #expect(
                names.subtracting(["PWD", "SHLVL", "_", "OLDPWD"]) == [
                    "PATH", "MUSTER_STATE", "MUSTER_CLUSTER", "MUSTER_COMMAND", "MUSTER_ACTION",
                    "MUSTER_GROUP",
                    "MUSTER_NODE", "MUSTER_STORE", "MUSTER_ADDRESS", "MUSTER_DATA",
                ])
            let record = try JSONReader().read(try folder.bytes("in"), .input) {
                value throws(JSONReadError) in try CommandRecord(reading: value)
            }
            #expect(record.command == work(node: name).command)
            // A shell would create the file here, because programs run in the current directory of
            // the agent.
            #expect(!FileManager.default.fileExists(atPath: "x"))
        }
    }

    @Test(arguments: [
        ("exit 0", "succeeded"), ("exit 75", "failed true"), ("exit 78", "failed false"),
        ("exit 69", "unsupported false"), ("exit 1", "unknown"), ("kill -9 $$", "unknown"),
    ])
    func `the exit status of a program determines the outcome`(_ text: String, _ wanted: String)
        async throws
    {
        try await TemporaryFolder.with { folder in
            try folder.program("stopMember", "echo 'what it says'; " + text)
            let outcome = try await run(folder, work())
            switch outcome {
            case .succeeded: #expect(wanted == "succeeded")
            case .failed(let failure, _):
                #expect(wanted == "\(failure.code.rawValue) \(failure.retryable)")
            case .unknown: #expect(wanted == "unknown")
            }
            #expect(outcome.detail.contains("what it says"))
        }
    }

    @Test func `a program that exceeds the time limit is ended with its child processes`()
        async throws
    {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "stopMember",
                "trap '' TERM; (trap '' TERM; while :; do sleep 1; done) & echo $! >\"$MUSTER_DATA/pid\"; while :; do sleep 1; done"
            )
            var (child, limit) = (pid_t?.none, Duration.seconds(1))
            // On a busy machine, the program may be ended before it has started the child.
            while child == nil, limit < .patience {
                let outcome = try await run(folder, work(), limit: limit)
                guard case .unknown = outcome else { return #expect(Bool(false), "\(outcome)") }
                #expect(outcome.detail.contains("took too long"))
                child = try? pid_t(String(decoding: folder.bytes("pid"), as: UTF8.self).dropLast())
                limit *= 4
            }
            let process = try #require(child)
            // The signal is sent, but the child exists until its parent has waited for it.
            try await eventually("the child has ended") { !isAlive(process) }
        }
    }

    private func isAlive(_ process: pid_t) -> Bool {
        guard let text = try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8)
        else { return false }
        return !text.contains(") Z ")
    }

    @Test func `a program with too much output is ended`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "stopMember", "while :; do echo 0123456789012345678901234567890123456789; done")
            let outcome = try await run(folder, work(), limit: .patience)
            guard case .unknown = outcome else { return #expect(Bool(false), "\(outcome)") }
            #expect(outcome.detail.contains("too much"))
        }
    }

    @Test func `the output of a copy has no limit while it reports progress`() async throws {
        let line = #"{"bytes":"'$i'","bytesTotal":"1500"}"# + String(repeating: " ", count: 1000)
        try await TemporaryFolder.with { folder in
            try folder.program(
                "syncGroup",
                "i=0; while [ $i -lt 1500 ]; do echo '\(line)'; i=$((i + 1)); done; echo '{\"index\":\"7\"}'"
            )
            let copy = work(.syncGroup(source: NodeID(unchecked: "n3"), scope: .full))
            let outcome = try await run(folder, copy, limit: .patience)
            guard case .succeeded(_, LogIndex(7)) = outcome else {
                return #expect(Bool(false), "\(outcome)")
            }
            // A copy without valid reports is ended, and so is a copy without progress.
            for line in [line.dropFirst(), line[...]] {
                try folder.program("syncGroup", "i=1; while :; do echo '\(line)'; done")
                #expect(
                    try await run(folder, copy, limit: .patience).detail.contains("too much"))
            }
        }
    }

    @Test func `the detail of a result is limited in bytes, even within one character`()
        async throws
    {
        let heap = "a" + String(repeating: "\u{301}", count: 40_000)
        try await TemporaryFolder.with { folder in
            try folder.program("stopMember", "cat \"$MUSTER_DATA/heap\"; exit 75")
            try folder.write((heap + "\n").utf8, to: "heap")
            #expect(try await run(folder, work()).detail.utf8.count < 400)
        }
        var world = AgentWorld()
        world.begin()
        world.outcome = .failed(.failed, retryable: true, heap)
        let command = world.command(1, .syncGroup(source: NodeID(unchecked: "n3"), scope: .full))
        world.give(.command(command))
        world.settle()
        let reasons = world.facts.compactMap { fact -> String? in
            switch fact {
            case .syncFailed(_, _, let reason, _, _): reason
            case .commandFailed(let report, _): report.detail
            default: nil
            }
        }
        #expect(reasons.count == 2)
        #expect(
            reasons.allSatisfy {
                $0.utf8.count <= 1003
                    && $0.unicodeScalars.suffix(2).elementsEqual("\u{301}…".unicodeScalars)
            })
    }

    @Test func `the agent does not wait for background processes of a program`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program("stopMember", "sleep 6000 & echo $! >\"$MUSTER_DATA/pid\"; exit 0")
            // A wait for the process would end at the time limit.
            #expect(
                try await run(folder, work(), limit: .patience) == .succeeded(detail: ""))
            let text = String(decoding: try folder.bytes("pid"), as: UTF8.self)
            kill(try #require(pid_t(text.dropLast())), SIGKILL)
        }
    }

    @Test func `a program that closes its input and output ends normally`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program("stopMember", "exec <&- >&- 2>&-; exit 0")
            #expect(try await run(folder, work()) == .succeeded(detail: ""))
        }
    }

    @Test func `programs and folders that others may write are refused, like links to outside`()
        async throws
    {
        try await TemporaryFolder.with { folder in
            try folder.program("stopMember", "exit 0", mode: 0o757)
            let loose = try await run(folder, work())
            #expect(loose.detail.contains("writable by others"))
            guard case .failed(let failure, _) = loose else { return #expect(Bool(false)) }
            #expect(failure.code == .rejected && !failure.retryable)
            try FileManager.default.removeItem(atPath: folder.file("stopMember"))
            try FileManager.default.createSymbolicLink(
                atPath: folder.file("stopMember"), withDestinationPath: "/bin/true")
            #expect(try await run(folder, work()).detail.contains("leads out"))
            try FileManager.default.removeItem(atPath: folder.file("stopMember"))
            try folder.program("real", "exit 0")
            try FileManager.default.createSymbolicLink(
                atPath: folder.file("stopMember"), withDestinationPath: "real")
            #expect(try await run(folder, work()) == .succeeded(detail: ""))
            try folder.setMode(0o777, of: ".")
            #expect(throws: LocalProblem.self) { _ = try HookFolder(folder.path) }
            #expect(throws: LocalProblem.self) { _ = try HookFolder("relative") }
            #expect(throws: LocalProblem.self) { _ = try HookFolder(folder.file("none")) }
        }
    }

    @Test func `parent folders and the target folders of links must not be writable by others`()
        async throws
    {
        try await TemporaryFolder.with { folder in
            let files = FileManager.default
            let hooks = folder.file("above/hooks")
            try files.createDirectory(atPath: hooks + "/inner", withIntermediateDirectories: true)
            for path in ["above", "above/hooks", "above/hooks/inner"] {
                try folder.setMode(0o755, of: path)
            }
            try folder.program("above/hooks/inner/real", "exit 0")
            try files.createSymbolicLink(
                atPath: hooks + "/stopMember", withDestinationPath: "inner/real")
            let executor = HookExecutor(folder: try HookFolder(hooks), data: folder.path)
            #expect(await executor.carryOut(work()) { _ in } == .succeeded(detail: ""))
            try folder.setMode(0o757, of: "above/hooks/inner")
            #expect(
                await executor.carryOut(work()) { _ in }.detail.contains(
                    "inner is writable by others"))
            try folder.setMode(0o755, of: "above/hooks/inner")
            try folder.setMode(0o777, of: "above")
            #expect(throws: LocalProblem.self) { _ = try HookFolder(hooks) }
            // This is checked before each run, not only at the start.
            #expect(
                await executor.carryOut(work()) { _ in }.detail.contains(
                    "above is writable by others"))
        }
    }

    @Test func `a cancelled copy is ended even if it makes progress`() async throws {
        try await TemporaryFolder.with { folder in
            // The program does not end when its output is closed.
            try folder.program(
                "syncGroup",
                #"""
                echo $$ >"$MUSTER_DATA/pid"; trap '' PIPE; i=0
                while [ -d "$MUSTER_DATA" ]; do
                  i=$((i + 1)); echo "{\"bytes\":\"$i\"}"; sleep 0.1
                done
                """#)
            let executor = HookExecutor(
                folder: try HookFolder(folder.path), data: folder.path, timeMax: .patience)
            let (moves, moved) = AsyncStream.makeStream(of: Void.self)
            let command = work(.syncGroup(source: NodeID(unchecked: "n3"), scope: .full))
            let copy = Task { await executor.carryOut(command) { _ in moved.yield() } }
            for await _ in moves { break }
            copy.cancel()
            let outcome = await copy.value
            guard case .unknown = outcome else { return #expect(Bool(false), "\(outcome)") }
            #expect(outcome.detail.contains("ended with the agent"))
            let text = String(decoding: try folder.bytes("pid"), as: UTF8.self)
            let process = try #require(pid_t(text.dropLast()))
            #expect(!isAlive(process))
        }
    }

    @Test func `the program observe gets the names of the cluster and the node`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "observe", "env | sort >\"$MUSTER_DATA/env\"; echo '{\"blank\":true}'")
            let executor = HookExecutor(folder: try HookFolder(folder.path), data: folder.path)
                .beside(NodeID(unchecked: "n7"), of: ClusterID(unchecked: "orders"))
            _ = try await executor.observe()
            let told = try String(contentsOfFile: folder.file("env"), encoding: .utf8)
            #expect(told.contains("MUSTER_CLUSTER=orders\n") && told.contains("MUSTER_NODE=n7\n"))
        }
    }

    @Test func `the program observe can state the incarnation of a group`() async throws {
        try await TemporaryFolder.with { folder in
            let group = #"{"group":"g1","state":"follower","term":"1","incarnation":"second"}"#
            try folder.program("observe", #"echo '{"blank":false,"groups":[\#(group)]}'"#)
            let executor = HookExecutor(folder: try HookFolder(folder.path), data: folder.path)
            #expect(try await executor.observe().groups.first?.incarnation?.text == "second")
        }
    }

    @Test func `an alarm is a text or an object`() async throws {
        try await TemporaryFolder.with { folder in
            let alarm =
                #"{"kind":"damaged","subjects":["orders"],"text":"it is damaged","advice":"restore it","#
                + #""measurements":[{"name":"blocks","value":"3"}]}"#
            try folder.program("observe", #"echo '{"blank":false,"alarms":["full",\#(alarm)]}'"#)
            let executor = HookExecutor(folder: try HookFolder(folder.path), data: folder.path)
            let typed = NodeProblem(
                .alarm, kind: "damaged", about: ["orders"], measured: [.init("blocks", 3)],
                "it is damaged", advice: "restore it")
            let alarms = try await executor.observe().problems.filter { $0.code == .alarm }
            #expect(alarms == [NodeProblem(untyped: .alarm, "full"), typed])
        }
    }

    @Test func `a command without a program is unsupported`() async throws {
        try await TemporaryFolder.with { folder in
            let outcome = try await run(folder, work())
            guard case .failed(let failure, _) = outcome else { return #expect(Bool(false)) }
            #expect(failure.code == .unsupported && !failure.retryable)
        }
    }

    @Test(arguments: ["..", "a..b", "-n", "a\nb", "a\u{0}b", "a/b", "."])
    func `names that programs could misunderstand are rejected`(
        _ name: String
    ) async throws {
        try await TemporaryFolder.with { folder in
            try folder.program("stopMember", "touch \"$MUSTER_DATA/ran\"")
            let outcome = try await run(folder, work(node: name))
            guard case .failed(let failure, let detail) = outcome else {
                return #expect(Bool(false), "\(outcome)")
            }
            #expect(failure.code == .rejected && !failure.retryable)
            #expect(detail.utf8.allSatisfy { $0 >= 0x20 })
            #expect(!FileManager.default.fileExists(atPath: folder.file("ran")))
        }
    }

    @Test func `a copy that repeats the same progress is ended at the time limit`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "syncGroup", "while :; do echo '{\"bytes\":\"1000\"}'; sleep 0.1; done")
            let copy = work(.syncGroup(source: NodeID(unchecked: "n3"), scope: .full))
            let outcome = try await run(folder, copy, limit: .seconds(2))
            #expect(outcome.detail.contains("took too long"), "\(outcome)")
        }
    }

    @Test func `a copy that counts for ever is ended`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "syncGroup",
                "i=0; while :; do i=$((i + 1)); echo \"{\\\"bytes\\\":\\\"$i\\\"}\"; sleep 0.1; done"
            )
            let outcome = try await HookExecutor(
                folder: HookFolder(folder.path), data: folder.path, timeMax: .patience,
                copyMax: .seconds(1)
            ).carryOut(work(.syncGroup(source: NodeID(unchecked: "n3"), scope: .full))) { _ in }
            guard case .unknown = outcome else { return #expect(Bool(false), "\(outcome)") }
            #expect(outcome.detail.contains("did not finish"), "\(outcome)")
        }
    }

    @Test func `a program that is being written starts when it is complete`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program("stopMember", "exit 0")
            let writer = try #require(FileHandle(forUpdatingAtPath: folder.file("stopMember")))
            async let outcome = run(folder, work())
            try await Task.sleep(for: .milliseconds(300))
            try writer.close()
            #expect(try await outcome == .succeeded(detail: ""))
        }
    }

    @Test func `a copy reports its progress, which restarts the time limit`() async throws {
        try await TemporaryFolder.with { folder in
            try folder.program(
                "syncGroup",
                """
                for part in 1 2 3 4 5 6 7 8 9 10 11; do
                  sleep 1; echo "{\\"bytes\\":\\"${part}00\\",\\"bytesTotal\\":\\"1100\\"}"
                done
                echo 'no JSON'; echo '{"index":"8812"}'
                """)
            let seen = Mutex<[UInt64]>([])
            let outcome = try await HookExecutor(
                folder: HookFolder(folder.path), data: folder.path, timeMax: .seconds(10)
            ).carryOut(work(.syncGroup(source: NodeID(unchecked: "n3"), scope: .full))) {
                progress in
                seen.withLock { $0.append(progress.bytes) }
            }
            guard case .succeeded(_, let index) = outcome else {
                return #expect(Bool(false), "\(outcome)")
            }
            #expect(index == LogIndex(8812))
            #expect(seen.withLock { $0 } == (1...11).map { $0 * 100 })
        }
    }

    @Test func `a change is not proposed if the leader does not meet the requirements`()
        async throws
    {
        try await TemporaryFolder.with { folder in
            let observation = { (term: Int, state: String) in
                #"{"blank":false,"list":[],"groups":[{"group":"g1","state":"\#(state)","#
                    + #""term":"\#(term)","leader":"n1","view":{"confirmed":true,"changePermitted":true,"pending":false,"#
                    + #""version":{"term":"\#(term)","index":"4"},"commit":"9","members":["#
                    + #"{"node":"n1","role":"voter","contactAge":"0"},{"node":"n2","role":"voter","contactAge":"100"},"#
                    + #"{"node":"n3","role":"voter","contactAge":"100"}]}}]}"#
            }
            try folder.program("removeMember", "touch \"$MUSTER_DATA/ran\"")
            let require = Command.Require(
                leader: AgentWorld.node, term: Term(7),
                version: ConfigurationVersion(term: Term(7), index: LogIndex(4)),
                activeAfterMin: 2)
            try folder.program("observe", "echo '\(observation(8, "leader"))'")
            let later = try await run(folder, work(.removeMember, require: require))
            #expect(later.detail.contains("the term is 8"))
            try folder.program("observe", "echo '\(observation(7, "follower"))'")
            guard
                case .failed(let failure, _) = try await run(
                    folder, work(.removeMember, require: require))
            else { return #expect(Bool(false)) }
            #expect(failure.code == .notLeader && failure.leaderHint == AgentWorld.node)
            try folder.program("observe", "echo 'no JSON at all'")
            let blind = try await run(folder, work(.removeMember, require: require))
            #expect(blind.detail.contains("prints no observation"))
            #expect(!FileManager.default.fileExists(atPath: folder.file("ran")))
            try folder.program("observe", "echo '\(observation(7, "leader"))'")
            #expect(
                try await run(folder, work(.removeMember, require: require))
                    == .succeeded(detail: ""))
            #expect(FileManager.default.fileExists(atPath: folder.file("ran")))
        }
    }
}
