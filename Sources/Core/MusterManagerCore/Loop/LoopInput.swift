package import MusterLog
package import MusterValues

/// Something that has happened outside `DecisionLoop`, and that its driver passes in.
package enum LoopInput: Sendable {
    /// Records of one partition were read, in order.
    case records(RecordBatch)
    /// The same for facts or requests, with their `DecodedInputs`.
    indirect case inputs(RecordBatch, decoded: any Sendable)
    /// A record that the loop asked to append was acknowledged.
    case appended(token: UInt64, Appended)
    /// The append failed. The record may still be written, now or later.
    indirect case appendFailed(token: UInt64, LogError)
    /// The end of a journal partition, read after the loop had asked for it.
    case journalEnd(ask: UInt64, Offset)
    /// All partitions that this manager is to work on.
    case assigned(Set<Int32>)
    /// The answer to `load`: a `LoadedJournal`.
    indirect case loaded(any Sendable)
    /// The answer to `begin`: where the inputs of a partition are.
    indirect case began(TakeoverOffsets)
    /// Retention deleted inputs before they were read, or the partition ends before the position.
    case outOfRange(Position, kept: Range<Offset>)
    /// Where the partitions of the heartbeats end now; nil if some heartbeats cannot be read.
    case heartbeatEnds(SortedMap<TopicPartition, Offset>?)
    /// Where all input partitions end, including the records that an open transaction hides.
    ///
    /// - Parameter asked: the journal partition of the `askInputEnds` that is answered; nil if the
    ///   driver sends the ends unasked.
    case inputEnds(SortedMap<TopicPartition, Offset>, asked: Int32?)
    /// Where the partitions of `members` end. The driver has asked the log after it sent the previous report.
    case memberEnds(SortedMap<TopicPartition, Offset>)
    /// The log's producer was replaced, so the appends in flight may or may not be written.
    case producerReplaced
    /// Finish what is in flight, write a checkpoint and end.
    case stop
}

/// Where a manager starts to read the inputs of a partition.
package struct TakeoverOffsets: Sendable {
    /// The token of the `LoopEffect.begin` that is answered.
    package var ask: UInt64
    package var partition: Int32
    /// The offsets that the log retains in each partition of facts, requests and heartbeats.
    package var kept: [(partition: TopicPartition, range: Range<Offset>)]
    /// Where to start reading heartbeats, by input partition.
    package var heartbeats: SortedMap<TopicPartition, Offset>
    /// The time from which all heartbeats are read; nil if there are none.
    package var heardFrom: Timestamp?
    /// The end of the journal partition.
    package var journalEnd: Offset
    /// Those of the inputs to be read that are in quarantine already.
    var quarantined = KnownQuarantine()

    package init(
        ask: UInt64, partition: Int32,
        kept: [(partition: TopicPartition, range: Range<Offset>)],
        heartbeats: SortedMap<TopicPartition, Offset>, heardFrom: Timestamp? = nil,
        journalEnd: Offset
    ) {
        self.ask = ask
        self.partition = partition
        self.kept = kept
        self.heartbeats = heartbeats
        self.heardFrom = heardFrom
        self.journalEnd = journalEnd
    }
}

/// What the caller of the loop has to do, in order.
package enum LoopEffect: Sendable {
    /// Append a record once, and report the result.
    case append(token: UInt64, NewRecord)
    /// Ask the log (not a cache) for the end of a journal partition.
    case askJournalEnd(ask: UInt64, partition: Int32)
    /// Ask the log where all input partitions end, for a partition of the journal.
    case askInputEnds(partition: Int32)
    /// Fold these partitions of the journal, which the loop has dropped.
    case load(Set<Int32>)
    /// Find the inputs of a partition.
    case begin(Takeover)
    /// Read a partition from this offset, even if it is already being read.
    case read(TopicPartition, from: Offset)
    case stopReading(TopicPartition)
    /// Read the record again. If its hash differs, the log has lost its end, and the state must be
    /// rebuilt.
    case check(Position, Hash)
    case writeLogLine(ManagerLogLine)
    /// Discard everything and start again from the log.
    case restart(reason: String)
    /// The manager cannot continue without a person.
    case halt(reason: String)
    /// Everything is written, and the loop has ended.
    case ended
}

/// A line for the manager's own log.
package struct ManagerLogLine: Hashable, Sendable {
    /// How important a line is.
    package enum Level: Hashable, Sendable { case info, notice, warning, error }

    package var level: Level
    package var text: String
    package var cluster: ClusterID?
}
