internal import MusterModel

/// Decides which events follow from an input. The membership rules are its methods: functions of
/// the state, the evidence and the current time. They change nothing.
///
/// It is a class, because it keeps what several rules need, and the time that they wait for.
final class Decider {
    let cluster: ClusterState
    /// An event that `cluster` contains already, but the journal does not; usually nil. It precedes
    /// the events of the decision.
    let unrecorded: Event?
    let evidence: EvidenceReader
    /// Whether the cluster has a policy.
    let isManaged: Bool
    /// The policy, or the default one.
    let limits: Policy
    /// The time of the decision, in the log's time.
    let now: Timestamp
    /// The correlation of the request, for the change that it starts; empty for other inputs.
    private(set) var correlation = ""
    /// Whether the request that is being decided was not sent, so that no agent can be asked about it.
    private(set) var isDryRun = false
    /// The earliest time that the rules have waited for so far; nil if there is none.
    private(set) var due: Timestamp?
    /// Where replicas are and may be.
    private(set) lazy var placement = cluster.placement(at: now)
    /// The seats with a command to copy the data of a group.
    private(set) lazy var copies = seats.all.filter {
        if case .syncGroup? = $0.step.outstanding?.command.action { true } else { false }
    }
    /// Which moves may copy.
    private(set) lazy var turns = nextTurns()

    init(
        cluster: consuming ClusterState, evidence: EvidenceReader, now: Timestamp,
        unrecorded: Event? = nil
    ) {
        if let policy = cluster.policy {
            (isManaged, limits) = (true, policy)
        } else {
            (isManaged, limits) = (false, Policy())
        }
        self.cluster = cluster
        self.unrecorded = unrecorded
        self.evidence = evidence
        self.now = now
    }

    var nodes: SortedMap<NodeID, NodeState> { cluster.nodes }
    var groups: SortedMap<GroupID, GroupState> { cluster.groups }
    var changes: SortedMap<NodeID, Change> { cluster.changes }
    var seats: Seats { cluster.seats }
    var tombstones: SortedMap<StoreID, Tombstone> { cluster.tombstones }
    var policy: Policy? { isManaged ? limits : nil }

    /// Whether a moment has come. If it has not, the manager evaluates the cluster again then, so a
    /// rule that asks the clock in this way needs no timer.
    func hasCome(_ moment: Timestamp) -> Bool {
        wake(at: moment)
        return now >= moment
    }

    /// The same for the time after a moment.
    func isOver(_ moment: Timestamp) -> Bool { hasCome(moment + .milliseconds(1)) }

    /// Has the cluster evaluated at that moment, unless it has come.
    func wake(at moment: Timestamp) {
        if moment > now { due = min(due ?? moment, moment) }
    }

    /// Decides a request. The same decider may judge other matters before and after it.
    ///
    /// - Parameter correlation: nil: that of the input.
    func asking<Result>(
        as correlation: String? = nil, isDry: Bool = false, _ body: () throws(Obstacle) -> Result
    ) throws(Obstacle) -> Result {
        let before = (self.correlation, isDryRun)
        (self.correlation, isDryRun) = (correlation ?? self.correlation, isDry)
        defer { (self.correlation, isDryRun) = before }
        return try body()
    }

    func decide(_ input: Input) -> [Event] {
        if case .record(let position, _) = input.source,
            let passed = cluster.next[position.partition], position.offset < passed
        {
            return []
        }
        switch input.content {
        case .fact(let fact): return recording(decideFact(fact, said: input.said ?? now))
        case .request(let request):
            correlation = input.correlation
            return recording(decideRequest(request, said: input.said))
        case .wake(let subject): return decideWake(subject)
        }
    }

    func decideWake(_ subject: Subject) -> [Event] {
        let events = drive(subject)
        // A state with an unrecorded event lists only this subject.
        if subject == .liveness, let unrecorded { return [unrecorded] + events }
        return recording(events)
    }

    private func recording(_ events: [Event]) -> [Event] {
        guard let unrecorded, !events.isEmpty else { return events }
        return [unrecorded] + events
    }
}
