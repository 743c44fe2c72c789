internal import CBareKafka
internal import MusterModel

/// The baselines of the Kafka benchmarks: plain C with librdkafka, on the same brokers.
struct BareKafka {
    /// The bootstrap servers, `host:port`.
    let brokers: String

    /// Reads the first partition of a topic to its end and hashes every value.
    ///
    /// - Returns: the seconds, the number of records, and the result of `mix` for their hashes.
    func read(_ topic: String) throws -> (seconds: Double, count: Int, mixed: UInt64) {
        var result = bare_kafka_result()
        bare_kafka_read(brokers, topic, 1, &result)
        try check(&result)
        return (result.seconds, Int(result.count), result.mixed)
    }

    /// Combines all hashes like the C code, so that none can be omitted.
    static func mix(_ mixed: UInt64, _ hash: Hash) -> UInt64 {
        mixed &* 31 &+ hash.words.0.byteSwapped
    }

    /// Performs the steps of a decision: reads an event, appends a value to the journal and reads
    /// it back, and appends a value to the commands, which another client reads.
    ///
    /// - Returns: the microseconds of each round, in order.
    func relay(
        _ value: [UInt8], _ events: String, _ journal: String, _ commands: String, rounds: Int
    ) throws -> [Double] {
        var micros = [Double](repeating: 0, count: rounds)
        var result = bare_kafka_result()
        bare_kafka_relay(
            brokers, events, journal, commands, value, value.count, Int32(rounds), &micros,
            &result)
        try check(&result)
        return micros
    }

    /// The topics that `pipeline` writes, in the order of the C code.
    static let outputs: [Topic] = [.journal, .commands, .members]

    /// Reads the events of the log `target`, and writes the records to it that a manager has
    /// written to the log `source`.
    ///
    /// - Parameter written: the offsets of these records in each of `outputs`.
    /// - Returns: the seconds, and the number of records in the journal.
    func pipeline(
        _ written: [Range<Offset>], from source: String, to target: String, events: Int, window: Int
    ) throws -> (seconds: Double, count: Int) {
        let ranges = written.map {
            bare_kafka_range(start: Int64($0.lowerBound.value), end: Int64($0.upperBound.value))
        }
        var result = bare_kafka_result()
        bare_kafka_pipeline(brokers, source, ranges, target, Int64(events), Int32(window), &result)
        try check(&result)
        return (result.seconds, Int(result.count))
    }

    private func check(_ result: inout bare_kafka_result) throws {
        let words = withUnsafeBytes(of: &result.error) { bytes in
            String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
        }
        if !words.isEmpty { throw BenchmarkFailure("the C baseline: \(words)") }
    }
}
