internal import Foundation
internal import MusterTools

// What other programs cost. Nothing here blocks a thread, because agents may run in this process.

extension Tool {
    /// Runs a program to its end.
    ///
    /// - Throws: if its exit code is not one of `codes`.
    static func finished(_ words: [String], codes: Set<Int32> = [0]) async throws -> Tool {
        let tool = try Tool(words)
        while tool.isRunning { try await Task.sleep(for: .milliseconds(10)) }
        guard codes.contains(tool.wait().status) else {
            throw BenchmarkFailure("\(words) has failed: \(tool.out.suffix(2000)) \(tool.err)")
        }
        return tool
    }

    /// Runs a program like `finished`, and returns its processor time and its output.
    static func timed(_ words: [String], codes: Set<Int32> = [0]) async throws -> (
        seconds: Double, out: String
    ) {
        let timed = ["bash", "-c", #"TIMEFORMAT='%3U %3S'; time "$@""#, "muster"]
        let tool = try await finished(timed + words, codes: codes)
        let times = tool.err.split(separator: "\n").last?.split(separator: " ") ?? []
        return (times.compactMap { Double($0.replacing(",", with: ".")) }.reduce(0, +), tool.out)
    }

    /// Where this `muster serve` listens; nil until it has said so.
    private var address: Substring? { (out + err).firstMatch(of: /127\.0\.0\.1:[0-9]+/)?.0 }

    /// The processor time of this `muster serve` while it answers requests for these paths.
    func scrape(_ paths: [String] = ["metrics"], expecting line: String) async throws -> Double {
        guard let address else { throw BenchmarkFailure("the server names no address: \(err)") }
        let before = ManagerProcess.processorSeconds(of: self)
        let pages = try await Self.finished(
            ["curl", "--silent", "--fail", "--fail-early", "--noproxy", "*"]
                + paths.map { "http://\(address)/\($0)" })
        guard pages.out.contains(line) else {
            throw BenchmarkFailure("the answers of the server do not have \(line)")
        }
        return ManagerProcess.processorSeconds(of: self) - before
    }
}
