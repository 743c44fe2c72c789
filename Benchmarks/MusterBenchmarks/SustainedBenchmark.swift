import MusterLog
import MusterModel

/// The decisions per second of one manager on Kafka, while inputs wait for it.
///
/// The baseline is plain C that decides nothing. It reads the same events, and writes the records
/// that the manager has written, with their keys and headers.
struct SustainedBenchmark {
    let brokers: String
    let program: String
    let settings: BenchmarkSettings

    private static let ofRaft = "Kafka: sustained decisions, a command for every third"
    private static let ofList = "Kafka: sustained decisions on lifecycle events, a command for each"

    var benchmarks: [Benchmark] {
        [
            Benchmark(Self.ofRaft) { [try await median(joinsOfRaftClusters)] },
            Benchmark(Self.ofList) { [try await median(joinsOfOneList)] },
        ]
    }

    private func median(_ round: () async throws -> Figure) async throws -> Figure {
        // Lets the broker compile its code.
        _ = try await round()
        return try await Figure.median(ofRounds: min(3, settings.rounds), round)
    }

    /// One node joins in each of many clusters.
    private func joinsOfRaftClusters() async throws -> Figure {
        let count = 20_000 / settings.divisor
        let run = try await SharingBenchmark(
            brokers: brokers, program: program, count: count, partitions: 1
        ).decisions(by: 1)
        let events = (0..<count).map { SampleService($0).joined }
        let plain = try await runC(reading: events, writing: run.written, of: run.prefix)
        return Figure(
            Self.ofRaft, run.speed, "decisions/s", baseline: Double(plain.count) / plain.seconds)
    }

    /// Nodes join one cluster one after the other, each with a copy.
    private func joinsOfOneList() async throws -> Figure {
        let list = SampleList("sustained")
        let field = try await KafkaField(brokers: brokers, "list")
        let manager = try ManagerProcess(program, log: field.url)
        defer { manager.stop() }
        try await manager.until("works on partition 0")
        _ = try await field.log.append(list.configured)
        try await field.until(.journal, has: 2)
        _ = try await field.log.append(list.event(.nodeUp, of: 0))
        try await field.until(.commands, has: 1)

        let events = (1...max(1, 10_000 / settings.divisor)).flatMap {
            [list.event(.nodeUp, of: $0), list.event(.synced, of: $0)]
        }
        let starts = try await field.outputEnds()
        try await field.log.appendAll(events.count) { [events[$0]] }
        try await field.until(.commands, has: 1 + events.count)
        let written = zip(starts, try await field.outputEnds()).map { $0..<$1 }
        let seconds = try await field.secondsToLastCommand(fromDecisions: [Int(starts[0].value)])
        await field.log.close()
        let plain = try await runC(reading: events, writing: written, of: field.prefix)
        // A record of a list holds many decisions, so both sides count the events.
        return Figure(
            Self.ofList, Double(events.count) / seconds, "decisions/s",
            baseline: Double(events.count) / plain.seconds, wanted: .atLeast(0.3))
    }

    /// - Parameter written: the manager's records in each of `BareKafka.outputs` of the log `prefix`.
    /// - Returns: the seconds, and the number of records in the journal.
    private func runC(
        reading events: [NewRecord], writing written: [Range<Offset>], of prefix: String
    ) async throws -> (seconds: Double, count: Int) {
        let field = try await KafkaField(brokers: brokers, "pipeline")
        try await field.log.appendAll(events.count) { [events[$0]] }
        let plain = try BareKafka(brokers: brokers).pipeline(
            written, from: prefix, to: field.prefix, events: events.count, window: 20_000)
        await field.log.close()
        return plain
    }
}
