internal import MusterJournal
internal import MusterLog
internal import MusterModel

/// The work of a manager on one cluster. The journal's reader has the confirmed state, and the one
/// that includes the decisions in flight.
struct ClusterPipeline: Sendable {
    /// Decisions that were appended but not read back, oldest first.
    var inFlight: [InFlight] = []
    /// All considered inputs, including those without a decision, until an accepted record or a
    /// checkpoint covers them; in the order in which they were considered.
    var waiting: [Waiting] = []
    /// Inputs to be considered, oldest first. After a reset, the earlier ones come before those
    /// that arrived since.
    var queue = InputQueue<Waiting>()
    /// For each input partition, the offset after the last considered input. A reset lowers it.
    var considered = SortedMap<TopicPartition, Offset>()
    /// For each input partition, the offset before which a checkpoint covers every input. A reset
    /// lowers `considered` to this.
    var settled = SortedMap<TopicPartition, Offset>()
    /// For each input partition, the first input that was not considered because the cluster is
    /// stopped.
    var held = SortedMap<TopicPartition, Offset>()
    var evidence = Evidence()
    /// The newest record that another manager's decision used as evidence, until this manager has
    /// read it too. Until then, nothing is decided by the clock.
    var unread: Position?
    /// The signs of life since before a takeover, until the old heartbeats are read and anybody was heard.
    var past: HeardTimes?
    /// The first lease after a takeover; nil when it is over, or when somebody was heard.
    var firstLease: FirstLease?
    /// The nodes whose last heartbeat is searched among older records, after a takeover.
    var sought: [NodeIdentity] = []
    /// Signs of life that become evidence after the current decision.
    var later: [(NodeUp, Evidence.Heard)] = []
    var reset: Reset = .none
    var look: Look = .nothing
    /// Whether everything must be evaluated when the cluster has rested; see `rest`.
    var isPostponed = false
    /// The head at which no group needed an evaluation, so that reports about groups have no
    /// effect; nil if one did.
    var restingAt: Hash?
    /// The next deadline.
    var due: Timestamp?
    var snapshot: SnapshotMark?
    /// Whether another manager's decision was late. Nothing is appended until nothing is in flight,
    /// so that the other manager gets its turn.
    var isYielding = false
    var isOnAgenda = false
    /// What the manager could not decide because the record would be too large.
    var leftOut: Set<Subject> = []
    /// When to try again after a failed append, in monotonic time.
    var notBefore: Duration = .zero
    var failures: Int = 0

    /// A decision that was appended but not read back.
    struct InFlight: Sendable {
        let token: UInt64
        let hash: Hash
        /// The head that it extends.
        let previous: Hash
        /// Its acknowledged offset; nil before the acknowledgement.
        var offset: Offset?
    }

    /// An input and the decisions that it depends on.
    struct Waiting: Sendable {
        let position: Position
        let appended: Timestamp
        let input: Input
        /// The input as a structured CloudEvent.
        let event: [UInt8]
        /// The decision in flight that it led to; nil if it led to none.
        var own: UInt64?
        /// The newest decision in flight when it was considered; nil if there was none.
        var basis: UInt64?
    }

    /// The nodes get this time to be heard by a new manager. Otherwise it would call them down if
    /// the machines of a cluster start together and the manager is the first.
    struct FirstLease: Sendable {
        /// The newest evidence at its beginning.
        let heard: Position?
        /// In monotonic time.
        let end: Duration
    }

    /// The stages of a reset: the journal is read to the end known after `ahead` was discarded;
    /// then the waiting inputs are considered again.
    enum Reset: Sendable {
        case none
        /// With the token of the request. Answers to earlier requests are ignored.
        case asking(UInt64)
        case reading(to: Offset)
    }

    /// What must be evaluated.
    enum Look: Sendable {
        case nothing
        /// Only what these groups affect, sorted by name.
        case groups([GroupID])
        case everything
    }

    /// The newest snapshot that was written.
    struct SnapshotMark: Sendable {
        var sequence: SequenceNumber
        /// The journal offset of the snapshot.
        var journal: Offset
        /// Whether the log has acknowledged it.
        var isInLog: Bool
    }

    /// Notes a report about groups, which are sorted by name.
    mutating func look(at report: GroupsReport) {
        var known: [GroupID] = []
        switch look {
        case .nothing: break
        case .groups(let groups): known = groups
        case .everything: return
        }
        // The list has no other reference now, so it is changed in place.
        look = .nothing
        var place = 0
        for entry in report.groups {
            while place < known.count, known[place] < entry.group { place += 1 }
            if place == known.count || known[place] != entry.group {
                known.insert(entry.group, at: place)
            }
        }
        look = .groups(known)
    }

    /// Notes the first input of each partition that is left to another manager.
    mutating func hold(_ position: Position) {
        held.update(position.partition, default: position.offset) {
            $0 = min($0, position.offset)
        }
    }

    /// Inputs before a checkpoint stay considered, but need no record.
    mutating func settle(below positions: SortedMap<TopicPartition, Offset>) {
        waiting.removeAll { entry in
            let (partition, offset) = (entry.position.partition, entry.position.offset)
            guard let position = positions[partition], offset < position else { return false }
            settled.update(partition, default: offset.next) { $0 = max($0, offset.next) }
            return true
        }
    }

    var isResetting: Bool {
        if case .none = reset { return false }
        return true
    }
}
