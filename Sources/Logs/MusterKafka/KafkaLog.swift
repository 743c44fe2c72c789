import Glibc
package import MusterLog
package import MusterValues
import Synchronization

/// The log on Apache Kafka. It uses librdkafka.
package final class KafkaLog: EventLog {
    package let url: String
    package let producerReplacements: AsyncStream<Void>

    private let access: KafkaAccess
    private let producer: KafkaProducer
    /// Only managers append runs, so no other process connects this one.
    private let producerOfRuns: KafkaProducer
    private let replacements: AsyncStream<Void>.Continuation
    private let state = Mutex(State())

    private struct State {
        var isClosed = false
        var readers: [KafkaReader] = []
        var memberships: [KafkaMembership] = []

        /// Removes readers and memberships that have ended.
        mutating func tidy() {
            readers.removeAll { $0.isClosed }
            memberships.removeAll { $0.hasEnded }
        }
    }

    private init(_ access: KafkaAccess, known: Set<Topic>) {
        self.access = access
        url = access.query.options.url
        let (stream, replacements) = AsyncStream.makeStream(
            of: Void.self, bufferingPolicy: .bufferingNewest(1))
        (producerReplacements, self.replacements) = (stream, replacements)
        producer = KafkaProducer(access, for: .freeAppends, known: known) { replacements.yield() }
        producerOfRuns = KafkaProducer(access, for: .runs, known: known) { replacements.yield() }
    }

    /// Connects to the brokers of a URL.
    ///
    /// - Parameters:
    ///   - client: nil: the settings of the environment variables.
    ///   - mustExist: whether it is an error if none of the topics exists.
    /// - Throws: the errors of `open(_:)` with options, and `badURL`.
    package static func open(
        _ url: String, as client: KafkaClientChoice? = nil, mustExist: Bool = false
    ) async throws(LogError) -> KafkaLog {
        var options = try KafkaOptions(url: url)
        try options.take(client ?? KafkaClientChoice(environment: environment()))
        return try await open(options, mustExist: mustExist)
    }

    /// Connects, and sends one request to the brokers to find configuration errors early.
    ///
    /// - Throws: `brokers` or `unavailable` if no broker answers within the time-out; `permission`;
    ///   `badProperty` if librdkafka rejects a property; `missing` if `mustExist` is set and no
    ///   topic exists.
    package static func open(
        _ options: KafkaOptions, mustExist: Bool = false
    ) async throws(LogError) -> KafkaLog {
        let query = try KafkaQuery(KafkaSettings(options))
        let counts = try await query.ask { () throws(LogError) in
            let counts = try query.partitionCounts()
            if counts.isEmpty, mustExist { try query.failForMissingTopics() }
            return counts
        }
        let log = KafkaLog(KafkaAccess(query), known: Set(counts.keys))
        if !mustExist { log.prepareForAppends() }
        return log
    }

    /// Creates the producer early, so that the first append does not wait for it.
    package func prepareForAppends() { producer.start() }

    /// Enough for a dozen managers.
    package var usualPartitionCount: Int32 { 12 }

    package var faults: [BrokerFault] { access.faults }

    /// The id of Kafka's cluster with the prefix, so that it does not matter which brokers the URL names.
    package func places() async throws(LogError) -> [String] {
        try await ask(onTopicQueue: true) { query throws(LogError) in
            ["kafka:\(try query.clusterID() ?? query.options.servers)/\(query.options.prefix)"]
        }
    }

    package func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        (record.order == .free ? producer : producerOfRuns).submit((record, completion))
    }

    package func makeReader() async throws(LogError) -> any LogReader {
        try await reader(for: .following)
    }

    /// Such a reader borrows the clients of the requests.
    package func makeHistoryReader() async throws(LogError) -> any LogReader {
        try await reader(for: .history)
    }

    private func reader(for purpose: ReaderPurpose) async throws(LogError) -> any LogReader {
        try check()
        let reader = KafkaReader(access, for: purpose)
        let isClosed = state.withLock { state in
            state.tidy()
            state.readers.append(reader)
            return state.isClosed
        }
        if isClosed { await reader.close() }
        return reader
    }

    package func readOne(_ position: Position) async throws(LogError) -> LogRecord? {
        try await ask { query throws(LogError) in try query.readOne(position) }
    }

    package func range(of partition: TopicPartition) async throws(LogError) -> Range<Offset> {
        try await ask { query throws(LogError) in try query.range(of: partition) }
    }

    package func offset(of partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Offset?
    {
        try await ask { query throws(LogError) in try query.offset(of: partition, since: moment) }
    }

    /// See `EventLog`. The leader of the partition answers this.
    package func heldBack(_ partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Range<Offset>?
    {
        try await ask { query throws(LogError) in try query.heldBack(partition, since: moment) }
    }

    package var library: String { KafkaLibrary.name }

    package func createTopics(_ topics: [TopicSettings]) async throws(LogError) {
        try await ask { query throws(LogError) in try query.create(topics) }
    }

    /// Adds partitions, and then replaces the settings.
    package func takeOver(_ topics: [TopicSettings]) async throws(LogError) {
        try await ask { [producer] query throws(LogError) in
            try query.takeOver(topics)
            try producer.refreshPartitions()
        }
    }

    /// Moves the beginning of the partition to that position.
    package func deleteRecords(before end: Position) async throws(LogError) {
        try await ask { query throws(LogError) in try query.deleteRecords(before: end) }
    }

    /// Asks the brokers for the topics and all their settings that matter to Muster.
    package func inspect() async throws(LogError) -> LogReport {
        let (report, shortage) = try await ask { query throws(LogError) in try query.inspect() }
        access.note(shortage, in: .inspecting)
        return report
    }

    /// Asks the brokers only which topics exist.
    package func partitionCounts() async throws(LogError) -> [Topic: Int32] {
        try await ask(onTopicQueue: true) { query throws(LogError) in try query.partitionCounts() }
    }

    package func describeTopics() async throws(LogError) -> [TopicSettings] {
        try await ask { query throws(LogError) in try query.describe() }
    }

    package func assignments(group: String, member: String) -> AsyncStream<Set<Int32>> {
        let (stream, continuation) = AsyncStream.makeStream(of: Set<Int32>.self)
        // Another manager may take over now, and views that arrive later would be outdated.
        let membership = KafkaMembership(
            continuation, lost: { [producerOfRuns] in producerOfRuns.abandonAppends() })
        let isTaken = state.withLock { state in
            state.tidy()
            if !state.isClosed { state.memberships.append(membership) }
            return !state.isClosed
        }
        if isTaken {
            producerOfRuns.start()
            membership.start(access, group: group, beside: producer) { [weak self] in
                self?.fail($0)
            }
        } else {
            continuation.finish()
        }
        return stream
    }

    package func checkRight(toGroup group: String) async throws(LogError) -> String? {
        try await ask { query throws(LogError) in
            try KafkaMembership.checkRight(to: group, query.settings)
        }
    }

    /// Reports an error to all readers. Without this, a member that gets no partitions or may not
    /// write would wait forever.
    private func fail(_ error: LogError) {
        for reader in state.withLock({ $0.readers }) { reader.fail(error) }
    }

    package func close() async {
        let (readers, memberships) = state.withLock { state in
            state.isClosed = true
            let all = (state.readers, state.memberships)
            (state.readers, state.memberships) = ([], [])
            return all
        }
        for membership in memberships { await membership.end() }
        async let runsEnded: Void = producerOfRuns.close()
        await producer.close()
        await runsEnded
        for reader in readers { await reader.close() }
        await access.close()
        replacements.finish()
    }

    private func check() throws(LogError) {
        if state.withLock({ $0.isClosed }) { throw .closed(log: url) }
    }

    /// Runs a request to the brokers, unless the log is closed.
    private func ask<Answer: Sendable>(
        onTopicQueue isAboutTopics: Bool = false,
        _ request: @escaping @Sendable (KafkaQuery) throws(LogError) -> Answer
    ) async throws(LogError) -> Answer {
        try check()
        let work: KafkaAccess.Work = isAboutTopics ? .listing : .asking
        return try await access.query.ask(onTopicQueue: isAboutTopics) {
            [access] () throws(LogError) in
            while true {
                // The settings may be renewed while a request waits or runs.
                let query = access.query
                do throws(LogError) {
                    let answer = try request(query)
                    access.note(nil, in: work)
                    return answer
                } catch {
                    guard error.isTransient else { throw error }
                    if !access.isCurrent(query.client) { continue }
                    access.note(error.fault, in: work)
                    throw error
                }
            }
        }
    }

    private static func environment() -> [String: String] {
        var result: [String: String] = [:]
        var place = environ
        while let entry = place.pointee {
            let text = String(cString: entry)
            if let mark = text.firstIndex(of: "=") {
                result[String(text[..<mark])] = String(text[text.index(after: mark)...])
            }
            place += 1
        }
        return result
    }
}
