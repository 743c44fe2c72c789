internal import MusterModel

/// Decides which events follow from an input. The membership rules are its methods: functions of
/// the state, the evidence and the current time. They change nothing.
///
/// It is a class, because the rules pass it on, and a copy of the state takes time.
final class Decider {
    let cluster: ClusterState
    /// An event that `cluster` contains already, but the journal does not; usually nil. It precedes
    /// the events of the decision.
    let unrecorded: Event?
    let evidence: EvidenceReader
    /// The time of the decision, in the log's time.
    let now: Timestamp
    /// The correlation of the request, for the change that it starts; empty for other inputs.
    private(set) var correlation = ""
    /// Where replicas are and may be.
    private(set) lazy var placement = cluster.placement(at: now)
    /// The groups whose moves may begin.
    private(set) lazy var turns = nextTurns()

    init(
        cluster: consuming ClusterState, evidence: EvidenceReader, now: Timestamp,
        unrecorded: Event? = nil
    ) {
        self.cluster = cluster
        self.unrecorded = unrecorded
        self.evidence = evidence
        self.now = now
    }

    var nodes: SortedMap<NodeID, NodeState> { cluster.nodes }
    var groups: SortedMap<GroupID, GroupState> { cluster.groups }
    var sagas: SortedMap<NodeID, Saga> { cluster.sagas }
    var seats: Seats { cluster.seats }
    var tombstones: SortedMap<StoreID, Tombstone> { cluster.tombstones }
    var policy: Policy? { cluster.policy }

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
        switch subject {
        case .blindness(let blindness): recording(decideBlindness(blindness))
        case .liveness: unrecorded.map { [$0] + decideLiveness() } ?? decideLiveness()
        case .removal(let node): recording(decidePendingRemoval(of: node))
        case .saga(let node): recording(decideChange(of: node))
        case .placement: recording(decidePlacement())
        case .seats(let group): recording(decideSeats(of: group))
        case .old(let old): recording(decideWake(old: old))
        }
    }

    private func recording(_ events: [Event]) -> [Event] {
        guard let unrecorded, !events.isEmpty else { return events }
        return [unrecorded] + events
    }
}
