internal import MusterAllocator
internal import MusterChanges
internal import MusterIntents
internal import MusterLiveness
internal import MusterModel
internal import MusterPermits
internal import MusterPlanner
internal import MusterReports
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Decides which events follow from an input. It has no rules of its own: it only says which component is asked,
/// and in which order.
///
/// | component | its question | module |
/// |---|---|---|
/// | reports | which report counts, and what follows from it? | `MusterReports` |
/// | liveness | who is up, suspect or down, and is Muster blind? | `MusterLiveness` |
/// | admission | may this node or this request begin something? | `MusterAdmission` |
/// | changes | which change does a node need, and what becomes of it? | `MusterChanges` |
/// | allocator | which nodes should have which replicas? | `MusterAllocator` |
/// | permits | who may stop which node? | `MusterPermits` |
/// | planner | what is the next step from the observed group to the wanted one? | `MusterPlanner` |
/// | safety | does this step or stop keep every majority and every last copy? | `MusterSafety` |
///
/// An input is a fact, a request or a wake-up. A fact is only recorded. What follows from it is decided by
/// wake-ups: after each decision the manager goes through `ClusterState.subjects`, and the first subject with
/// something to do gives the next decision.
///
/// For example, the fact that n4 has started gives `nodeStarted`. The wake-up for the change of n4 then begins its
/// join, and each later wake-up for the seats of g1 takes one step.
struct Decider: AllocatingComponent {
    let allocator: Allocator
    /// An event that the state contains already, but the journal does not; usually nil. It precedes
    /// the events of the decision.
    private let unrecorded: Event?

    init(_ situation: Situation, unrecorded: Event? = nil) {
        allocator = Allocator(situation)
        self.unrecorded = unrecorded
    }

    func decide(_ input: Input) -> [Event] {
        // An input that was decided before has no effect, however often it is read.
        if case .record(let position, _) = input.source,
            let passed = cluster.next[position.partition], position.offset < passed
        {
            return []
        }
        switch input.content {
        case .fact(let fact):
            return prependingUnrecordedEvent(events(for: fact, said: input.said ?? now))
        case .request(let request):
            let answer = situation.decidingRequest(correlation: input.correlation) {
                RequestDesk(allocator).answer(request, said: input.said)
            }
            return prependingUnrecordedEvent(answer)
        case .wake(let subject): return decideWake(subject)
        }
    }

    /// The events of the first matter of the subject that has any.
    func decideWake(_ subject: Subject) -> [Event] {
        var events: [Event] = []
        judge(subject) { _, verdict in
            events = VerdictRecorder(situation).events(for: verdict)
            return events.isEmpty
        }
        // A state with an unrecorded event has only this subject, so the event is recorded even alone.
        if subject == .liveness, let unrecorded { return [unrecorded] + events }
        return prependingUnrecordedEvent(events)
    }

    private func prependingUnrecordedEvent(_ events: [Event]) -> [Event] {
        guard let unrecorded, !events.isEmpty else { return events }
        return [unrecorded] + events
    }

    // MARK: Facts

    /// - Parameter said: when the fact was appended. It may be decided much later.
    private func events(for fact: Fact, said: Timestamp) -> [Event] {
        let (ofNodes, ofGroups) = (NodeReports(situation), GroupReports(situation))
        let outcomes = CommandOutcomes(situation)
        switch fact {
        case .nodeUp(let up): return ofNodes.events(for: up, said: said)
        case .nodeGroups(let identity, let version, let listed):
            return ofNodes.events(for: listed, of: identity, version: version)
        case .nodeStopping(let identity): return ofNodes.events(forStopOf: identity)
        case .nodeLeaving(let identity, let reason):
            return ofNodes.events(forLeaveOf: identity, reason: reason)
        case .nodeReportedDown(let opinion):
            return NodeLiveness(situation).events(forReportedDown: opinion)
        case .nodeReportedUp(let opinion):
            return NodeLiveness(situation).events(forReportedUp: opinion)
        case .groupObserved(let report):
            var events = ofGroups.events(for: report, said: said)
            events.insert(contentsOf: ofNodes.newProblems(in: report, said: said), at: 0)
            events += ofNodes.newSizes(in: report)
            events += ofNodes.newInventory(in: report)
            return events
        case .groupDeleted(let identity, let group, let stated):
            return ofGroups.events(forDeletionOf: group, stated, by: identity, said: said)
        case .syncStarted(let identity, let group, let source):
            return ofNodes.events(
                forCopyOf: group, to: identity, .syncing(source: source, since: now))
        case .synced(let identity, let group, let index):
            return ofNodes.events(forCopyOf: group, to: identity, .synced(index))
        case .syncFailed(let identity, let group, let reason, _):
            let attempts = ofNodes.copyAttempts(of: group, to: identity.node)
            return ofNodes.events(
                forCopyOf: group, to: identity, .failed(reason, attempts: attempts))
        case .commandSucceeded(let report): return outcomes.events(for: report, .succeeded)
        case .commandFailed(let report, let failure):
            return outcomes.events(for: report, .failed(failure))
        case .commandOutcomeUnknown(let report): return outcomes.events(for: report, .unknown)
        }
    }

    // MARK: Wake-ups

    /// Gives the verdicts on all matters of a subject, in their order.
    func judge(_ subject: Subject, _ listen: VerdictListener) {
        switch subject {
        case .liveness: _ = listen(.liveness, Supervision(situation).verdict)
        case .blindness(let why): _ = listen(.liveness, BlindnessGuard(situation).verdict(on: why))
        case .removal(let node):
            _ = listen(.removal(node), unlessTooEarly(Removals(allocator).verdict(onSilent: node)))
        case .change(let node): judgeNode(node) { listen($0, unlessTooEarly($1)) }
        case .seats(let group): judgeGroup(group, listen)
        case .placement: MoveScheduler(allocator).judge(listen)
        case .request(let id):
            let verdict = cluster.waiting(id).map(RequestDesk(allocator).verdict(on:))
            _ = listen(.request(id), verdict ?? .settled)
        // An audit repeats the wake-ups of earlier releases.
        case .old(let old): judgeGroup(old.group, onlySeatsOf: old.node.map { .change($0) }, listen)
        }
    }

    /// Judges the last copies of a node, its address, its permits, its proposals, its change, and at last what
    /// is wanted of its servers and its disk.
    private func judgeNode(_ node: NodeID, _ listen: VerdictListener) {
        if let events = correction(of: node) {
            _ = listen(.change(node), .act(events))
            return
        }
        let permitted = nodes.look(node) { $0.hasPermit } == true ? nodes[node] : nil
        guard listen(.hold(node), permitted.map { PermitWatch(situation, $0).verdict } ?? .settled),
            situation.isManaged,
            listen(.proposals(node), OpenProposals(allocator).verdict(onProposalsFor: node))
        else { return }
        let change = changes[node]
        // Rule 6.10: a leave supersedes a join, a promotion or a demotion.
        if nodes.look(node, { $0.leaving && $0.liveness == .up }) == true, let change,
            change.kind.givesWayToRemoval,
            !listen(
                .removal(node),
                Removals(allocator).automatic(of: node, because: .leave, after: change))
        {
            return
        }
        let verdict =
            change.map { NodeChange(allocator, $0).verdict }
            ?? ChangeTriggers(allocator).verdict(on: node)
        guard listen(.change(node), verdict), let seat = seats[node, nil], cluster.isWorkedOn(seat)
        else { return }
        _ = listen(
            Matter(seat), Planner(situation).verdict(on: seat, SeatTerms(of: seat, in: cluster)))
    }

    /// The events that strike out last copies which were found elsewhere, or correct the address of the node.
    private func correction(of node: NodeID) -> Events? {
        if nodes.look(node, { $0.missesLastCopies }) == true,
            let found = LastCopyGuard(situation, of: node)?.copiesFoundElsewhere
        {
            return Events(found)
        }
        guard nodes.look(node, { $0.needsAddressRepair }) == true, let known = nodes[node] else {
            return nil
        }
        return Events(AddressRepair(situation, known).events)
    }

    /// Judges a group: its dispute, its move, and then its seats.
    ///
    /// - Parameter owner: the change whose seats count; nil for all.
    private func judgeGroup(
        _ group: GroupID, onlySeatsOf owner: Seat.Owner? = nil, _ listen: VerdictListener
    ) {
        let move = groups.look(group) { $0.move } ?? nil
        guard listen(.dispute(group), GroupReports(situation).verdict(onDisputeIn: group)),
            listen(
                .move(group), move.map { ReplicaMove(allocator, $0, in: group).verdict } ?? .settled
            )
        else { return }
        let working = seats.of(group).filter { seat in
            cluster.isWorkedOn(seat) && (owner == nil || seat.owner == owner)
                && (seat.owner != .move(group) || allocator.hasTurn(group))
        }
        Planner(situation).judge(working.map { ($0, SeatTerms(of: $0, in: cluster)) }, listen)
    }

    /// The verdict, or a wait if it begins a change that would end at once or has failed too often.
    private func unlessTooEarly(_ verdict: Verdict) -> Verdict {
        guard case .act(let events) = verdict else { return verdict }
        for case .change(.started(let change, _)) in events.all {
            let wanted = events.all.flatMap { event -> [Seat] in
                if case .seats(let asked) = event { asked.seats } else { [] }
            }
            if let wait = NodeChange(allocator, change).waitBeforeBeginning(with: wanted) {
                return .wait(wait)
            }
        }
        return verdict
    }
}
