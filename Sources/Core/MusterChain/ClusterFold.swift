package import MusterFormat
package import MusterValues

/// The state of one cluster, as the fold of its decisions. The journal's reader needs nothing else to know
/// about a kind of cluster.
package protocol ClusterFold: SnapshotState {
    associatedtype Decision: ChainedDecision

    /// The state before the first decision.
    ///
    /// - Parameter genesis: the hash of the journal partition's header, which the first record extends.
    init(id: ClusterID, genesis: Hash)

    /// Reads the decisions of a record, in order. There is at least one.
    static func decisions(
        in value: UnsafeRawBufferPointer, _ envelope: JournalEnvelope, _ json: JSONReader,
        _ decoding: Decoding
    ) throws(DecisionError) -> [Decision]

    /// Applies an accepted decision, and moves the head past it.
    ///
    /// - Parameter hash: the hash of its record.
    mutating func evolve(_ decision: Decision, hash: Hash)

    /// The time of the newest decision.
    var at: Timestamp { get }
    /// For each input partition, the offset up to which inputs were considered.
    var next: SortedMap<TopicPartition, Offset> { get }
    /// False before its first content, and after it was forgotten.
    var isKept: Bool { get }
    /// Whether its invariants hold. A snapshot is used only then.
    var isConsistent: Bool { get }
    /// Whether a change of a copy costs less than applying each decision to two states.
    var isCheapToCopy: Bool { get }

    /// Saves memory that the state ahead has already spent on the same values. No value changes.
    mutating func shareMemory(changedBy decision: Decision, with ahead: Self)
    /// The nodes that a decision takes out of something, without an event that names them.
    func nodesLeaving(in decision: Decision) -> [NodeID]

    /// Prepares a state that was loaded for the questions of people. See `Decoding`.
    mutating func prepareForPeople()
}

extension ClusterFold {
    package func nodesLeaving(in decision: Decision) -> [NodeID] { [] }
    package mutating func shareMemory(changedBy decision: Decision, with ahead: Self) {}
    package mutating func prepareForPeople() {}
}

/// What the journal needs to know about a decision.
package protocol ChainedDecision: Sendable {
    /// The log's time of the decision.
    var at: Timestamp { get }
    /// Nil unless it is about the manager or the log itself.
    var managerCause: ManagerCause? { get }
}

/// How much of a record a reader needs.
package struct Decoding: Sendable {
    /// Whether to keep the bytes of the input that caused a decision. The fold does not need them.
    package var withEvents = false
    /// Whether people will ask about the states. A manager leaves out what only their questions need.
    package var isForPeople = true

    package init() {}
}
