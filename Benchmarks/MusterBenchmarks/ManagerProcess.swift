internal import Foundation
internal import MusterTools

/// A `muster manager` in its own process.
///
/// The creator must end it with `stop` or `kill`. One thread at a time may use it.
final class ManagerProcess {
    let process: Tool

    /// How long Kafka waits for a manager that was killed.
    static let sessionMilliseconds = 1500.0

    /// - Parameters:
    ///   - program: the path of `muster`.
    ///   - url: the log.
    init(_ program: String, log url: String, partitions: Int32 = 1, options: [String] = []) throws {
        process = try Tool(
            [
                program, "manager", "--log", url, "--partitions", "\(partitions)", "--log-level",
                "info",
            ] + options,
            environment: ProcessInfo.processInfo.environment.merging(
                ["MUSTER_KAFKA_SESSION_TIMEOUT_MS": "\(Int(Self.sessionMilliseconds))"]
            ) { $1 })
    }

    /// Waits until the manager has printed this text.
    ///
    /// - Throws: `BenchmarkFailure` with the output if that takes longer than a minute, or if the
    ///   manager exits.
    func until(_ text: String) async throws {
        let deadline = ContinuousClock.now + .seconds(60)
        while true {
            let isOver = !process.isRunning
            let said = process.err
            if said.contains(text) { return }
            if isOver || ContinuousClock.now > deadline {
                throw BenchmarkFailure("the manager does not say \(text): \(said)")
            }
            try await ContinuousClock().sleep(for: .milliseconds(10))
        }
    }

    /// Whether it works on the only partition, according to its output.
    var works: Bool {
        let lines = process.err.split(separator: "\n")
        let last = lines.last { $0.contains("works on partition") || $0.contains("takes over") }
        return last?.contains("works on partition") ?? false
    }

    var isRunning: Bool { process.isRunning }

    /// The processor time that it has used.
    var processorSeconds: Double { Self.processorSeconds(of: process) }

    /// The same for any program that runs; 0 if it has ended.
    static func processorSeconds(of tool: Tool) -> Double {
        var (clock, time) = (clockid_t(), timespec())
        guard clock_getcpuclockid(tool.process, &clock) == 0, clock_gettime(clock, &time) == 0
        else { return 0 }
        return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
    }

    /// Its memory in bytes; 0 if it has ended.
    var residentBytes: Double { Self.residentBytes(of: "\(process.process)") }

    /// The memory of any process. "self" is this one.
    static func residentBytes(of process: String) -> Double {
        // A process that has ended has no status. `isRunning` reports that.
        let status = try? String(contentsOfFile: "/proc/\(process)/status", encoding: .utf8)
        let line = status?.split(separator: "\n").first { $0.hasPrefix("VmRSS:") }
        let number = line?.split(whereSeparator: { $0 == " " || $0 == "\t" }).dropFirst().first
        return (number.flatMap { Double($0) } ?? 0) * 1024
    }

    /// Stops it gracefully.
    func stop() {
        process.signal(SIGTERM)
        process.wait()
    }

    /// Kills it, like a crash.
    func kill() {
        process.signal(SIGKILL)
        process.wait()
    }

    deinit { kill() }
}
