package import MusterModel
package import MusterVerdicts

/// Rules 6.1 and 9.5: a membership that an operator or automation wants to reach. It is expressed
/// as *seats*, each of which gives one node its wanted role in one group.
///
/// There are two kinds: the change of a node (`NodeChange`), and the move of one replica
/// (`ReplicaMove`). Both have the life cycle shown below. A goal only asks for seats and answers
/// requests. The planner decides the order of all steps.
///
/// ```
///             asks for seats                  all its seats are done
///  (begins) ─────────────────► in progress ──────────────────────────────► ends
///                               │       ▲                                   ▲
///              a step has failed│       │tried again                        │
///                               ▼       │                                   │
///                                stalled ───────────────────────────────────┘
///                                          it is no longer needed
/// ```
///
/// Three things always hold:
///
/// - The state keeps a goal only until the goal is reached or abandoned.
/// - A goal that ends leaves no plan to undo: it only gives up its seats.
/// - Automation checks the conditions that end a goal early before it begins the goal, so a goal
///   cannot begin and end in an endless loop.
///
/// For example, the join of n4 asks for the seat "n4 votes in g1". If g2 is created meanwhile, the
/// join asks for a seat there too. When n4 votes in both, the join ends and its request is
/// answered.
package protocol MembershipGoal: RuleComponent {
    /// The stored description of the goal: what is wanted, by whom, and which requests wait for it.
    var change: Change { get }
    /// The value of `Seat.owner` in the seats of this goal.
    var owner: Seat.Owner { get }
    /// The seats that this goal would need if it started now.
    var wantedSeats: [Seat] { get }
    /// The earlier attempts, and the aim of this attempt. The goal backs off only if the earlier
    /// attempts had the same aim.
    var earlierAttemptsAndCurrentAim: (series: AttemptSeries?, aim: AttemptSeries.Aim) { get }

    /// The event that records the start of this goal.
    func eventRecordingStart(proofs: [Proof]) -> Event
    /// What has to finish before the goal is evaluated any further; nil if nothing has to.
    func waitBeforeEvaluation(_ ownedSeats: [Seat]) -> Verdict?
    /// The events that end a rollback which an old release has begun; nil if there is no such
    /// rollback.
    var eventsEndingLegacyRollback: NonEmptyEvents? { get }
    /// Why the goal is no longer needed or can never be reached; nil if it should continue.
    func reasonToEndEarly(_ ownedSeats: [Seat]) -> Refusal?
    /// The event that records which last copies of data this goal destroys; nil if there is nothing
    /// new to record.
    var eventRecordingAcceptedLoss: Event? { get }
    /// What to do after a step has failed permanently; nil if no step has failed.
    func verdictAfterFailure(_ ownedSeats: [Seat]) -> Verdict?
    /// The seats that have become necessary since the goal started, for example in a new group.
    func additionalSeats(_ ownedSeats: [Seat]) -> [Seat]
    /// Waits for the goal's unfinished seats in groups; nil if all of them are done.
    func waitForSeats(_ ownedSeats: [Seat]) -> Verdict?
    /// What remains to be done after all groups have the wanted members.
    func verdictAfterSeatsAreDone(_ ownedSeats: [Seat]) -> Verdict
    /// The events that end the goal and answer its requests. `refusal` is nil if the goal was
    /// reached.
    func eventsToEnd(_ refusal: Refusal?) -> NonEmptyEvents
}

extension MembershipGoal {
    /// What a running goal does next. The first check that applies decides.
    package var verdict: Verdict {
        let ownedSeats = seats.of(owner)
        if let wait = waitBeforeEvaluation(ownedSeats) { return wait }
        if let events = eventsEndingLegacyRollback { return .act(events) }
        if let refusal = refusalIfObsolete(ownedSeats) { return .act(eventsToEnd(refusal)) }
        if let event = eventRecordingAcceptedLoss { return .act(NonEmptyEvents(event)) }
        if let next = verdictAfterFailure(ownedSeats) { return next }
        if let seatRequests = NonEmptyEvents(
            change.eventsRequestingSeats(additionalSeats(ownedSeats)))
        {
            return .act(seatRequests)
        }
        return waitForSeats(ownedSeats) ?? verdictAfterSeatsAreDone(ownedSeats)
    }

    /// The events that start this goal and record its seats, replacing any earlier goal of the same
    /// owner.
    ///
    /// - Parameter wanted: the seats to record; nil to use `wantedSeats`.
    package func eventsToStart(with wanted: [Seat]? = nil, proofs: [Proof] = []) -> NonEmptyEvents {
        NonEmptyEvents(eventRecordingStart(proofs: proofs)).appending(
            change.eventsRequestingSeats(wanted ?? wantedSeats))
    }

    /// Why automation may not start this goal now; nil if it may.
    package func waitBeforeBeginning(with wanted: [Seat]) -> Wait? {
        refusalIfObsolete(wanted).map { waitBuilder.wait(for: $0, since: change.began) }
            ?? backoffAfterRepeatedFailures
    }

    /// Why the goal should end, or should not start; nil if it is still valid. Also nil while a
    /// server that the goal has started may add itself as a voter (rule 6.15).
    ///
    /// - Parameter ownedSeats: the goal's seats, or those that it would start with.
    package func refusalIfObsolete(_ ownedSeats: [Seat]) -> Refusal? {
        ownedSeats.contains(where: WantedSeats(situation).mayBecomeVoterByItself)
            ? nil : reasonToEndEarly(ownedSeats)
    }

    /// Rule 9.3: the backoff before another attempt at a goal that has failed repeatedly; nil if it
    /// may start now.
    package var backoffAfterRepeatedFailures: Wait? {
        let (earlier, aim) = earlierAttemptsAndCurrentAim
        guard var series = earlier, series.aim == aim, situation.hasPolicy,
            !hasJoiningNodeRestarted(since: series.last)
        else { return nil }
        // This target node has not been tried yet, so shorten the backoff: subtract one failure for
        // each target that was tried.
        if !series.tried.contains(change.joiningNode.node) {
            series.count -= min(series.count, UInt32(series.tried.count))
        }
        let retryAt = series.last + series.pause(policy)
        return now < retryAt ? Wait(.repeated(series), until: .time(retryAt)) : nil
    }

    /// Whether the joining node has restarted after `since`. A restart may have fixed its fault, so
    /// it ends the backoff.
    package func hasJoiningNodeRestarted(since: Timestamp) -> Bool {
        nodes[change.joiningNode.node]?.started ?? .zero > since
    }
}
