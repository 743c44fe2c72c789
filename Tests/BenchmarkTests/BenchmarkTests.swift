import Foundation
import MusterBenchmarks
import Testing

/// Runs each benchmark with a small size, to check that it still works. A benchmark throws if its
/// work has an unexpected result. The measured times are not checked.
@Suite(.serialized) struct BenchmarkTests {
    private func withDirectory(_ body: (String) async throws -> Void) async throws {
        let directory = FileManager.default.temporaryDirectory
            .appendingPathComponent("muster-benchmark-test-\(UUID().uuidString)").path
        try FileManager.default.createDirectory(
            atPath: directory, withIntermediateDirectories: true)
        do {
            try await body(directory)
        } catch {
            try FileManager.default.removeItem(atPath: directory)
            throw error
        }
        try FileManager.default.removeItem(atPath: directory)
    }

    @Test func `folding ends at the sequence number of the last decision`() {
        let fold = FoldBenchmark()
        #expect(fold.evolve(100) == 113)
        #expect(fold.decideAndEvolve(100) == 113)
    }

    @Test func `the observation benchmark applies all facts, and a known view decides nothing`() {
        let benchmark = ObservationBenchmark()
        let made = benchmark.facts(0)
        #expect(benchmark.facts(250) == made + 250)
        #expect(benchmark.looks(250) == 0)
    }

    @Test func `each observation with changes gives one decision, also among other clusters`()
        throws
    {
        let decided = ObservationBenchmark(nodeCount: 3, groupCount: 4).facts(
            20, beside: 3, rounds: 2)
        #expect(decided.one > 0 && decided.many > 0)
        let loop = try LoopBenchmark().observation(
            20, beside: 3, nodeCount: 3, groupCount: 4, rounds: 2)
        #expect(loop.alone > 0 && loop.beside > 0)
    }

    @Test func `each replica of a lost node gets one move`() {
        var placement = PlacementBenchmark()
        #expect(placement.loseNode().moves == 150)
    }

    @Test func `a fleet without changes gives no decisions`() throws {
        #expect(try LoopBenchmark().fleet(2, nodeCount: 3, groupCount: 4, seconds: 6) > 0)
    }

    @Test func `the memory of a projection is measured for the requested number of nodes`() {
        let measured = MemoryBenchmark.bytesPerNode(nodeCount: 1000, groupCount: 1)
        #expect(measured.nodes == 1000)
        #expect(measured.bytes > 100)
    }

    @Test func `the journal benchmarks read back all the records that they append`() async throws {
        try await withDirectory { directory in
            let journal = JournalBenchmark(directory: directory)
            let many = try await journal.decideAppendReadBack(200, window: 16)
            let one = try await journal.decideAppendReadBack(200, window: 1)
            #expect(many.head == one.head)
            #expect(!many.bytes.isEmpty)
            #expect(many.groups.reduce(0, +) == 200)
            _ = try journal.bareAppendReadBack(many.bytes, groups: many.groups)
            try await journal.fill(300)
            #expect(try await journal.rebuild().accepted == 300)
            #expect(try journal.bareRead().count == 301)
        }
    }

    /// The names in those tables of the documentation that `muster-benchmarks` prints.
    private static func documentedNames() throws -> [String] {
        let page = URL(filePath: #filePath).appending(path: "../../../docs/BENCHMARKS.md")
        let text = try String(contentsOf: page.standardized, encoding: .utf8)
        let tables = text.components(separatedBy: "\n\n").filter {
            $0.hasPrefix("| figure | value | baseline | ratio | wanted |")
        }
        let rows = tables.flatMap { $0.split(separator: "\n").dropFirst(2) }
        return rows.map { String($0.components(separatedBy: " | ")[0].dropFirst(2)) }
    }

    @Test func `each documented name selects its benchmark, and another name is an error`() throws {
        let names = try Self.documentedNames()
        #expect(names.count > 20)
        for name in names {
            let brokers =
                name.hasPrefix("Kafka") ? ["--brokers", "unused", "--login", "unused"] : []
            let run = BenchmarkRun(
                try BenchmarkSettings(["--only", name] + brokers))
            let figuresMax =
                name.hasPrefix("5000 groups") || name.contains("removed nodes") ? 14 : 5
            #expect(try (1...figuresMax).contains(run.names().count), "\(name)")
        }
        #expect(throws: (any Error).self) {
            try BenchmarkRun(BenchmarkSettings(["--only", "speed of light"])).names()
        }
    }

    @Test func `the round with the median ratio counts, with its own baseline`() async throws {
        var rounds = [(9.0, 1.0), (20, 10), (6, 2)]
        let median = try await Figure.median(ofRounds: rounds.count) {
            let (value, baseline) = rounds.removeFirst()
            return Figure("x", value, "u", baseline: baseline)
        }
        #expect(median.value == 6 && median.baseline == 2)
    }

    @Test func `a figure says whether it meets its target, and --divide 0 is refused`() {
        let good = Figure("x", 8, "u", baseline: 10, wanted: .atLeast(0.7))
        let bad = Figure("x", 8, "u", baseline: 10, wanted: .atMost(0.7))
        #expect(good.isMet == true && bad.isMet == false)
        let plain = Figure("x", 8, "u")
        #expect(FigureReport.table([plain]).hasSuffix("| x | 8.00 u | – | – | – | – |"))
        #expect(FigureReport.json([plain]).hasSuffix(#""wanted":null,"met":null}"#))
        let json = FigureReport.json([good])
        #expect(json.contains("\"ratio\":0.8") && json.contains("\"met\":true"))
        #expect(throws: (any Error).self) { try BenchmarkSettings(["--divide", "0"]) }
    }
}
