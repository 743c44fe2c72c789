internal import MusterCore
package import MusterModel
internal import MusterState

/// What must be evaluated in a cluster, and when?
///
/// To *evaluate* a `Subject`, such as the liveness of the nodes or the seats of a group, is to ask
/// the rules whether the time or the evidence calls for a decision. Evaluating everything after
/// each heartbeat would be too slow. So inputs request an evaluation, and requests are merged:
///
/// ```
/// nothing ──report──► groups ──decision, fact or deadline──► everything
///    ▲                   │                                       │
///    └───────────────────┴──────────── takeSubjects ─────────────┘
/// ```
///
/// Invariant: a postponed request is not lost; the next evaluation covers everything.
///
/// Example: reports about g2 and g1 arrive in one batch, while a node joins. Only the subjects that
/// these two groups affect are evaluated, and only once.
package struct EvaluationSchedule: Sendable {
    /// When the cluster must be evaluated even without an input, by the log's clock.
    var deadline: Timestamp?
    /// The newest record that another manager's decision has used as evidence. Nothing is evaluated
    /// until this manager has read that record too.
    var unreadEvidence: Position?
    private var request = Scope.nothing
    private var isPostponed = false
    /// The groups with work in one state, if no node and no request has any. Nil if no such state is
    /// known. Reports about the other groups need no evaluation, and no report needs a look at the nodes.
    private var busyGroups: (head: Hash, groups: [GroupID])?
    private var gracePeriod: GracePeriod?

    private enum Scope: Sendable {
        case nothing
        /// Only what these groups affect, sorted by name.
        case groups([GroupID])
        case everything
    }

    /// After a takeover, the nodes get one lease to be heard. Otherwise all nodes would be marked
    /// as down if the machines of a cluster start together, and the manager is the first.
    private struct GracePeriod: Sendable {
        let newestEvidenceAtStart: Position?
        /// In monotonic time.
        let end: Duration
    }

    package init() {}

    package var isRequested: Bool { if case .nothing = request { false } else { true } }

    /// In monotonic time; nil outside a grace period.
    var gracePeriodEnd: Duration? { gracePeriod?.end }

    func areGroupsIdle(at head: Hash) -> Bool {
        busyGroups?.head == head && busyGroups?.groups.isEmpty == true
    }

    /// Makes the next evaluation cover all subjects.
    package mutating func requestFullEvaluation() { request = .everything }

    mutating func cancelRequest() { request = .nothing }

    /// Requests what a fact can affect in a cluster with a `MemberList`, which has no groups.
    mutating func requestEvaluationOfList() {
        busyGroups = nil
        if !isRequested { request = .groups([]) }
    }

    /// Requests what a report about these groups can affect.
    package mutating func requestEvaluation(ofGroupsIn report: GroupsReport) {
        var known: [GroupID] = []
        switch request {
        case .nothing: break
        case .groups(let groups): known = groups
        case .everything: return
        }
        // The list has no other reference now, so it is changed in place.
        request = .nothing
        var index = 0
        for entry in report.groups {
            while index < known.count, known[index] < entry.group { index += 1 }
            if index == known.count || known[index] != entry.group {
                known.insert(entry.group, at: index)
            }
        }
        request = .groups(known)
    }

    /// Requests a full evaluation, which waits for newer evidence or for the monotonic time `end`.
    package mutating func beginGracePeriod(until end: Duration, newestEvidence: Position?) {
        gracePeriod = GracePeriod(newestEvidenceAtStart: newestEvidence, end: end)
        request = .everything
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
    package mutating func postpone() { (request, isPostponed) = (.nothing, true) }

    /// Returns the requested subjects, and clears the request.
    package mutating func takeSubjects(of state: ClusterState) -> [Subject] {
        let scope = isPostponed ? .everything : request
        (request, isPostponed) = (.nothing, false)
        switch scope {
        case .nothing: return []
        case .groups(let groups):
            guard let busyGroups, busyGroups.head == state.head.hash else {
                return state.subjectsToEvaluate(afterReportOf: groups)
            }
            let reported = Set(groups)
            return busyGroups.groups.filter(reported.contains).map(Subject.seats)
        case .everything:
            let subjects = state.subjectsToEvaluate(afterReportOf: nil)
            noteBusyGroups(among: subjects, in: state)
            return subjects
        }
    }

    /// The subjects to evaluate after decisions with these events have led to the state.
    mutating func followUpSubjects(after events: [Event], in state: ClusterState) -> [Subject] {
        let subjects = state.subjectsToEvaluate(after: events)
        noteBusyGroups(among: subjects, in: state)
        return subjects
    }

    private mutating func noteBusyGroups(among subjects: [Subject], in state: ClusterState) {
        busyGroups = nil
        // Only the list of all subjects begins with `liveness`.
        guard subjects.first == .liveness else { return }
        var groups: [GroupID] = []
        for subject in subjects.dropFirst() where subject != .placement {
            guard case .seats(let group) = subject else { return }
            groups.append(group)
        }
        busyGroups = (state.head.hash, groups)
    }
}
