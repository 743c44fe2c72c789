package import MusterModel

/// Decides which problems of the node are published.
///
/// A problem counts when it has lasted for a while, and it ends when it was absent for as long.
/// Otherwise every restart of a server would be published. The problems are compared with the
/// members view, so a lost message is repeated.
///
/// A join may wait for the end of a problem that prevents the start of the server. So such a
/// problem ends at once, and a problem of that kind which replaces it counts at once. A repair waits for
/// its announcement, so that counts and ends at once too.
package struct ProblemReporter: Sendable {
    private var entries: [Entry] = []
    private var repairs: [NodeProblem] = []
    private var firstSeenAt: Duration?
    /// The published list that the members view has not shown yet, and the store that the view had then.
    private var awaited: (problems: [NodeProblem], store: StoreID?, publishedAt: Duration)?

    private struct Entry: Sendable {
        private(set) var problem: NodeProblem
        let firstSeenAt: Duration
        private(set) var lastSeenAt: Duration
        /// The latest words for the problem, and when they came.
        private var latest: (problem: NodeProblem, since: Duration)

        init(_ problem: NodeProblem, firstSeenAt: Duration, now: Duration) {
            (self.problem, self.firstSeenAt, lastSeenAt) = (problem, firstSeenAt, now)
            latest = (problem, now)
        }

        /// New words have to last too. They may differ in each observation, for example if they quote a hook.
        mutating func see(_ seen: NodeProblem, now: Duration) {
            lastSeenAt = now
            if !seen.hasSameWording(as: latest.problem) { latest = (seen, now) }
            let isSettled = now - latest.since >= ProblemReporter.debounceDelay
            let isUnpublished = now - firstSeenAt < ProblemReporter.debounceDelay
            if isSettled || isUnpublished || seen.hasSameWording(as: problem) {
                problem = seen
            }
        }
    }

    /// How long a problem must last to count, and how long it must be absent to end.
    static let debounceDelay: Duration = .seconds(5)
    /// How long to wait for the members view before the same list is published again.
    static let repeatInterval: Duration = .seconds(60)

    package init() {}

    /// Notes everything that is wrong now.
    ///
    /// - Parameter returned: as `LinkWatch` has it. A report of broken links that names such a member ends
    ///   at once, and the report of the remaining links counts at once.
    package mutating func note(
        _ problems: [NodeProblem], repairs: [NodeProblem] = [], returned: [NodeID] = [],
        now: Duration
    ) {
        firstSeenAt = firstSeenAt ?? now
        // A problem whose repair is tried again stays where it is in the list.
        let known = repairs.filter { repair in entries.contains { $0.problem.isSame(as: repair) } }
        self.repairs = repairs.filter { !known.contains($0) }
        let problems = problems + known
        func isOutdated(_ entry: Entry) -> Bool {
            entry.problem.unreached.contains(where: returned.contains)
        }
        let linksBrokenSince = entries.first(where: isOutdated)?.firstSeenAt ?? now
        entries.removeAll(where: isOutdated)
        let startPreventedSince = entries.first(where: \.problem.preventsStart)?.firstSeenAt ?? now
        for problem in problems {
            if let index = entries.firstIndex(where: { $0.problem.isSame(as: problem) }) {
                entries[index].see(problem, now: now)
            } else {
                var since = problem.preventsStart ? startPreventedSince : now
                if !problem.unreached.isEmpty { since = linksBrokenSince }
                entries.append(Entry(problem, firstSeenAt: since, now: now))
            }
        }
        let recent = entries.filter {
            $0.lastSeenAt == now && now - $0.firstSeenAt < Self.debounceDelay
        }.map(\.problem)
        entries.removeAll { entry in
            if entry.lastSeenAt == now { return false }
            if entry.problem.preventsStart { return true }
            // If only the kind of a trouble or of a failure has changed, the node must not look healthy until the new one counts.
            // A failed server that cannot be observed now has not shown that it works either.
            let awaitsSuccessor =
                entry.problem.code.isTrouble && now - entry.lastSeenAt < Self.debounceDelay * 3
                && recent.contains {
                    $0.code == entry.problem.code && $0.group == entry.problem.group
                        || entry.problem.code.meansServerFailure
                            && ($0.code.meansServerFailure
                                || [.unobserved, .accessRefused].contains($0.code))
                }
            return now - entry.lastSeenAt >= Self.debounceDelay && !awaitsSuccessor
        }
    }

    /// Returns nil if the members view is up to date, or if the change has to wait.
    ///
    /// - Parameters:
    ///   - known: the list in the members view.
    ///   - store: the agent's store, if the members view has it. A manager ignores the problems of other stores.
    package mutating func problemsToPublish(
        after known: [NodeProblem], of store: StoreID? = nil, now: Duration
    ) -> [NodeProblem]? {
        if let last = awaited, last.problems.areSame(as: known) || last.store != store {
            awaited = nil
        }
        guard let firstSeenAt, now - firstSeenAt >= Self.debounceDelay else { return nil }
        let settled = entries.filter { now - $0.firstSeenAt >= Self.debounceDelay }
        let lasting = (repairs + settled.map(\.problem)).limited
        if lasting.areSame(as: known) { return nil }
        if let awaited, lasting.areSame(as: awaited.problems),
            now - awaited.publishedAt < Self.repeatInterval
        {
            return nil
        }
        awaited = (lasting, store, now)
        return lasting
    }
}
