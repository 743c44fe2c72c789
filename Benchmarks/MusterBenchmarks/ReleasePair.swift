internal import Foundation
internal import MusterTools

/// Compares the speed of the present program with that of an earlier release. They run in turns,
/// so that a change in the speed of the machine affects both.
struct ReleasePair {
    private let present: String
    private let earlier: String
    private let rounds: Int

    /// nil if the settings name no earlier release.
    init?(_ program: String, _ settings: BenchmarkSettings) {
        guard let earlier = settings.earlierProgram else { return nil }
        (present, self.earlier) = (program, earlier)
        rounds = settings.rounds
    }

    /// Compares the decisions per second that `speed` measures for the two programs.
    func compare(_ name: String, speed: (String) async throws -> Double) async throws -> Figure {
        try await Figure.median(ofRounds: rounds) {
            Figure(
                name, try await speed(present), "decisions/s", baseline: try await speed(earlier),
                wanted: .atLeast(0.8))
        }
    }

    /// Compares `muster replay` on a log with this number of decisions.
    func replay(_ name: String, of count: Int, in log: String) async throws -> Figure {
        try await compare(name) { program in
            Double(count)
                / (try Stopwatch.seconds { try Tool.run([program, "replay", "--log", log]) })
        }
    }
}
