import MusterLog
import MusterModel

/// One cluster on Kafka whose members follow from events. Nodes join one after the other, each with a copy.
struct MemberListBenchmark {
    let brokers: String
    let program: String
    let settings: BenchmarkSettings

    private static let latency = "Kafka: lifecycle event to command, p50"

    var benchmarks: [Benchmark] {
        let growth = ["processor time", "journal bytes"].map {
            "Kafka: \($0) of member #, beside member #"
        }
        return [Benchmark([Self.latency] + growth, alias: "members", measure: measure)]
    }

    /// What some joins have cost.
    private struct Costs {
        var processorSeconds = 0.0
        var journalBytes = 0
        var latencies: [Duration] = []
    }

    private func measure() async throws -> [Figure] {
        let (small, large) = (max(2, 100 / settings.divisor), max(20, 10_000 / settings.divisor))
        let field = try await KafkaField(brokers: brokers, "members")
        let manager = try ManagerProcess(program, log: field.url)
        defer { manager.stop() }
        try await manager.until("works on partition 0")
        var fleet = Fleet(
            field: field, manager: manager, commands: try await field.follow(.commands, from: .zero)
        )

        // Each round measures the joins around both sizes, so that a busy moment of the machine hits both.
        let joins = small * settings.rounds
        var (ofSmall, ofLarge) = (Costs(), Costs())
        try await fleet.found("large", members: large - joins / 2)
        for round in 0..<settings.rounds {
            try await fleet.found("small-\(round)", members: small / 2)
            try await fleet.grow("small-\(round)", by: small, adding: &ofSmall)
            try await fleet.grow("large", by: small, adding: &ofLarge)
        }
        await fleet.commands.close()
        await field.log.close()

        let latencies = (ofSmall.latencies + ofLarge.latencies).sorted()
        let plain = try await relay(
            bytes: ofSmall.journalBytes / joins / 2, rounds: latencies.count)
        let sizes = "of member \(large), beside member \(small)"
        return [
            Figure(
                Self.latency, latencies[latencies.count / 2] / .microseconds(1), "µs",
                baseline: plain, wanted: .atMost(1.5)),
            Figure(
                "Kafka: processor time \(sizes)", ofLarge.processorSeconds * 1e6 / Double(joins),
                "µs",
                baseline: ofSmall.processorSeconds * 1e6 / Double(joins), wanted: .atMost(2)),
            Figure(
                "Kafka: journal bytes \(sizes)", Double(ofLarge.journalBytes / joins), "bytes",
                baseline: Double(ofSmall.journalBytes / joins), wanted: .atMost(2)),
        ]
    }

    /// The median of plain C, in microseconds.
    private func relay(bytes: Int, rounds: Int) async throws -> Double {
        let field = try await KafkaField(brokers: brokers, "relay")
        let all = try BareKafka(brokers: brokers).relay(
            Array(repeating: 0x20, count: bytes), field.name(.events), field.name(.journal),
            field.name(.commands), rounds: rounds)
        await field.log.close()
        return all.sorted()[all.count / 2]
    }

    private struct Fleet {
        let field: KafkaField
        let manager: ManagerProcess
        var commands: KafkaField.Follower
        var nodeCount = 0

        mutating func found(_ cluster: String, members: Int) async throws {
            var journal = try await field.follow(.journal, from: try await field.end(.journal))
            _ = try await field.log.append(SampleList(cluster).configured)
            _ = try await journal.find(Array(cluster.utf8))
            await journal.close()
            _ = try await command(after: .nodeUp, of: newNode(), cluster)
            var ignored = Costs()
            try await grow(cluster, by: members - 1, adding: &ignored)
        }

        mutating func grow(_ cluster: String, by count: Int, adding costs: inout Costs) async throws
        {
            let (start, worked) = (try await field.end(.journal), manager.processorSeconds)
            for _ in 0..<count {
                let node = newNode()
                costs.latencies.append(try await command(after: .nodeUp, of: node, cluster))
                costs.latencies.append(try await command(after: .synced, of: node, cluster))
            }
            costs.processorSeconds += manager.processorSeconds - worked
            try await field.log.eachBatch(
                of: TopicPartition(.journal, 0), in: start..<(try await field.end(.journal))
            ) { batch in
                for index in batch.indices { costs.journalBytes += batch[index].value?.count ?? 0 }
            }
        }

        private mutating func newNode() -> Int {
            nodeCount += 1
            return nodeCount
        }

        /// The time from the acknowledged event to its command.
        private mutating func command(
            after kind: LifecycleEvent.Kind, of node: Int, _ cluster: String
        ) async throws -> Duration {
            _ = try await field.log.append(SampleList(cluster).event(kind, of: node))
            let began = ContinuousClock.now
            try await commands.take(1)
            return .now - began
        }
    }
}
