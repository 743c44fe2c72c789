package import MusterValues

/// What must be evaluated in a cluster, and when?
///
/// To *evaluate* a cluster is to ask the rules whether the time or the evidence calls for a decision.
/// Evaluating everything after each heartbeat would be too slow. So inputs request an evaluation, and
/// requests are merged:
///
/// ```
/// none ──report──► partial ──deadline──► timed ──request or takeover──► full
///   ▲                 │                    │                              │
///   └─────────────────┴──── takeRequest ───┴──────────────────────────────┘
/// ```
///
/// Invariant: a postponed request is not lost; the next evaluation covers it.
package struct EvaluationSchedule: Sendable {
    /// When the cluster must be evaluated even without an input, by the log's clock.
    var deadline: Timestamp?
    /// The newest record that another manager's decision has used as evidence. Nothing is evaluated
    /// until this manager has read that record too.
    var unreadEvidence: Position?
    private var requested = Urge.none
    private var postponed = Urge.none
    private var gracePeriod: GracePeriod?

    /// After a takeover, the nodes get one lease to be heard. Otherwise all nodes would be marked
    /// as down if the machines of a cluster start together, and the manager is the first.
    private struct GracePeriod: Sendable {
        let newestEvidenceAtStart: Position?
        /// In monotonic time.
        let end: Duration
    }

    package init() {}

    package var isRequested: Bool { requested != .none }

    /// In monotonic time; nil outside a grace period.
    var gracePeriodEnd: Duration? { gracePeriod?.end }

    /// Makes the next evaluation cover all subjects.
    package mutating func requestFullEvaluation() { requested = .full }

    /// Asks for an evaluation. The larger of two requests counts.
    package mutating func request(_ urge: Urge) { requested = max(requested, urge) }

    /// Requests a full evaluation, which waits for newer evidence or for the monotonic time `end`.
    package mutating func beginGracePeriod(until end: Duration, newestEvidence: Position?) {
        gracePeriod = GracePeriod(newestEvidenceAtStart: newestEvidence, end: end)
        requested = .full
    }

    /// Ends the grace period if its time is over or anything was heard.
    ///
    /// - Returns: the remaining time; nil if there is no grace period any more.
    package mutating func updateGracePeriod(newestEvidence: Position?, now: Duration) -> Duration? {
        guard let period = gracePeriod else { return nil }
        if newestEvidence == period.newestEvidenceAtStart, now < period.end {
            return period.end - now
        }
        gracePeriod = nil
        return nil
    }

    /// Withdraws the request until the next evaluation, so that the cluster can leave the agenda.
    package mutating func postpone() { (requested, postponed) = (.none, max(requested, postponed)) }

    /// Returns what is requested, and clears the request.
    package mutating func takeRequest() -> Urge {
        defer { (requested, postponed) = (.none, .none) }
        return max(requested, postponed)
    }
}
