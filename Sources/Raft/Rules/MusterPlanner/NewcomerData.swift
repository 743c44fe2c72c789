internal import MusterModel
internal import MusterSafety
internal import MusterVerdicts

/// Rule 6.3: can a joining node catch up from the leader's log, or does it first need a copy of the
/// data?
struct NewcomerData: PlannerComponent {
    let context: SeatContext

    init(_ context: SeatContext) { self.context = context }

    /// The index of the group's last log entry on the node's disk; nil if the node has no data of
    /// the group.
    var lastLogIndex: LogIndex? {
        guard let group, let nodeState = nodes[node] else { return nil }
        let listed = nodeState.listed(group)?.applied
        guard case .synced(let index)? = nodeState.sync[group] else { return listed }
        return listed.map { max($0, index) } ?? index
    }

    /// Whether the leader's log continues where the node's data ends.
    var canCatchUpFromLeaderLog: Bool {
        guard let index = lastLogIndex else { return false }
        guard let first = observedGroup.latestLeaderReport?.view.firstIndex else { return true }
        return index.next >= first
    }

    /// Whether the node can join without a new copy of the data.
    ///
    /// If the engine has no learners, the node votes at once, so a margin is needed. The node must
    /// not depend on the oldest tenth of the leader's log, which may be compacted soon. Only a
    /// view that has both ends of that log can show this margin.
    var needsNoSnapshot: Bool {
        guard capabilities.learnersMax == 0, let index = lastLogIndex else {
            return canCatchUpFromLeaderLog
        }
        guard let view = observedGroup.latestLeaderReport?.view, let first = view.firstIndex,
            view.commit.next >= first
        else { return false }
        let margin = view.commit.value.saturating(minus: first.value) / 10
        return index.next.value >= first.value + margin
    }
}
