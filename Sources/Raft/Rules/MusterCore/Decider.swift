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

/// Decides which events follow from an input. It has no rules of its own: it only says which
/// component is asked, and in which order.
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
/// The module's invariants: deciding changes no state, the same arguments always give the same
/// events, and a log record that was already decided gives no events. `ClusterInvariants` checks
/// what must be true of the state after each decision.
///
/// An input is a fact, a request or a wake-up. A fact is only recorded. Its consequences are
/// decided by wake-ups: after each decision the manager goes through `subjectsToEvaluate`, and the
/// first subject with something to do gives the next decision.
///
/// For example, the fact that n4 has started gives `nodeStarted`. The wake-up for the change of n4
/// then begins its join, and each later wake-up for the seats of g1 takes one step.
struct Decider: ComponentWithAllocator {
    let allocator: Allocator
    /// The event that migrates the state of an old release; usually nil. It is already applied in
    /// memory, and is written to the journal with the next decision.
    private let migrationEvent: Event?

    init(_ situation: Situation, migrationEvent: Event? = nil) {
        allocator = Allocator(situation)
        self.migrationEvent = migrationEvent
    }

    func decide(_ input: Input) -> [Event] {
        // This state only describes a list, which has its own rules.
        if cluster.hasMemberList { return [] }
        // An input that was decided before has no effect, however often it is read.
        if case .record(let position, _) = input.source,
            let firstUndecidedOffset = cluster.next[position.partition],
            position.offset < firstUndecidedOffset
        {
            return []
        }
        switch input.content {
        case .fact(let fact):
            return prependingMigrationEvent(events(for: fact, appendedAt: input.said ?? now))
        case .request(let request):
            let answer = situation.withRequestContext(correlation: input.correlation) {
                RequestDispatcher(allocator).eventsAnswering(request, appendedAt: input.said)
            }
            return prependingMigrationEvent(answer)
        case .wake(let subject): return decideWakeUp(subject)
        }
    }

    /// Evaluates the subject's work items in order, and returns the events of the first item that
    /// has any.
    func decideWakeUp(_ subject: Subject) -> [Event] {
        if case .seats(let group) = subject, hasOnlyQueuedMove(group) { return [] }
        var events: [Event] = []
        evaluate(subject) { _, verdict in
            events = VerdictRecorder(situation).events(for: verdict)
            return events.isEmpty
        }
        // Record the migration on a `.liveness` wake-up even if there are no other events. The
        // manager evaluates no other subject until the migration is recorded.
        if subject == .liveness, let migrationEvent { return [migrationEvent] + events }
        return prependingMigrationEvent(events)
    }

    /// Whether all work of the group waits for a copy slot. Such a wait is neither recorded nor timed,
    /// so only `muster status` needs its details.
    private func hasOnlyQueuedMove(_ group: GroupID) -> Bool {
        guard let state = groups[group], state.disputed == nil, let move = state.move else {
            return false
        }
        return ReplicaMove(allocator, move, in: group).waitsOnlyForCopySlot
            && seats.of(group).allSatisfy { $0.owner == .move(group) }
    }

    private func prependingMigrationEvent(_ events: [Event]) -> [Event] {
        guard let migrationEvent, !events.isEmpty else { return events }
        return [migrationEvent] + events
    }

    // MARK: Facts

    /// The events that record a fact.
    ///
    /// - Parameter appendedAt: when the fact was appended to the log, which may be long before now.
    private func events(for fact: Fact, appendedAt: Timestamp) -> [Event] {
        let (nodeReports, groupReports) = (NodeReports(situation), GroupReports(situation))
        let outcomes = CommandOutcomes(situation)
        switch fact {
        case .nodeUp(let up): return nodeReports.events(for: up, appendedAt: appendedAt)
        case .nodeGroups(let identity, let version, let listed):
            return nodeReports.events(for: listed, of: identity, version: version)
        case .nodeStopping(let identity): return nodeReports.events(forStopOf: identity)
        case .nodeLeaving(let identity, let reason):
            return nodeReports.events(forLeaveOf: identity, reason: reason)
        case .nodeReportedDown(let opinion):
            return NodeLiveness(situation).events(forReportedDown: opinion)
        case .nodeReportedUp(let opinion):
            return NodeLiveness(situation).events(forReportedUp: opinion)
        case .groupObserved(let report):
            var events = groupReports.events(for: report, appendedAt: appendedAt)
            events.insert(
                contentsOf: nodeReports.eventsForChangedProblems(
                    in: report, appendedAt: appendedAt), at: 0)
            events += nodeReports.eventsForChangedSizes(in: report, after: events)
            events += nodeReports.eventsForChangedInventory(in: report)
            events += nodeReports.eventsForChangedSettings(in: report)
            events += LostPermits(situation).events(for: report)
            return events
        case .groupDeleted(let identity, let group, let reported):
            return groupReports.events(
                forDeletionOf: group, reported, by: identity, appendedAt: appendedAt)
        case .syncStarted(let identity, let group, let source):
            return nodeReports.events(
                forCopyOf: group, to: identity, .syncing(source: source, since: now))
        case .synced(let identity, let group, let index, _):
            return nodeReports.events(forCopyOf: group, to: identity, .synced(index))
        case .syncFailed(let identity, let group, let reason, _, _):
            let attempts = nodeReports.copyAttempts(of: group, to: identity.node)
            return nodeReports.events(
                forCopyOf: group, to: identity, .failed(reason, attempts: attempts))
        case .commandSucceeded(let report): return outcomes.events(for: report, .succeeded)
        case .commandFailed(let report, let failure):
            return outcomes.events(for: report, .failed(failure))
        case .commandOutcomeUnknown(let report): return outcomes.events(for: report, .unknown)
        // A Raft cluster demands the full identity. The manager has quarantined this fact.
        case .lifecycle: return []
        }
    }

    // MARK: Wake-ups

    /// Passes the verdict on each work item of the subject to `listener`, in order.
    func evaluate(_ subject: Subject, _ listener: VerdictListener) {
        switch subject {
        case .liveness: _ = listener(.liveness, PeriodicChecks(situation).verdict)
        case .blindness(let why):
            _ = listener(.liveness, BlindnessGuard(situation).verdict(on: why))
        case .removal(let node):
            _ = listener(
                .removal(node), delayingPrematureChange(Removals(allocator).verdict(onSilent: node))
            )
        case .change(let node): evaluateNode(node) { listener($0, delayingPrematureChange($1)) }
        case .seats(let group): evaluateGroup(group, listener)
        case .announcements: break
        case .placement: MoveScheduler(allocator).evaluate(listener)
        case .request(let id):
            let verdict = cluster.waitingRequest(id).map(RequestDispatcher(allocator).verdict(on:))
            _ = listener(.request(id), verdict ?? .settled)
        // Only old releases had this subject. It occurs when an audit replays their decisions.
        case .old(let old):
            evaluateGroup(old.group, onlySeatsOf: old.node.map { .change($0) }, listener)
        }
    }

    /// Evaluates a node in this order: its last copies, its address, its permits, its
    /// proposals, its change, and the stop of its servers or the clearing of its disk.
    private func evaluateNode(_ node: NodeID, _ listener: VerdictListener) {
        if let events = eventsForLastCopiesOrAddressRepair(of: node) {
            _ = listener(.change(node), .act(events))
            return
        }
        let nodeWithPermit = nodes.look(node) { $0.hasPermit } == true ? nodes[node] : nil
        guard
            listener(
                .hold(node),
                nodeWithPermit.map { PermitProgress(situation, $0).verdict } ?? .settled),
            situation.hasPolicy,
            listener(.proposals(node), OpenProposals(allocator).verdict(onProposalsFor: node))
        else { return }
        let change = changes[node]
        // Rule 6.10: a leave supersedes a join, a promotion or a demotion.
        if nodes.look(node, { $0.leaving && $0.agent.isHeard }) == true, let change,
            change.kind.givesWayToRemoval,
            !listener(
                .removal(node),
                Removals(allocator).verdictOnAutomaticRemoval(
                    of: node, because: .leave, after: change))
        {
            return
        }
        let verdict =
            change.map { NodeChange(allocator, $0).verdict }
            ?? ChangeTriggers(allocator).verdict(on: node)
        guard listener(.change(node), verdict), let seat = seats[node, nil],
            cluster.needsPlanning(seat)
        else { return }
        _ = listener(
            WorkItem(seat), Planner(situation).verdict(on: seat, SeatOptions(of: seat, in: cluster))
        )
    }

    /// The events that end outdated accepted risks, record that missing last copies were found on
    /// another node, or correct the node's address.
    private func eventsForLastCopiesOrAddressRepair(of node: NodeID) -> NonEmptyEvents? {
        if nodes.look(node, { $0.lastCopies != nil }) == true, let nodeState = nodes[node],
            cluster.hasOutdatedRisks(nodeState)
        {
            return NonEmptyEvents(.node(.acceptedRisksEnded(node)))
        }
        if nodes.look(node, { $0.missesLastCopies }) == true,
            let event = LastCopyGuard(situation, of: node)?.eventIfCopiesFoundElsewhere
        {
            return NonEmptyEvents(event)
        }
        guard nodes.look(node, { $0.needsAddressRepair }) == true, let nodeState = nodes[node]
        else { return nil }
        return NonEmptyEvents(AddressRepair(situation, nodeState).eventsOfAutomaticRepair)
    }

    /// Evaluates a group in this order: conflicting reports about its members, its move, and its
    /// seats.
    ///
    /// - Parameter owner: if not nil, only the seats of this change are evaluated.
    private func evaluateGroup(
        _ group: GroupID, onlySeatsOf owner: Seat.Owner? = nil, _ listener: VerdictListener
    ) {
        let move = groups.look(group) { $0.move } ?? nil
        guard listener(.dispute(group), GroupReports(situation).verdict(onDisputeIn: group)),
            listener(
                .move(group), move.map { ReplicaMove(allocator, $0, in: group).verdict } ?? .settled
            )
        else { return }
        let seatsToPlan = seats.of(group).filter { seat in
            cluster.needsPlanning(seat) && (owner == nil || seat.owner == owner)
                && (seat.owner != .move(group) || allocator.mayProceedWithMove(group))
        }
        Planner(situation).evaluate(
            seatsToPlan.map { ($0, SeatOptions(of: $0, in: cluster)) }, listener)
    }

    /// Returns a wait if `verdict` starts a change too early: the change would be cancelled at
    /// once, or its backoff after failures has not ended. Returns any other verdict unchanged.
    private func delayingPrematureChange(_ verdict: Verdict) -> Verdict {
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
