import MusterJournal
import MusterList
import MusterModel
import MusterState
import MusterViews

/// A time in which a node was a member with one role.
struct MembershipPeriod {
    let cluster: ClusterID
    let node: NodeID
    let role: MemberTransition.Role
    /// At the start; it may be empty.
    let address: String
    let start: Boundary
    /// Nil if the period lasts at the end of the source.
    var end: Boundary?

    /// The decision that begins or ends a period.
    struct Boundary {
        let at: Timestamp
        let sequence: SequenceNumber
        var motive: MemberTransition.Motive
        /// Of a list, after the change.
        let version: MembershipVersion?
        /// What the event behind the change claims as its source.
        let source: String?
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
                at: at, sequence: entry.sequence, motive: transition.motive,
                version: entry.listVersion(changing: transition.node), source: transition.source)
            if var period = open[cluster]?.removeValue(forKey: transition.node) {
                period.end = boundary
                // The next period has the motive for the new role.
                if transition.after != nil { period.end?.motive = .init(.newRole) }
                if span.overlaps(period) { ended.append(period) }
            }
            guard let role = transition.after else { continue }
            let address = state.either(
                { $0.nodes[transition.node]?.profile.address },
                { $0.nodes[transition.node]?.address })
            open[cluster, default: [:]][transition.node] = MembershipPeriod(
                cluster: cluster, node: transition.node, role: role, address: address ?? "",
                start: boundary)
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

extension HistoryEntry {
    /// The version of a list that adds or removes a node. One decision can make several versions.
    fileprivate func listVersion(changing node: NodeID) -> MembershipVersion? {
        for event in decision.events.reversed() {
            switch event {
            case .list(.memberAdded(let command)), .list(.memberRemoved(let command, _)):
                if command.node == node { return command.version }
            default: continue
            }
        }
        return nil
    }
}
