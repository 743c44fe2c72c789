package import MusterValues

/// The log in which Muster stores all data: topics with partitions. Each partition is an ordered
/// sequence of records.
///
/// This is the only interface between Muster and its storage. The backends are memory, SQLite, Kafka,
/// HTTPS, and a wrapper that injects faults. One set of contract tests runs against all of them.
/// Every backend guarantees:
///
/// - The order of a partition is the same for every reader in every process, and never changes.
/// - An offset is never assigned twice in a partition. Offsets may have gaps.
/// - A completed append is as durable as the backend promises (SQLite: survives a power cut) and
///   visible to every read that starts later.
///
/// In memory and in SQLite, append times do not decrease within a partition. Kafka does not
/// guarantee this, so readers must accept a decrease.
///
/// Any task or thread may use a log. No method blocks a thread of the cooperative pool.
package protocol EventLog: AnyObject, Sendable {
    /// The URL by which the log was opened, for messages.
    var url: String { get }

    /// The library of the backend and its version, for display.
    var library: String { get }

    /// Tells the log that has answered last from an earlier or restored one at the same URL; nil if
    /// the backend cannot.
    var generation: Hash? { get }

    /// Where the log is, independent of the working folder and of its content. A log that is replaced has the
    /// same places. There are several if the URL leads there in several ways, and none if the log does not last.
    func places() async throws(LogError) -> [String]

    /// The number of partitions that a new log gets unless somebody chooses one.
    var usualPartitionCount: Int32 { get }

    /// Appends a record without waiting for it.
    ///
    /// Appends are pipelined: there may be any number in flight. Records that are submitted through
    /// one `EventLog` to one partition, one after another, are written and completed in that order.
    /// Each submission completes exactly once, on a backend's thread and never inside `submit`.
    /// The completion must not block.
    ///
    /// After a failure the record may be in the log, or may still arrive later (a produce request
    /// to Kafka can be late). Only reading the log shows this. Later records may be in the log
    /// without the failed one, unless they continue its run (`AppendOrder`).
    func submit(_ record: NewRecord, completion: @escaping AppendCompletion)

    /// Creates a reader with its own positions, for one task at a time. The reader must be closed.
    func makeReader() async throws(LogError) -> any LogReader

    /// The same for records that exist already. Such a reader may be cheaper to create, but it is
    /// expensive while it waits.
    func makeHistoryReader() async throws(LogError) -> any LogReader

    /// What has recently kept the brokers from serving this process, the most telling first.
    var faults: [BrokerFault] { get }

    /// The record at exactly this position; nil if there is none (deleted, compacted, a gap, or
    /// beyond the end).
    func readOne(_ position: Position) async throws(LogError) -> LogRecord?

    /// The records of a compacted partition whose keys begin with a text, in order. Nil if there are more
    /// than `max`, or if the backend has no index of keys: the caller then reads the partition.
    func records(of partition: TopicPartition, keyPrefix: String, max: Int)
        async throws(LogError) -> [LogRecord]?

    /// The range of offsets that can be read. The next record gets its upper bound or a larger
    /// offset. Each call asks the log. Empty if the partition has no records.
    func range(of partition: TopicPartition) async throws(LogError) -> Range<Offset>

    /// The offset of the first available record that was appended at `moment` or later; nil if
    /// there is none.
    func offset(of partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Offset?

    /// Records that nobody can read yet, because an open transaction of another client has held
    /// them back since before `moment`; nil if there are none.
    func heldBack(_ partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Range<Offset>?

    /// Whether the disk of the log has no room for further records, as far as the backend can tell.
    func isFull() async throws(LogError) -> Bool

    /// Gives existing topics these settings and at least so many partitions. It is for topics that the
    /// brokers have created for a publisher, with their own defaults.
    func takeOver(_ topics: [TopicSettings]) async throws(LogError)

    /// Deletes the records before a position, in a topic that is taken over.
    func deleteRecords(before end: Position) async throws(LogError)

    /// Creates the topics that do not exist. If the retention of an existing topic differs, it is
    /// changed.
    ///
    /// - Throws: `topicDiffers` if an existing topic has another number of partitions or another
    ///   kind of cleanup. Then no topic was created.
    func createTopics(_ topics: [TopicSettings]) async throws(LogError)

    /// The topics with their settings, and the problems found. For the start of a manager and for
    /// people.
    func inspect() async throws(LogError) -> LogReport

    /// The number of partitions of each existing topic. Needs only the permission to see them.
    func partitionCounts() async throws(LogError) -> [Topic: Int32]

    /// The number of partitions among which the clusters are distributed; nil if there is no journal.
    /// Needs only the permission to see the topic.
    func journalPartitionCount() async throws(LogError) -> Int32?

    /// The topics that exist, in the order of `Topic`.
    func describeTopics() async throws(LogError) -> [TopicSettings]

    /// The journal partitions that `member` of `group` should work on. The stream gets the complete
    /// set when it is known, and after each change.
    ///
    /// This is advice: two members may own a partition for a moment. The member belongs to the
    /// group while the stream is read. Ending the stream (by cancelling the task or dropping it) or
    /// closing the log releases the partitions at once. If a member dies, the others get its
    /// partitions after the lease of the backend. Members must have different names.
    func assignments(group: String, member: String) -> AsyncStream<Set<Int32>>

    /// Tests whether this user may be a member of a group of managers, without joining it.
    ///
    /// - Returns: the name of the group in the backend; nil if groups need no right of their own there.
    /// - Throws: `permission` if the user may not.
    func checkRight(toGroup group: String) async throws(LogError) -> String?

    /// Gets an element each time the backend has replaced its producer. The records of appends in
    /// flight may then be in the log, arrive later, or be lost. SQLite and memory have no producer,
    /// so their stream may end at once.
    var producerReplacements: AsyncStream<Void> { get }

    /// Completes the submitted appends, releases owned partitions, and ends every stream and
    /// reader. Later calls fail with `closed`.
    func close() async
}

extension EventLog {
    /// The default for backends without open transactions of other clients.
    package func heldBack(_ partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Range<Offset>?
    {
        nil
    }

    /// The default for backends without an index of keys.
    package func records(of partition: TopicPartition, keyPrefix: String, max: Int)
        async throws(LogError) -> [LogRecord]?
    {
        nil
    }

    /// The default for backends that do not know their disks.
    package func isFull() async throws(LogError) -> Bool { false }

    /// The default for backends in which only Muster creates topics.
    package func takeOver(_ topics: [TopicSettings]) async throws(LogError) {}

    /// The default for backends that have no topics to take over.
    package func deleteRecords(before end: Position) async throws(LogError) {}

    /// The default for backends without consumer groups.
    package func checkRight(toGroup group: String) async throws(LogError) -> String? { nil }

    /// The default for backends on one machine.
    package var usualPartitionCount: Int32 { 4 }

    package var generation: Hash? { nil }

    package func places() async throws(LogError) -> [String] { [] }

    package var faults: [BrokerFault] { [] }

    /// The default for backends whose readers are cheap.
    package func makeHistoryReader() async throws(LogError) -> any LogReader {
        try await makeReader()
    }

    package var producerReplacements: AsyncStream<Void> { AsyncStream { $0.finish() } }

    /// The default for backends whose topics always have correct settings.
    package func inspect() async throws(LogError) -> LogReport {
        let topics = try await describeTopics().map { settings in
            LogReport.Detail(
                settings.topic, name: settings.topic.name, partitions: settings.partitions,
                replication: nil, settings: [("cleanup", settings.cleanup.description)])
        }
        return LogReport(topics: topics, findings: LogReport.missing(of: topics))
    }

    /// The default for backends that have no cheaper request than `describeTopics`.
    package func partitionCounts() async throws(LogError) -> [Topic: Int32] {
        var counts: [Topic: Int32] = [:]
        for settings in try await describeTopics() { counts[settings.topic] = settings.partitions }
        return counts
    }

    /// The partitions of a topic; none if the topic does not exist.
    ///
    /// - Throws: `permission` if the user may not see the topic. A caller must not treat it as
    ///   missing.
    package func partitions(of topic: Topic) async throws(LogError) -> Range<Int32> {
        if let count = try await partitionCounts()[topic] { return 0..<count }
        do throws(LogError) {
            _ = try await range(of: TopicPartition(topic, 0))
        } catch {
            if case .topicMissing = error { return 0..<0 }
            throw error
        }
        return 0..<1
    }

    /// Appends a record and waits until it is in the log.
    ///
    /// - Throws: the error of `submit`. After a failure, only reading the log shows whether it has
    ///   the record.
    package func append(_ record: NewRecord) async throws(LogError) -> Appended {
        let result: Result<Appended, LogError> = await withCheckedContinuation { waiting in
            submit(record) { waiting.resume(returning: $0) }
        }
        return try result.get()
    }
}
