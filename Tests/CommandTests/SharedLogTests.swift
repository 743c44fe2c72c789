import MusterAPI
import MusterLog
import MusterManager
import MusterModel
import MusterRuntime
import MusterTesting
import Testing

/// How `muster serve` reads its log, without the server.
@Suite
struct SharedLogTests {
    @Test(.timeLimit(.minutes(30)))
    func `reading continues after the next heartbeats were deleted`() async throws {
        let base = MemoryLog(
            MemoryStore { Timestamp(milliseconds: SystemClock.wallMilliseconds()) })
        try await JournalCreator(log: base, partitions: 1).createIfMissing()
        let log = FaultyLog(base)
        let shared = SharedLog(log, logger: .silent)
        let running = Task { await shared.run() }
        func isFollowing() -> Bool { if case .following = shared.condition { true } else { false } }
        try await eventually("the log is followed", isFollowing)
        let place = Position(TopicPartition(.heartbeats, 0), .zero)
        log.failReads(
            with: .offsetOutOfRange(place, kept: Offset(5)..<Offset(6)), of: .heartbeats)
        // After the first failure, a new reader must be opened.
        try await eventually("reading is tried again") { log.readFailures > 1 }
        log.failReads(with: nil)
        try await eventually("the log is followed again", isFollowing)
        running.cancel()
        await running.value
    }
}
