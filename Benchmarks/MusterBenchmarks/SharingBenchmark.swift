internal import MusterKafka
internal import MusterLog
internal import MusterModel

/// The number of decisions per second of managers that share the partitions of a log.
struct SharingBenchmark {
    let brokers: String
    var program: String
    /// The number of services. In each of them a new node starts, its join starts, and its first
    /// command is issued.
    let count: Int
    let partitions: Int32

    struct Run {
        /// Decisions per second, from the first decision to the last command.
        let speed: Double
        /// The processor time of the busiest manager.
        let worked: Double
        /// The prefix of the log's topics.
        let prefix: String
        /// What the managers wrote meanwhile to the first partition of each of `BareKafka.outputs`.
        let written: [Range<Offset>]
    }

    /// - Parameter managerCount: one or two.
    func decisions(by managerCount: Int) async throws -> Run {
        let field = try await KafkaField(
            brokers: brokers, "sharing-\(managerCount)", partitions: partitions)
        let services = (0..<count).map { SampleService($0) }
        func tell(_ records: (SampleService) -> [NewRecord]) async throws {
            // As for the baseline, making the inputs takes no processor from the measurement.
            let all = services.map { service in
                let home = Partitioner.partition(of: service.cluster, count: UInt32(partitions))
                return records(service).map { $0.moved(to: home) }
            }
            try await field.log.appendAll(count) { all[$0] }
        }
        var managers: [ManagerProcess] = []
        defer { for manager in managers { manager.stop() } }
        managers.append(try manager(field))
        try await tell { [$0.configured, $0.founded, $0.observed(isSoft: false)] }
        try await field.until(.journal, has: Int(partitions) + 3 * count)
        if managerCount == 2 {
            managers.append(try manager(field))
            try await managers[1].until("works on partition")
            try await managers[0].until("another manager takes over")
        }
        let before = try await field.ends(.journal)
        let starts = try await field.outputEnds()
        let idle = managers.map(\.processorSeconds)
        try await tell { $0.signs + [$0.joined] }
        try await field.until(.commands, has: count)
        let written = zip(starts, try await field.outputEnds()).map { $0..<$1 }
        let worked = zip(managers, idle).map { $0.processorSeconds - $1 }.max() ?? 0
        let after = try await field.ends(.journal)
        let seconds = try await field.secondsToLastCommand(fromDecisions: before)
        await field.log.close()
        return Run(
            speed: Double(after.reduce(0, +) - before.reduce(0, +)) / seconds, worked: worked,
            prefix: field.prefix, written: written)
    }

    private func manager(_ field: KafkaField) throws -> ManagerProcess {
        try ManagerProcess(program, log: field.url, partitions: partitions)
    }
}

extension NewRecord {
    fileprivate func moved(to number: Int32) -> NewRecord {
        NewRecord(
            TopicPartition(partition.topic, number), key: key, headers: headers, value: value)
    }
}
