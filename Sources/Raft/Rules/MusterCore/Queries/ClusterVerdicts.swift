package import MusterModel
internal import MusterState
package import MusterVerdicts

/// The verdicts on all work items of a cluster at one time. Commands such as `muster status` show
/// them, and they come from the same rules that a manager acts on.
package struct ClusterVerdicts: Sendable {
    /// The unfinished work items, in the order in which a manager evaluates them.
    package private(set) var unfinishedItems: [WorkItem] = []
    private var verdicts = SortedMap<WorkItem, Verdict>()
    private let state: ClusterState
    private let now: Timestamp

    /// - Parameter moment: the time of the evaluation. The time of the last decision is used if
    ///   that is later.
    package init(_ state: ClusterState, _ evidence: Evidence, at moment: Timestamp) {
        let decider = state.decider(evidence, at: max(moment, state.at))
        (self.state, now) = (decider.cluster, decider.now)
        // A list of members has no work items: its state records what each node waits for.
        if state.hasMemberList { return }
        for subject in decider.cluster.subjectsToEvaluate(afterReportOf: nil) {
            decider.evaluate(subject) { workItem, verdict in
                if case .settled = verdict { return true }
                if verdicts[workItem] == nil {
                    unfinishedItems.append(workItem)
                    verdicts[workItem] = verdict
                }
                return true
            }
        }
    }

    package subscript(workItem: WorkItem) -> Verdict { verdicts[workItem] ?? .settled }

    /// What the seat waits for, or nil. If its move is queued, this is what the move waits for.
    package func wait(of seat: Seat) -> Wait? {
        if let verdict = verdicts[WorkItem(seat)] { return verdict.wait }
        guard case .move(let group)? = seat.owner, !seat.isDone else { return nil }
        return self[.move(group)].wait
    }

    /// What forbids the removal of a node that is silent or wants to leave; nil if nothing does.
    package func refusalBlockingRemoval(of node: NodeID) -> Refusal? {
        if let refused = self[.removal(node)].wait?.recordedRefusal { return refused }
        guard state.nodes.look(node, { $0.leaving }) == true, state.isMember(node),
            state.changes[node] == nil
        else { return nil }
        return self[.change(node)].wait?.recordedRefusal
    }

    /// How many groups have a repair that starts now or at a known time. If placement is in the
    /// mode `act` and has something to do now, the result is at least 1, even without a repair.
    package var dueMoveCount: Int {
        let repairs = unfinishedItems.count { workItem in
            guard case .replicas = workItem else { return false }
            switch self[workItem].wait?.until {
            case .time, nil: return true
            case .evidence, .others, .person, .request: return false
            }
        }
        guard case .act = self[.placement], state.policy?.placement == .act else { return repairs }
        return max(1, repairs)
    }

    /// Whether a manager has something to decide.
    var hasPendingDecision: Bool {
        verdicts.values.contains { if case .act = $0 { true } else { false } }
    }

    /// The work items that need an operator. Items that only wait for such an item are not listed.
    package var stuckWork: [StuckWork] {
        let stuck = hasPendingDecision ? SortedMap() : isDeadlockedByItem
        return unfinishedItems.compactMap { workItem in
            let wait = self[workItem].wait
            if let series = reportableAttemptSeries(of: workItem) {
                return StuckWork(workItem: workItem, wait: wait, kind: .repeats(series))
            }
            switch wait?.until {
            case .person: return StuckWork(workItem: workItem, wait: wait, kind: .needsPerson)
            // Delayed rebalancing is not reported, because the groups work without it.
            case .evidence(let overdueAt) where overdueAt <= now && workItem != .placement:
                return StuckWork(workItem: workItem, wait: wait, kind: .overdue(since: overdueAt))
            case .others where stuck[workItem] == true:
                return StuckWork(workItem: workItem, wait: wait, kind: .stuck)
            case .time, .evidence, .others, .request, nil:
                return reportableFailureCount(of: workItem).map {
                    StuckWork(workItem: workItem, wait: wait, kind: .fails(times: $0))
                }
            }
        }
    }

    /// The work items that need an operator, grouped by cause. For example, one failed node may
    /// block thousands of groups.
    package var stuckWorkByCause: [[StuckWork]] {
        var (lists, causes): ([[StuckWork]], [StuckWork.Cause]) = ([], [])
        for stuckItem in stuckWork {
            let cause = stuckItem.cause
            if let position = causes.firstIndex(of: cause) {
                lists[position].append(stuckItem)
            } else {
                causes.append(cause)
                lists.append([stuckItem])
            }
        }
        return lists
    }

    /// For each unfinished work item, whether it is deadlocked: none of the items that it waits for
    /// can ever make progress.
    private var isDeadlockedByItem: SortedMap<WorkItem, Bool> {
        var stuck = SortedMap<WorkItem, Bool>()
        for workItem in verdicts.keys {
            _ = stuck.append(workItem, itemsAwaited(by: workItem) != nil)
        }
        while true {
            let freed = unfinishedItems.filter { workItem in
                stuck[workItem] == true
                    && itemsAwaited(by: workItem)?.contains { stuck[$0] == false } == true
            }
            if freed.isEmpty { break }
            for workItem in freed { stuck[workItem] = false }
        }
        // Do not report placement itself, because the items that wait for it are reported.
        stuck[.placement] = nil
        return stuck
    }

    private func itemsAwaited(by workItem: WorkItem) -> [WorkItem]? {
        if case .others(let others)? = self[workItem].wait?.until { others } else { nil }
    }

    /// A failing command is reported only after more failures than this. Engines often refuse
    /// changes for a few seconds after an election.
    private static let toleratedFailureCount: UInt32 = 2

    /// How often the work item's command or replica copy has failed; nil unless the count exceeds
    /// `toleratedFailureCount`.
    private func reportableFailureCount(of workItem: WorkItem) -> UInt32? {
        if case .replicas = workItem,
            case .targetHasFailures(_, let failures)? = self[workItem].wait?.reason
        {
            return failures.count > Self.toleratedFailureCount ? failures.count : nil
        }
        guard case .seat(let node, let group) = workItem, let step = state.seats[node, group]?.step,
            step.attempt - 1 > Self.toleratedFailureCount
        else { return nil }
        return step.attempt - 1
    }

    /// The work item's series of failed attempts; nil if it is too short to report.
    private func reportableAttemptSeries(of workItem: WorkItem) -> AttemptSeries? {
        if case .repeated(let series)? = self[workItem].wait?.reason { return series }
        var (series, aim): (AttemptSeries?, AttemptSeries.Aim?)
        switch workItem {
        case .change(let node):
            (series, aim) = (state.nodes[node]?.repetition, state.changes[node].map { .init($0) })
        case .move(let group):
            (series, aim) = (
                state.groups[group]?.repetition, state.groups[group]?.move.map { .init($0) }
            )
        case .replicas(let group):
            series = state.groups[group]?.repetition
            aim = series.flatMap { $0.isRecent(at: now, state.policy ?? Policy()) ? $0.aim : nil }
            if aim == .balance { return nil }
        case .liveness, .removal, .proposals, .seat, .dispute, .placement, .drain, .hold, .request:
            return nil
        }
        return series.flatMap { $0.aim == aim && $0.isLong ? $0 : nil }
    }
}
