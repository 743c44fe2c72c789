internal import Foundation
internal import MusterTools

/// What one run of a program has cost. No other child of this process may end meanwhile.
struct CommandCost {
    /// From its start to its end.
    let milliseconds: Double
    let processorMilliseconds: Double
    /// The most memory at any time.
    let megabytes: Double
    let output: String

    /// Runs the program to its end.
    ///
    /// - Throws: if its exit code is not 0.
    init(of words: String...) async throws {
        let (began, worked) = (ContinuousClock.now, Self.millisecondsOfEndedChildren)
        let tool = try Tool(words)
        var bytes = 0.0
        while tool.isRunning {
            bytes = max(bytes, ManagerProcess.residentBytes(of: "\(tool.process)"))
            try await Task.sleep(for: .milliseconds(20))
        }
        guard tool.wait().status == 0 else {
            throw BenchmarkFailure("\(words) has failed: \(tool.err)")
        }
        milliseconds = (.now - began) / .milliseconds(1)
        processorMilliseconds = Self.millisecondsOfEndedChildren - worked
        megabytes = bytes / 1e6
        output = tool.out
    }

    private static var millisecondsOfEndedChildren: Double {
        var usage = rusage()
        getrusage(__rusage_who_t(RUSAGE_CHILDREN.rawValue), &usage)
        let (user, system) = (usage.ru_utime, usage.ru_stime)
        let seconds = Double(user.tv_sec + system.tv_sec)
        return seconds * 1000 + Double(user.tv_usec + system.tv_usec) / 1000
    }
}
