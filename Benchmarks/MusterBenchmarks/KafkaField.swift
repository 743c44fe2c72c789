internal import Foundation
internal import MusterKafka
internal import MusterLog
internal import MusterModel

/// A log on Kafka with its own prefix.
struct KafkaField {
    let brokers: String
    let prefix: String
    let log: any EventLog
    private let partitions: Int32

    init(brokers: String, _ name: String, partitions: Int32 = 1) async throws {
        self.brokers = brokers
        self.partitions = partitions
        let number = UInt32.random(in: 0 ... .max)
        prefix = "bench-\(name)-\(String(number, radix: 16))"
        log = try await KafkaLog.open("kafka://\(brokers)/\(prefix)")
        try await log.createTopics(TopicSettings.standard(partitions: partitions))
    }

    var url: String { log.url }

    func name(_ topic: Topic) -> String { "\(prefix).\(topic.name)" }

    /// The offset after the last record of a topic.
    func end(_ topic: Topic) async throws -> Offset {
        try await log.range(of: TopicPartition(topic, 0)).upperBound
    }

    /// The same for each partition.
    func ends(_ topic: Topic) async throws -> [Int] {
        var ends: [Int] = []
        for partition in 0..<partitions {
            let range = try await log.range(of: TopicPartition(topic, partition))
            ends.append(Int(range.upperBound.value))
        }
        return ends
    }

    /// The end of the first partition of each of `BareKafka.outputs`.
    func outputEnds() async throws -> [Offset] {
        var ends: [Offset] = []
        for topic in BareKafka.outputs { ends.append(try await end(topic)) }
        return ends
    }

    /// Waits until a topic has this number of records, without reading them.
    func until(_ topic: Topic, has count: Int) async throws {
        let deadline = ContinuousClock.now + .seconds(120)
        while try await ends(topic).reduce(0, +) < count {
            guard ContinuousClock.now < deadline else {
                throw BenchmarkFailure("\(topic.name) did not get \(count) records")
            }
            try await ContinuousClock().sleep(for: .milliseconds(50))
        }
    }

    /// - Parameter starts: the offset of the first decision that counts, in each partition.
    func secondsToLastCommand(fromDecisions starts: [Int]) async throws -> Double {
        var (first, last) = (Int64.max, Int64.min)
        let commands = try await ends(.commands)
        for partition in 0..<partitions {
            let index = Int(partition)
            let begun = Position(
                TopicPartition(.journal, partition), Offset(UInt64(starts[index])))
            let ended = Position(
                TopicPartition(.commands, partition), Offset(UInt64(commands[index] - 1)))
            guard let decision = try await log.readOne(begun),
                let command = try await log.readOne(ended)
            else { throw BenchmarkFailure("partition \(partition) has no decision") }
            first = min(first, decision.appended.milliseconds)
            last = max(last, command.appended.milliseconds)
        }
        return Double(max(1, last - first)) / 1000
    }

    /// Starts to read a topic.
    func follow(_ topic: Topic, from offset: Offset) async throws -> Follower {
        let reader = try await log.makeReader()
        reader.assign(TopicPartition(topic, 0), from: offset)
        return Follower(reader: reader, next: offset)
    }

    /// Reads one topic and counts the records.
    struct Follower {
        let reader: any LogReader
        /// The offset after the last record that was read.
        var next: Offset
        /// The append times of the first and the last record that were read.
        var first: Timestamp?
        var last: Timestamp?

        /// Reads this number of additional records.
        ///
        /// - Throws: `BenchmarkFailure` if that takes longer than `limit`.
        mutating func take(_ count: Int, within limit: Duration = .seconds(20)) async throws {
            let end = Offset(next.value + UInt64(count))
            let deadline = ContinuousClock.now + limit
            while next < end {
                guard ContinuousClock.now < deadline else {
                    throw BenchmarkFailure(
                        "only \(count - Int(end.value - next.value)) of \(count) "
                            + "records came within \(limit)")
                }
                for batch in try await reader.next(max: 4096, waitingUpTo: .seconds(1)) {
                    withExtendedLifetime(batch) {
                        for index in batch.indices {
                            first = first ?? batch[index].appended
                            last = batch[index].appended
                        }
                    }
                    next = batch.next
                }
            }
        }

        /// Reads until a record with that key arrives.
        ///
        /// - Returns: its append time.
        mutating func find(
            _ key: [UInt8], within limit: Duration = .seconds(30)
        ) async throws -> Timestamp {
            let deadline = ContinuousClock.now + limit
            while ContinuousClock.now < deadline {
                var found: Timestamp?
                for batch in try await reader.next(max: 1, waitingUpTo: .seconds(1)) {
                    if let record = batch.indices.first.map({ batch.record(at: $0) }),
                        record.key == key
                    {
                        found = record.appended
                    }
                    next = batch.next
                }
                if let found { return found }
            }
            throw BenchmarkFailure("nothing was decided within \(limit)")
        }

        func close() async { await reader.close() }
    }
}
