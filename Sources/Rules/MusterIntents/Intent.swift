package import MusterModel
package import MusterVerdicts

/// Rules 6.1 and 9.5: something that a person or a rule wants of the groups.
///
/// There are two kinds: the change of a node (`NodeChange`), and the move of one replica (`ReplicaMove`). Both
/// have the life cycle of this file. An intent only asks for seats and answers requests. The planner decides
/// the order of all steps.
///
/// ```
///             asks for seats                  all its seats are reality
///  (begins) ─────────────────► in progress ──────────────────────────────► ends
///                               │       ▲                                   ▲
///              a step has failed│       │tried again                        │
///                               ▼       │                                   │
///                                stalled ───────────────────────────────────┘
///                                          it has lost its reason
/// ```
///
/// Its record lasts exactly as long as it is unmet. An intent that ends leaves no plan to undo: it only gives up
/// its seats. And whatever would end an intent also keeps it from beginning, so decisions never alternate between
/// the two.
///
/// For example, the join of n4 asks for the seat "n4 votes in g1". If g2 is created meanwhile, the join asks for a
/// seat there too. When n4 votes in both, the join ends and its request is answered.
package protocol Intent: RuleComponent {
    /// Its record: who wants what, and which requests wait.
    var change: Change { get }
    /// The value of `Seat.owner` in the seats of this intent.
    var owner: Seat.Owner { get }
    /// The seats that it would ask for if it began now.
    var wantedSeats: [Seat] { get }
    /// The earlier failed attempts of this intent, and the goal of the present attempt.
    var repetition: (series: Repetition?, aim: Repetition.Aim) { get }

    /// The event that records its beginning.
    func record(proofs: [Proof]) -> Event
    /// What has to be known or over before anybody can say whether it is still needed; nil if nothing.
    func waitBeforeJudging(_ own: [Seat]) -> Verdict?
    /// The events that end it if a release without seats was taking it back; nil for all others.
    var endOfOldForm: Events? { get }
    /// Why it has lost its reason or can never be met; nil if it stands.
    func reasonToEnd(_ own: [Seat]) -> Refusal?
    /// The event that records the last copies which it costs; nil if it costs none, or the journal has them.
    var recordOfLosses: Event? { get }
    /// What follows if a step has failed for good, now or before; nil if none has.
    func verdictAfterFailure(_ own: [Seat]) -> Verdict?
    /// The seats that it wants now and has not asked for yet.
    func lateSeats(_ own: [Seat]) -> [Seat]
    /// A wait for its seats in groups; nil if all of them are reality.
    func waitForSeats(_ own: [Seat]) -> Verdict?
    /// What remains to be done when its groups are as it wants them.
    func finish(_ own: [Seat]) -> Verdict
    /// The events that end it and answer its requests. The refusal is nil if it is met.
    func end(_ refusal: Refusal?) -> Events
}

extension Intent {
    /// What an intent that has begun does next. The first line that applies decides.
    package var verdict: Verdict {
        let own = seats.of(owner)
        if let wait = waitBeforeJudging(own) { return wait }
        if let events = endOfOldForm { return .act(events) }
        if let refusal = refusalIfMoot(own) { return .act(end(refusal)) }
        if let event = recordOfLosses { return .act(Events(event)) }
        if let next = verdictAfterFailure(own) { return next }
        if let late = Events(change.ask(for: lateSeats(own))) { return .act(late) }
        return waitForSeats(own) ?? finish(own)
    }

    /// The events that record the intent and its seats. They replace those of the owner's earlier intent.
    ///
    /// - Parameter wanted: nil for `wantedSeats`.
    package func begin(with wanted: [Seat]? = nil, proofs: [Proof] = []) -> Events {
        Events(record(proofs: proofs)).then(change.ask(for: wanted ?? wantedSeats))
    }

    /// Why automation does not begin the intent now; nil if it does.
    package func waitBeforeBeginning(with wanted: [Seat]) -> Wait? {
        refusalIfMoot(wanted).map { waits.wait(for: $0, since: change.began) } ?? pauseInSeries
    }

    /// Why the intent ends or does not begin; nil if it stands.
    ///
    /// - Parameter own: its seats, or those that it would ask for.
    package func refusalIfMoot(_ own: [Seat]) -> Refusal? {
        own.contains(where: WantedSeats(situation).awaitsVote) ? nil : reasonToEnd(own)
    }

    /// Rule 9.3: the pause before an intent that has begun again and again; nil if there is none.
    package var pauseInSeries: Wait? {
        let (earlier, aim) = repetition
        guard var series = earlier, series.aim == aim, situation.isManaged,
            !hasJoinerStarted(since: series.last)
        else { return nil }
        // The failures of other targets say nothing about a new one.
        if !series.tried.contains(change.joiner.node) {
            series.count -= min(series.count, UInt32(series.tried.count))
        }
        let again = series.last + series.pause(policy)
        return now < again ? Wait(.repeated(series), until: .time(again)) : nil
    }

    /// Whether the node that is to come in has started since. It may do better now, so it is tried at once.
    package func hasJoinerStarted(since: Timestamp) -> Bool {
        nodes[change.joiner.node]?.started ?? .zero > since
    }
}
