import MusterEtcd
import Testing

/// The number that tells the starts of etcd apart.
struct ServerStartTests {
    /// The start of a process that began so long after the boot.
    private func start(
        _ seconds: Double, afterBoot id: String = "a", at booted: UInt64, after earlier: EtcdStart?
    ) throws -> EtcdStart {
        let metrics = "process_open_fds 9\nprocess_start_time_seconds \(Double(booted) + seconds)\n"
        let boot = EtcdStart.Boot(id: id, seconds: booted)
        return try #require(EtcdStart(metrics: metrics, boot: boot, after: earlier))
    }

    @Test func `a step of the clock is no new start`() throws {
        let first = try start(12.34, at: 1_800_000_000, after: nil)
        let later = try start(12.34, at: 1_800_000_007, after: first)
        let earlier = try start(12.34, at: 1_799_990_000, after: later)
        // Agents of earlier releases state the metric itself, and may be upgraded during a hold.
        #expect([first, later, earlier].allSatisfy { $0.stated == 1_800_000_012_340 })
    }

    @Test func `a restart is a new start, also at the same moment of another boot`() throws {
        let first = try start(12.34, at: 1_800_000_000, after: nil)
        #expect(try start(12.35, at: 1_800_000_000, after: first).stated != first.stated)
        let rebooted = try start(12.34, afterBoot: "b", at: 1_800_000_500, after: first)
        #expect(rebooted.stated != first.stated)
    }
}
