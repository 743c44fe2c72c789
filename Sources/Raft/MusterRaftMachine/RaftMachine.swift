import MusterCore
package import MusterManagerCore
package import MusterModel
import MusterState
import MusterWire

/// Runs the rules of a Raft cluster in a manager.
///
/// | component | its question |
/// |---|---|
/// | `EvidenceCollector` | What was heard of the nodes and the groups? |
/// | `SubjectChooser`, `SubjectWorklist` | What is left to evaluate? |
/// | `SyncWatch` | Which members are in sync now? |
package struct RaftMachine: StateMachine, Sendable {
    package internal(set) var collector = EvidenceCollector()
    var chooser = SubjectChooser()
    private var worklist = SubjectWorklist<Subject, Event>([])
    private var due: Timestamp?
    /// Nil until the first look.
    private var syncWatch: SyncWatch?

    package init() {}

    // MARK: Inputs

    package static func isRequest(_ input: Input) -> Bool {
        if case .request = input.content { true } else { false }
    }

    package mutating func note(_ input: Input, _ heard: Heard, in state: ClusterState) -> Urge {
        guard case .fact(let fact) = input.content else { return .none }
        return collector.add(fact, heard, state) ? .full : .none
    }

    package func decision(
        on input: Input, _ heard: Heard, event: [UInt8], in state: ClusterState, _ turn: Turn
    )
        -> (decision: Decision, then: Urge)?
    {
        let refusal = turn.allowsShortRemovalDelay ? nil : input.shortDelayRefusal(state.requests)
        let answer =
            refusal.map { (events: $0, read: nil) }
            ?? state.decideRecordingReads(on: input, evidence: collector.evidence, at: turn.at)
        if answer.events.isEmpty { return nil }
        let cause = Decision.Cause.input(heard.position, appended: heard.appended, event: event)
        return (Self.decision(answer.events, answer.read, on: input, cause, in: state, turn), .full)
    }

    package static func substitute(for decision: Decision, on input: Input, because reason: String)
        -> Decision
    {
        guard case .input(let position, let appended, _) = decision.cause else { return decision }
        var small = decision
        small.cause = .manager(.unreadable(position, appended: appended))
        (small.evidence, small.kindChoice, small.events) = (nil, nil, [])
        if case .request(let request) = input.content {
            small.events = [.request(.rejected(request.id, Refusal.tooLarge(reason), proofs: []))]
        }
        return small
    }

    private static func decision(
        _ events: [Event], _ read: Evidence?, on input: Input, _ cause: Decision.Cause,
        in state: ClusterState,
        _ turn: Turn
    ) -> Decision {
        let origin = input.origin(of: events, in: state)
        return Decision(
            at: turn.at, cause: cause, considered: [], evidence: read, principal: origin.principal,
            correlation: origin.correlation, manager: turn.manager, events: events)
    }

    // MARK: Evaluations

    package mutating func beginEvaluation(
        of state: ClusterState, _ urge: Urge, _ sight: SightChange?, at time: Timestamp,
        deadline: Timestamp?
    ) {
        let subjects = chooser.takeSubjects(of: state, isFull: urge >= .timed)
        worklist = SubjectWorklist((sight.map { [.blindness($0.blindness)] } ?? []) + subjects)
        due = deadline
        forgetDeadlineIfPassHasAllSubjects()
    }

    package mutating func nextDecision(in state: ClusterState, _ turn: Turn) -> Decision? {
        var evaluator: WakeUpEvaluator?
        while !worklist.subjects.isEmpty {
            if !worklist.isAtEndOfPass {
                if evaluator == nil {
                    evaluator = WakeUpEvaluator(state, evidence: collector.evidence, at: turn.clock)
                }
                let answer = evaluator?.firstDecision(among: worklist.candidates)
                if let soonest = evaluator?.nextWakeUp { due = min(due ?? soonest, soonest) }
                if let answer {
                    let subject = worklist.takeDecidingSubject(at: answer.place)
                    let input = Input(cluster: state.id, source: .manager, content: .wake(subject))
                    return Self.decision(
                        answer.events, answer.read, on: input, .timer(subject), in: state, turn)
                }
            }
            if worklist.events.isEmpty { break }
            worklist.beginNextPass(
                over: chooser.followUpSubjects(after: worklist.events, in: state))
            forgetDeadlineIfPassHasAllSubjects()
        }
        return nil
    }

    /// Only the list of all subjects contains `liveness`, and that list yields every deadline.
    private mutating func forgetDeadlineIfPassHasAllSubjects() {
        if worklist.subjects.contains(.liveness) { due = nil }
    }

    package mutating func noteAppended(_ decision: Decision) {
        worklist.noteAppended(decision.events)
    }

    package func deadline(in state: ClusterState) -> Timestamp? { due }

    // MARK: Results

    package func view(
        of node: NodeID, in state: ClusterState, listener: UInt64?, correlation: String
    ) -> View? {
        guard var view = MemberRecord(state, node) else { return nil }
        if view.groups.count(where: { $0.role != nil }) >= RepeatedReport.groupsMin {
            view.listener = listener
        }
        if let syncWatch {
            let isPresent = view.liveness == .up && !view.isStopping && view.membership != .joining
            view.isSynced =
                isPresent && view.groups.contains { $0.role != nil }
                ? syncWatch.isInSync(node, on: view.store) : false
        }
        return View(view.outgoing(correlation: correlation), parts: view.groups.count)
    }

    /// The nodes that have fallen behind or caught up.
    package mutating func nodesWithNewViews(
        in state: ClusterState, at time: Timestamp, now: Duration
    ) -> [NodeID] {
        guard !state.groups.isEmpty, now >= syncWatch?.nextLook ?? now else { return [] }
        var watch = syncWatch ?? SyncWatch()
        defer { syncWatch = watch }
        return watch.note(
            state.nodesInSync(collector.evidence, at: time), in: state, lease: state.lease, now: now
        )
    }

    package mutating func beginPublishing() { syncWatch = nil }
}
