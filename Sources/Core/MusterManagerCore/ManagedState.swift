package import MusterChain
package import MusterFormat
package import MusterValues

/// What a manager needs to know about the state of a cluster, beyond the fold.
package protocol ManagedState: ClusterFold where Decision: ManagedDecision {
    /// How long a heartbeat counts.
    var lease: Duration { get }
    /// Whether the silence of a node means anything.
    var expectsHeartbeats: Bool { get }
    /// The shortest lease for which the manager has to prove that the log works; nil if nothing needs a `LogProof`.
    var leaseToProve: Duration? { get }
    /// Since when the oldest delay runs that a gap in the `LogProof` starts again; nil if none runs.
    var startOfOldestDelay: Timestamp? { get }
    /// Nil without a policy.
    var limits: TimeLimits? { get }
    /// Whether the journal says that the manager is blind.
    var isBlind: Bool { get }
    /// How long before a report the records begin that are needed to understand it.
    var reportLookBack: Duration { get }

    /// A snapshot is worth its time only after so many decisions.
    var snapshotDistanceMin: Int { get }
    /// Whether a few decisions can be larger than the whole state.
    var hasLargeDecisions: Bool { get }

    /// Whether readers rely on the order of its commands and views, because they have versions.
    var publishesInOrder: Bool { get }
    /// The nodes that have a view in the topic `members`, in order.
    var nodeNames: [NodeID] { get }
    /// The last forgotten nodes, whose views were removed.
    var forgotten: [NodeID] { get }
    /// The commands that a new manager has to publish again.
    var commandsToPublishAgain: [Outgoing] { get }

    /// Whether the state has a node of that name.
    func knows(_ node: NodeID) -> Bool

    /// For a decision that `needsAllInputs`: the end of the delay, or the time of the heartbeat, that it rests on.
    func inputDeadline(of decision: Decision) -> Timestamp?

    /// The nodes whose views an accepted decision has changed or removed. This state is that of the decision,
    /// or a later one.
    func viewsChanged(by decision: Decision) -> [(node: NodeID, isForgotten: Bool)]

    /// Gives the decisions from `first` on the hash of their record, which was unknown when they were applied.
    mutating func seal(from first: SequenceNumber, hash: Hash)
}

extension ManagedState {
    package var leaseToProve: Duration? { nil }
    package var startOfOldestDelay: Timestamp? { nil }
    package var publishesInOrder: Bool { false }
}

/// What a manager needs to know about a decision.
package protocol ManagedDecision: ChainedDecision {
    /// A decision without events.
    init(about cause: ManagerCause, at: Timestamp, by manager: ManagerIdentity)

    /// Empty if there is none.
    var correlation: String { get }
    /// What a decision without an input is about, as words of a sentence; nil for other decisions.
    var subjectWords: String? { get }
    /// The newest heartbeat that its manager had read; nil if it rests on none.
    var newestEvidence: Position? { get }
    /// Whether an unread input could make it wrong, as a `cancel` does with a removal. See `InputBarrier`.
    var needsAllInputs: Bool { get }
    /// The nodes that it adds and removes. A removal has its reason.
    var memberChanges: [(node: NodeID, removal: String?)] { get }

    /// Records up to where the inputs of the cluster are considered.
    mutating func cover(upTo considered: [Position])

    /// - Parameter envelope: its place in the chain.
    func encoded(at envelope: JournalEnvelope) -> EncodedDecision

    /// Puts entries together. See `EncodedDecision.entry`.
    static func record(_ envelope: JournalEnvelope, by manager: ManagerIdentity, entries: [UInt8])
        -> [UInt8]

    /// - Parameter head: its number, and the hash of its record.
    func commands(of cluster: ClusterID, at head: Head) -> [Outgoing]
}

/// The bytes of a decision.
package enum EncodedDecision: Sendable {
    /// A whole record.
    case record([UInt8])
    /// A part of a record, which later decisions can share. Entries are separated by commas.
    case entry([UInt8])
}

/// A command with its record.
package typealias Outgoing = (id: CommandID, record: OutgoingRecord)

/// The times of a cluster's policy that concern the manager itself.
package struct TimeLimits: Sendable {
    package var removalDelay: Duration
    /// The shortest time within which a record has to be read.
    package var shortest: Duration

    package init(removalDelay: Duration, shortest: Duration) {
        self.removalDelay = removalDelay
        self.shortest = shortest
    }
}
