package import MusterFormat
package import MusterValues

/// What every client may know about a log.
package struct LogFacts: Hashable, Sendable {
    /// See `EventLog.generation`.
    package private(set) var generation: Hash
    /// See `EventLog.journalPartitionCount`.
    package private(set) var journalPartitions: Int32
    /// For each topic, the partition after its last one.
    private var ends: [TopicPartition]

    package init(generation: Hash, journalPartitions: Int32, counts: [Topic: Int32]) {
        self.generation = generation
        self.journalPartitions = journalPartitions
        ends = counts.map { TopicPartition($0.key, $0.value) }.sorted()
    }

    var counts: [Topic: Int32] { ends.reduce(into: [:]) { $0[$1.topic] = max(1, $1.partition) } }

    /// Whether the partition exists.
    package func has(_ place: TopicPartition) -> Bool {
        place.partition >= 0 && ends.contains { $0.topic == place.topic && place < $0 }
    }
}

extension LogFacts: WireObject {
    package static var zero: Self { Self(generation: .zero, journalPartitions: 1, counts: [:]) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("generation", &generation, "Changes when the log is replaced or restored.")
        try field("journalPartitions", &journalPartitions, "The partitions that have clusters.")
        try field("ends", &ends, "The number of partitions of each topic.")
    }
}
