import Foundation
import MusterAgent
import MusterLog
import MusterModel
import MusterRuntime
import MusterTesting
import MusterVerdicts
import MusterWire
import Synchronization
import Testing

/// An agent with errors of its log and its disk.
@Suite(.timeLimit(.minutes(30)))
struct AgentDriverTests {
    /// A node without data that succeeds with each command and counts its observations.
    private final class Node: Executor {
        let seen = Mutex(NodeObservation(blank: true))
        let observations: AsyncStream<Int>
        private let observed: AsyncStream<Int>.Continuation
        private let count = Mutex(0)

        init() { (observations, observed) = AsyncStream.makeStream() }

        func observe() async throws(ExecutorProblem) -> NodeObservation {
            observed.yield(
                count.withLock {
                    $0 += 1
                    return $0
                })
            return seen.withLock { $0 }
        }

        func carryOutHere(
            _ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void
        ) async -> CommandOutcome { .succeeded(detail: "done") }

        func prepare(_ work: Work) async -> Preparation { .over(.succeeded(detail: "done")) }
    }

    private struct Scene {
        let log: FaultyLog
        let folder: NodeFolder
        let node = Node()
        let files: TemporaryFolder

        init(_ files: TemporaryFolder) async throws {
            let base = MemoryLog(
                MemoryStore { Timestamp(milliseconds: SystemClock.wallMilliseconds()) })
            try await base.createTopics(TopicSettings.standard(partitions: 1))
            log = FaultyLog(base)
            self.files = files
            folder = try NodeFolder(
                files.file("data"), cluster: AgentWorld.cluster, node: AgentWorld.node)
        }

        func agent(onReady: @escaping @Sendable () -> Void = {}) -> Agent {
            var settings = AgentSettings(cluster: AgentWorld.cluster)
            settings.heartbeatInterval = .milliseconds(50)
            settings.observationInterval = .milliseconds(50)
            return Agent(
                log: log, settings: settings, folder: folder, executor: node,
                logger: .silent, onReady: onReady)
        }

        /// Sends the command `prepareNode`, like a manager.
        func commandToPrepare() {
            let identity = folder.mark.identity
            let record = CommandRecord(
                cluster: AgentWorld.cluster,
                id: CommandID(sequence: SequenceNumber(1), index: 0, prefix: 1),
                command: Command(
                    action: .prepareNode, group: nil, node: identity.node, store: identity.store,
                    executor: identity, require: nil,
                    notAfter: Timestamp(milliseconds: SystemClock.wallMilliseconds() + 3_600_000),
                    attempt: 1),
                correlation: ""
            ).outgoing()
            log.submit(
                NewRecord(
                    TopicPartition(.commands, 0), key: record.key, headers: record.headers,
                    value: record.value)
            ) { _ in }
        }

        /// Waits for a record of the topic `events` that contains the text.
        func waitForEvent(_ text: String) async throws {
            let reader = try await log.makeReader()
            reader.assign(TopicPartition(.events, 0), from: Offset(0))
            while true {
                for batch in try await reader.next(max: 100, waitingUpTo: .seconds(1)) {
                    let values = batch.indices.compactMap { batch.record(at: $0).value }
                    if values.contains(where: { String(decoding: $0, as: UTF8.self).contains(text) }
                    ) {
                        return await reader.close()
                    }
                }
            }
        }

        /// Creates a folder at the path of the next identity file, so that the file cannot be
        /// written.
        func blockIdentityFile() throws {
            try FileManager.default.createDirectory(
                atPath: files.file("data/muster-node.new"), withIntermediateDirectories: false)
        }

        func unblockIdentityFile() throws {
            try FileManager.default.removeItem(atPath: files.file("data/muster-node.new"))
        }
    }

    @Test func `an agent ends with the error if its log cannot be read`() async throws {
        try await TemporaryFolder.with { files in
            let scene = try await Scene(files)
            let damage = LogError.damaged(log: "memory:", reason: "a bad page")
            let agent = scene.agent { scene.log.failReads(with: damage) }
            await #expect(throws: AgentError.log(damage)) { try await agent.run() }
        }
    }

    @Test func `an agent ends with an error if it cannot write a new store`() async throws {
        try await TemporaryFolder.with { files in
            let scene = try await Scene(files)
            try scene.blockIdentityFile()
            let agent = scene.agent { scene.commandToPrepare() }
            let error = await #expect(throws: AgentError.self) { try await agent.run() }
            guard case .disk(let what, let problem) = error else {
                return #expect(Bool(false), "\(String(describing: error))")
            }
            #expect(what.contains("new identity") && problem.kind == .fault)
        }
    }

    @Test func `with hooks alone, a folder with other files gets a new store if it is blank`()
        async throws
    {
        try await TemporaryFolder.with { files in
            let scene = try await Scene(files)
            try files.write([1], to: "data/of-another-program")
            let old = scene.folder.mark.identity
            let run = Task { try await scene.agent { scene.commandToPrepare() }.run() }
            try await scene.waitForEvent("has a blank disk")
            #expect(scene.folder.mark.identity.store != old.store)
            #expect(try files.bytes("data/of-another-program") == [1])
            run.cancel()
            try await run.value
        }
    }

    @Test func `a disk that still has data after prepareNode keeps its store`() async throws {
        try await TemporaryFolder.with { files in
            let scene = try await Scene(files)
            try files.write([1], to: "data/left-behind")
            scene.node.seen.withLock { $0.blank = false }
            let old = scene.folder.mark.identity
            let run = Task { try await scene.agent { scene.commandToPrepare() }.run() }
            try await scene.waitForEvent("still holds data after prepareNode")
            #expect(scene.folder.mark.identity == old)
            run.cancel()
            try await run.value
        }
    }

    @Test func `an agent tries again if it cannot write the member of its disk`() async throws {
        try await TemporaryFolder.with { files in
            let scene = try await Scene(files)
            try scene.blockIdentityFile()
            scene.node.seen.withLock {
                $0 = NodeObservation(blank: false, member: "8e9e05c52164694d")
            }
            let run = Task { try await scene.agent().run() }
            for await number in scene.node.observations where number >= 3 { break }
            #expect(scene.folder.mark.member == nil)
            try scene.unblockIdentityFile()
            for await _ in scene.node.observations where scene.folder.mark.member != nil { break }
            run.cancel()
            try await run.value
        }
    }

    @Test func `an announcement above the size limit is not sent, and the agent continues`()
        async throws
    {
        try await TemporaryFolder.with { files in
            let scene = try await Scene(files)
            scene.node.seen.withLock { seen in
                seen = NodeObservation(blank: false)
                seen.engine = EngineIdentity(
                    cluster: String(repeating: "7", count: 70_000), recoveryEpoch: 0)
            }
            let run = Task { try await scene.agent().run() }
            for await number in scene.node.observations where number >= 3 { break }
            scene.node.seen.withLock { $0 = NodeObservation(blank: true) }
            try await scene.waitForEvent(#""blank":true"#)
            let first = try await scene.log.readOne(
                Position(TopicPartition(.events, 0), Offset(0)))
            #expect(
                first.map { String(decoding: $0.value ?? [], as: UTF8.self) }?
                    .contains(#""blank":true"#) == true)
            run.cancel()
            try await run.value
        }
    }

    @Test func `an agent ends if its disk belongs to another member`() async throws {
        try await TemporaryFolder.with { files in
            let scene = try await Scene(files)
            try scene.folder.bind(member: "1", engine: "7")
            scene.node.seen.withLock { $0 = NodeObservation(blank: false, member: "2") }
            let error = await #expect(throws: AgentError.self) { try await scene.agent().run() }
            guard case .halted(let reason) = error else {
                return #expect(Bool(false), "\(String(describing: error))")
            }
            #expect(reason.contains("bound to 1"))
        }
    }
}
