internal import MusterModel
internal import MusterSafety
internal import MusterVerdicts

/// Rule 6.3: can a newcomer catch up from the data that it has, or does it need a copy?
struct NewcomerData: StepRule {
    let work: SeatWork

    init(_ work: SeatWork) { self.work = work }

    /// The last entry of the group on the node's disk; nil if there is none.
    var lastEntry: LogIndex? {
        guard let group, let known = nodes[node] else { return nil }
        let listed = known.listed(group)?.applied
        guard case .synced(let index)? = known.sync[group] else { return listed }
        return listed.map { max($0, index) } ?? index
    }

    /// Whether the leader's log continues where the node's data ends.
    var reachesLeadersLog: Bool {
        guard let index = lastEntry else { return false }
        guard let first = observed.observation?.view.firstIndex else { return true }
        return index.next >= first
    }

    /// Whether the node needs no copy. A node that votes at once gets no second chance. So the oldest tenth
    /// of the leader's log does not count for it, because that may be compacted in a moment.
    var isSufficient: Bool {
        guard capabilities.learnersMax == 0, let index = lastEntry,
            let view = observed.observation?.view, let first = view.firstIndex
        else { return reachesLeadersLog }
        let margin = view.commit.value.saturating(minus: first.value) / 10
        return index.next.value >= first.value + margin
    }
}
