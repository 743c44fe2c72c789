internal import Foundation
internal import MusterJournal
internal import MusterLog
internal import MusterModel
internal import MusterWire

/// Benchmarks of Muster on Kafka. The baselines are plain C programs on the same brokers, or
/// targets.
struct KafkaBenchmark {
    private let brokers: String
    private let program: String
    private let settings: BenchmarkSettings

    /// - Parameters:
    ///   - brokers: `host:port`.
    ///   - program: the path of `muster`.
    init(brokers: String, program: String, settings: BenchmarkSettings) {
        self.brokers = brokers
        self.program = program
        self.settings = settings
    }

    private var bare: BareKafka { BareKafka(brokers: brokers) }

    /// The benchmarks, in the order in which they run.
    var benchmarks: [Benchmark] {
        let takeover = "Kafka: takeover after kill -9, # decisions"
        let all = [
            Benchmark("Kafka: rebuild of # decisions") { [try await rebuild()] },
            Benchmark("\(takeover), median of #", "\(takeover), longest", measure: self.takeover),
            Benchmark(
                "Kafka: event to command, p50", "Kafka: event to command, p99", measure: latency),
            Benchmark("Kafka: processor time of each of two managers, beside one", alias: "sharing")
            {
                [try await sharing()]
            },
            Benchmark("Kafka: heartbeats considered") { [try await heartbeats()] },
        ]
        let long = Benchmark("Kafka: memory after # inputs, beside three tenths of them") {
            [try await memory()]
        }
        let ofList = MemberListBenchmark(brokers: brokers, program: program, settings: settings)
            .benchmarks
        let sustained = SustainedBenchmark(brokers: brokers, program: program, settings: settings)
            .benchmarks
        let withLogin =
            settings.login.map {
                [
                    LoginBenchmark(
                        brokers: brokers, folder: $0, program: program, rounds: settings.rounds
                    ).benchmark
                ]
            } ?? []
        return all + sustained + ofList + withLogin
            + (settings.isLong || settings.only != nil ? [long] : [])
    }

    // MARK: Rebuild

    /// Writes a journal and the events that it decides. Without these events, no manager would
    /// start.
    ///
    /// - Returns: a value computed from all hashes.
    private func fill(
        _ field: KafkaField, _ count: Int, withEvents: Bool
    ) async throws -> UInt64 {
        var chain = try await SampleChain(on: field.log)
        var mixed = BareKafka.mix(0, chain.state.head.hash)
        try await field.log.appendAll(count) { _ in
            let record = chain.nextRecord()
            mixed = BareKafka.mix(mixed, chain.state.head.hash)
            let event = withEvents ? chain.event : nil
            return event.map { [NewRecord($0), record] } ?? [record]
        }
        return mixed
    }

    private func rebuild() async throws -> Figure {
        let field = try await KafkaField(brokers: brokers, "rebuild")
        let count = 1_000_000 / settings.divisor
        let mixed = try await fill(field, count, withEvents: false)
        let before = try bare.read(field.name(.journal))
        var loader = ProjectionLoader()
        loader.usesSnapshots = false
        let began = ContinuousClock.now
        let projection = try await loader.load(field.log)
        let seconds = Self.seconds(since: began)
        let after = try bare.read(field.name(.journal))
        await field.log.close()
        guard projection.reader.acceptedCount == UInt64(count), before.count == count + 1 else {
            throw BenchmarkFailure(
                "the rebuild accepted \(projection.reader.acceptedCount) of \(count)")
        }
        guard before.mixed == mixed, after.mixed == mixed else {
            throw BenchmarkFailure("C hashed other bytes than were appended")
        }
        let baseline = Double(2 * count + 2) / (before.seconds + after.seconds)
        return Figure(
            "Kafka: rebuild of \(count) decisions", Double(count) / seconds, "decisions/s",
            baseline: baseline)
    }

    // MARK: Takeover

    /// Kills the active one of two managers and measures how long nothing is decided.
    private func takeover() async throws -> [Figure] {
        let field = try await KafkaField(brokers: brokers, "takeover")
        let count = 1_000_000 / settings.divisor
        _ = try await fill(field, count, withEvents: true)
        let gaps = try await gaps(field).sorted()
        await field.log.close()
        // A standby cannot know of the kill much earlier than Kafka does.
        let session = ManagerProcess.sessionMilliseconds
        if gaps[0] < session / 10 {
            throw BenchmarkFailure("a takeover took \(gaps[0]) ms, so a standby was killed")
        }
        let name = "Kafka: takeover after kill -9, \(count) decisions"
        return [
            Figure(
                "\(name), median of \(gaps.count)", gaps[gaps.count / 2], "ms",
                baseline: session + 300, wanted: .atMost(1)),
            Figure(
                "\(name), longest", gaps[gaps.count - 1], "ms", baseline: session + 300,
                wanted: .atMost(1)),
        ]
    }

    /// The milliseconds of each takeover.
    private func gaps(_ field: KafkaField) async throws -> [Double] {
        let service = SampleService(0)
        let key = Array(service.cluster.text.utf8)
        let worker = try ManagerProcess(program, log: field.url)
        try await worker.until("works on partition 0")
        var managers = [worker]
        defer { for manager in managers { manager.kill() } }
        var journal = try await field.follow(.journal, from: try await field.end(.journal))
        // This event is the last one, so a manager that has decided it has read all others.
        var start: UInt64 = 2
        _ = try await field.log.append(service.restarted(start))
        _ = try await journal.find(key, within: .seconds(120))
        var gaps: [Double] = []
        for _ in 0..<(settings.divisor == 1 ? 5 : 1) {
            let standby = try ManagerProcess(program, log: field.url)
            managers.append(standby)
            try await standby.until("the journal is read")
            // The new manager joins the group and may get the partition.
            try await Task.sleep(for: .seconds(2))
            // The owner writes a checkpoint only after a new input.
            var snapshots = try await field.follow(
                .snapshots, from: try await field.end(.snapshots))
            start += 1
            _ = try await field.log.append(service.restarted(start))
            _ = try await journal.find(key)
            _ = try await snapshots.find(Array("p/0".utf8), within: .seconds(120))
            await snapshots.close()
            guard let owner = managers.firstIndex(where: \.works) else {
                throw BenchmarkFailure("nobody works on the partition")
            }
            managers[owner].kill()
            let killed = Self.milliseconds
            managers.remove(at: owner)
            start += 1
            _ = try await field.log.append(service.restarted(start))
            // In a long run the killed manager has also decided that the node is silent.
            var decided = try await journal.find(key).milliseconds
            while decided < killed { decided = try await journal.find(key).milliseconds }
            gaps.append(Double(decided - killed))
        }
        await journal.close()
        return gaps
    }

    private static var milliseconds: Int64 { Int64(Date().timeIntervalSince1970 * 1000) }

    // MARK: From event to command

    /// Creates a log with this number of services and starts a manager.
    private func founded(
        _ name: String, _ count: Int
    ) async throws -> (field: KafkaField, manager: ManagerProcess, services: [SampleService]) {
        let field = try await KafkaField(brokers: brokers, name)
        let services = (0..<count).map { SampleService($0) }
        try await field.log.appendAll(count) { [services[$0].configured] }
        try await field.log.appendAll(count) { [services[$0].founded] }
        try await field.log.appendAll(count) { [services[$0].observed(isSoft: false)] }
        let manager = try ManagerProcess(program, log: field.url)
        var journal = try await field.follow(.journal, from: .zero)
        try await journal.take(1 + 3 * count, within: .seconds(120))
        await journal.close()
        return (field, manager, services)
    }

    private func latency() async throws -> [Figure] {
        // A new broker compiles its code during the first seconds. So the first rounds of both
        // sides do not count. Otherwise the side that starts first would seem slower.
        let (count, warming) = (max(20, 1000 / settings.divisor), 1000 / settings.divisor + 1)
        let (field, manager, services) = try await founded("latency", warming + count)
        defer { manager.stop() }
        var commands = try await field.follow(.commands, from: .zero)
        var micros: [Double] = []
        for (index, service) in services.enumerated() {
            _ = try await field.log.append(service.joined)
            let began = ContinuousClock.now
            try await commands.take(1)
            if index >= warming { micros.append(Self.seconds(since: began) * 1e6) }
        }
        await commands.close()
        await field.log.close()
        micros.sort()
        let other = try await KafkaField(brokers: brokers, "relay")
        let plain = try bare.relay(
            Self.decision, other.name(.events), other.name(.journal), other.name(.commands),
            rounds: warming + count
        ).dropFirst(warming).sorted()
        await other.log.close()
        return [
            Figure(
                "Kafka: event to command, p50", Self.part(micros, 0.5), "µs",
                baseline: Self.part(plain, 0.5), wanted: .atMost(2)),
            Figure(
                "Kafka: event to command, p99", Self.part(micros, 0.99), "µs",
                baseline: Self.part(plain, 0.99), wanted: .atMost(1.5)),
        ]
    }

    // MARK: Maximum load

    private func sharing(_ partitions: Int32) -> SharingBenchmark {
        SharingBenchmark(
            brokers: brokers, program: program, count: 20_000 / settings.divisor,
            partitions: partitions)
    }

    private func sharing() async throws -> Figure {
        let one = try await sharing(2).decisions(by: 1)
        return Figure(
            "Kafka: processor time of each of two managers, beside one",
            try await sharing(2).decisions(by: 2).worked * 1000, "ms", baseline: one.worked * 1000)
    }

    /// The additional delay of a command if this many heartbeats must be read before it.
    private func heartbeats() async throws -> Figure {
        let count = 2_000_000 / settings.divisor
        let (field, first, services) = try await founded("heartbeats", 1000)
        first.stop()
        try await field.log.appendAll(services.count) { services[$0].signs }
        var commands = try await field.follow(.commands, from: .zero)
        var seconds: [Double] = []
        for (round, beats) in [0, count].enumerated() {
            try await field.log.appendAll(beats) { [services[$0 % services.count].heartbeat($0)] }
            _ = try await field.log.append(services[round].joined)
            let manager = try ManagerProcess(program, log: field.url)
            try await manager.until("works on partition 0")
            let began = ContinuousClock.now
            let beating = Task { [log = field.log] in try await Self.beat(services[round], on: log)
            }
            defer { beating.cancel() }
            // Outstanding commands of other services are published again first.
            let key = Array(services[round].cluster.text.utf8)
            _ = try await commands.find(key, within: .seconds(120))
            seconds.append(Self.seconds(since: began))
            manager.stop()
        }
        await commands.close()
        await field.log.close()
        return Figure(
            "Kafka: heartbeats considered", Double(count) / max(0.001, seconds[1] - seconds[0]),
            "heartbeats/s")
    }

    /// Sends heartbeats until it is cancelled. After its start, a manager decides nothing by itself
    /// until it has read a new one.
    private static func beat(_ service: SampleService, on log: any EventLog) async throws {
        for count in 0... {
            _ = try await log.append(service.heartbeat(count))
            try await Task.sleep(for: .milliseconds(5))
        }
    }

    /// The memory of a manager after ten million inputs, compared with three million. The first
    /// inputs fill its buffers.
    private func memory() async throws -> Figure {
        let count = 10_000_000 / settings.divisor
        let (field, manager, services) = try await founded("memory", 1000)
        defer { manager.kill() }
        var held: [Double] = []
        var journal = try await field.follow(.journal, from: try await field.end(.journal))
        for _ in 0..<10 {
            try await field.log.appendAll(count / 10) { index in
                let service = services[index % services.count]
                return index % 100 == 99
                    ? [service.restarted(UInt64(held.count * count / 10 + index))]
                    : [service.heartbeat(index)]
            }
            // A manager that has decided the last input has read all earlier ones.
            try await journal.take(count / 1000, within: .seconds(120))
            held.append(manager.residentBytes / 1e6)
        }
        await journal.close()
        await field.log.close()
        guard manager.isRunning, let late = held.last else {
            throw BenchmarkFailure("the manager ended by itself")
        }
        return Figure(
            "Kafka: memory after \(count) inputs, beside three tenths of them", late,
            "MB", baseline: held[2], wanted: .atMost(1.2))
    }

    // MARK: Samples

    /// A decision record of the usual size.
    private static var decision: [UInt8] {
        var chain = SampleChain(genesis: .zero)
        var last: [UInt8] = []
        for _ in 0..<32 { last = chain.next() }
        return last
    }

    private static func part(_ sorted: [Double], _ share: Double) -> Double {
        sorted.isEmpty ? 0 : sorted[min(sorted.count - 1, Int(Double(sorted.count) * share))]
    }

    private static func seconds(since moment: ContinuousClock.Instant) -> Double {
        (ContinuousClock.now - moment) / .seconds(1)
    }
}
