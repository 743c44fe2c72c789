package import MusterValues

/// A log that forwards calls to another log, except for those that the conforming type implements.
/// `heldBack`, `inspect` and `partitionCounts` are not forwarded: they use the defaults of
/// `EventLog`.
package protocol WrappedLog: EventLog {
    /// The other log.
    var base: any EventLog { get }
}

extension WrappedLog {
    package var url: String { base.url }

    package var library: String { base.library }
    package var faults: [BrokerFault] { base.faults }

    package var producerReplacements: AsyncStream<Void> { base.producerReplacements }

    package func submit(_ record: NewRecord, completion: @escaping AppendCompletion) {
        base.submit(record, completion: completion)
    }

    package func makeReader() async throws(LogError) -> any LogReader {
        try await base.makeReader()
    }

    package func readOne(_ position: Position) async throws(LogError) -> LogRecord? {
        try await base.readOne(position)
    }

    package func range(of partition: TopicPartition) async throws(LogError) -> Range<Offset> {
        try await base.range(of: partition)
    }

    package func offset(of partition: TopicPartition, since moment: Timestamp)
        async throws(LogError) -> Offset?
    {
        try await base.offset(of: partition, since: moment)
    }

    package func createTopics(_ topics: [TopicSettings]) async throws(LogError) {
        try await base.createTopics(topics)
    }

    package func describeTopics() async throws(LogError) -> [TopicSettings] {
        try await base.describeTopics()
    }

    package func assignments(group: String, member: String) -> AsyncStream<Set<Int32>> {
        base.assignments(group: group, member: member)
    }

    package func close() async { await base.close() }
}
