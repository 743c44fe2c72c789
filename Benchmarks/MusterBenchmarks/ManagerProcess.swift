internal import Foundation

/// A `muster manager` in its own process.
///
/// The creator must end it with `stop` or `kill`. One thread at a time may use it.
final class ManagerProcess {
    private let process = Process()
    /// The file with its output.
    private let words = FileManager.default.temporaryDirectory
        .appendingPathComponent("muster-benchmark-\(UUID().uuidString).txt")

    /// How long Kafka waits for a manager that was killed.
    static let sessionMilliseconds = 1500.0

    /// - Parameters:
    ///   - program: the path of `muster`.
    ///   - url: the log, `kafka://…`.
    init(_ program: String, log url: String, partitions: Int32 = 1) throws {
        process.executableURL = URL(fileURLWithPath: program)
        process.arguments = [
            "manager", "--log", url, "--partitions", "\(partitions)", "--log-level", "info",
        ]
        process.environment = ProcessInfo.processInfo.environment.merging(
            ["MUSTER_KAFKA_SESSION_TIMEOUT_MS": "\(Int(Self.sessionMilliseconds))"]
        ) { $1 }
        try Data().write(to: words)
        process.standardError = try FileHandle(forWritingTo: words)
        try process.run()
    }

    /// Waits until the manager has printed this text.
    ///
    /// - Throws: `BenchmarkFailure` with the output if that takes longer than a minute, or if the
    ///   manager exits.
    func until(_ text: String) async throws {
        let deadline = ContinuousClock.now + .seconds(60)
        while true {
            let isOver = !process.isRunning
            let said = said
            if said.contains(text) { return }
            if isOver || ContinuousClock.now > deadline {
                throw BenchmarkFailure("the manager does not say \(text): \(said)")
            }
            try await ContinuousClock().sleep(for: .milliseconds(10))
        }
    }

    private var said: String {
        // Without a file, there is no output yet.
        (try? String(contentsOf: words, encoding: .utf8)) ?? ""
    }

    /// Whether it works on the only partition, according to its output.
    var works: Bool {
        let lines = said.split(separator: "\n")
        let last = lines.last { $0.contains("works on partition") || $0.contains("takes over") }
        return last?.contains("works on partition") ?? false
    }

    var isRunning: Bool { process.isRunning }

    /// Its memory in bytes; 0 if it has ended.
    var residentBytes: Double { Self.residentBytes(of: "\(process.processIdentifier)") }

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
        process.terminate()
        process.waitUntilExit()
    }

    /// Kills it, like a crash.
    func kill() {
        // It does not matter if the process has ended meanwhile.
        _ = Foundation.kill(process.processIdentifier, SIGKILL)
        process.waitUntilExit()
    }

    deinit {
        if process.isRunning { kill() }
        // It does not matter if the file remains.
        try? FileManager.default.removeItem(at: words)
    }
}
