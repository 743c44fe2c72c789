import Foundation
import MusterFleet
import MusterLog
import MusterManager
import MusterModel
import MusterRuntime
import Synchronization
import Testing

@Suite struct DevStoryTests {
    @Test(.timeLimit(.minutes(30)))
    func `the story runs to its end and contains its main events`() async throws {
        let clock: @Sendable () -> Timestamp = {
            Timestamp(milliseconds: SystemClock.wallMilliseconds())
        }
        let store = MemoryStore(clock: clock)
        let log = MemoryLog(store)
        try await JournalCreator(log: log, partitions: 1).createIfMissing()
        var options = ManagerOptions()
        options.allowsShortRemovalDelay = true
        let manager = Manager(
            log: MemoryLog(store), options: options, logger: Logger(level: .warning))
        let folder = FileManager.default.temporaryDirectory.appending(
            path: "muster-story-\(UUID().uuidString)")
        defer {
            // Remaining files are in the temporary folder of the system.
            try? FileManager.default.removeItem(at: folder)
        }
        let fleet = FleetService(
            log: log, fleet: DevStory.fleet(), folder: folder.path(),
            logger: Logger(level: .error))
        let lines = Mutex<[StoryLine]>([])
        let begin = clock()
        let story = DevStory(log: log, fleet: fleet, partitions: 1) { line in
            lines.withLock { $0.append(line) }
        }
        await #expect(throws: Never.self) {
            try await withThrowingTaskGroup(of: Void.self) { group in
                defer { group.cancelAll() }
                group.addTask { try await manager.run() }
                group.addTask { try await fleet.run() }
                try await story.run()
            }
        }
        let storyLines = lines.withLock { $0 }
        let text = storyLines.map { "\(($0.at - begin).milliseconds) \($0.subject): \($0.text)" }
        for sentence in [
            "n4: has joined", "n4: its removal is blocked", "n4: is removed (silence)",
            "n2: its removal is cancelled (heard)", "request: refused: without n3, g1 has 2 voters",
        ] {
            #expect(text.contains { $0.contains(sentence) }, "\(text.joined(separator: "\n"))")
        }
        checkOutline(of: storyLines)
        try await checkReplay(of: log, try #require(story.state))
    }

    private func checkOutline(of lines: [StoryLine]) {
        var outline = StoryOutline()
        let shown = lines.filter { outline.admits($0) }
        let commands = shown.filter { $0.kind == .command && $0.subject == "n4" }
        #expect(
            commands.map { $0.text.prefix { $0 != " " } }
                == ["syncGroup", "addMember", "promoteMember", "removeMember"])
        #expect(shown.contains { $0.kind == .event && $0.text.contains("nodeUp") })
        #expect(!shown.contains { $0.subject == "n2" && $0.text == "has joined" })
    }

    private func checkReplay(of log: MemoryLog, _ live: ClusterState) async throws {
        let replay = try await StoryReplay(of: log, comparedWith: live)
        #expect(replay.sequence == live.head.sequence)
        var other = live
        other.nodes[NodeID(unchecked: "n1")]?.stopAnnounced.toggle()
        let changed = other
        await #expect(throws: StoryFailure.self) {
            _ = try await StoryReplay(of: log, comparedWith: changed)
        }
    }
}
