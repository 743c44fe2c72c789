import MusterJournal
import MusterModel
import MusterViews

/// A time in which a node was a member with one role.
struct MembershipPeriod {
    let cluster: ClusterID
    let node: NodeID
    let role: MemberTransition.Role
    let start: Boundary
    /// Nil if the period lasts at the end of the source.
    var end: Boundary?

    /// The decision that begins or ends a period.
    struct Boundary {
        let at: Timestamp
        let sequence: SequenceNumber
        var motive: MemberTransition.Motive
    }
}

/// Folds decisions into periods of membership. It keeps only the open periods, and those that are asked for.
struct MembershipPeriods {
    private let span: MembersSpan
    private let node: NodeID?
    private var transitions = MemberTransitions()
    private var open: [ClusterID: [NodeID: MembershipPeriod]] = [:]
    private var ended: [MembershipPeriod] = []
    /// The time of the oldest decision; nil before the first one.
    private(set) var firstDecision: Timestamp?
    /// Whether a node that is asked for has ever been a member.
    private(set) var hasSeenMember = false

    /// - Parameter node: nil: all nodes.
    init(_ span: MembersSpan, of node: NodeID?) {
        self.span = span
        self.node = node
    }

    /// Takes the next decision of a history that is read from its start, with the state after it.
    mutating func take(_ entry: HistoryEntry, _ state: AnyCluster) {
        let (cluster, at) = (entry.cluster, entry.decision.at)
        if entry.sequence.value == 1 { firstDecision = min(firstDecision ?? at, at) }
        for transition in transitions.next(entry, state)
        where transition.node == node ?? transition.node {
            hasSeenMember = true
            let boundary = MembershipPeriod.Boundary(
                at: at, sequence: entry.sequence, motive: transition.motive)
            if var period = open[cluster]?.removeValue(forKey: transition.node) {
                period.end = boundary
                // The next period has the motive for the new role.
                if transition.after != nil { period.end?.motive = .init(.newRole) }
                if span.overlaps(period) { ended.append(period) }
            }
            guard let role = transition.after else { continue }
            open[cluster, default: [:]][transition.node] = MembershipPeriod(
                cluster: cluster, node: transition.node, role: role, start: boundary)
        }
    }

    /// The periods that are asked for, by cluster, node and time.
    var all: [MembershipPeriod] {
        var periods = ended
        for nodes in open.values { periods += nodes.values.lazy.filter(span.overlaps) }
        // Periods are large, so only their places are moved.
        let keys = periods.map { ($0.cluster, $0.node, $0.start.sequence) }
        return periods.indices.sorted { keys[$0] < keys[$1] }.map { periods[$0] }
    }
}
