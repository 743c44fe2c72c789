package import MusterList
import MusterManagerCore
package import MusterValues

/// When has this manager last heard each node of a list, and when none at all?
package struct ListHeartbeats: Sendable {
    private var last: [NodeID: Timestamp] = [:]
    /// The newest heartbeat of each node from a process that the list does not know. Its `nodeUp` is in another
    /// topic, and may be read later.
    private var early: [NodeID: (heartbeat: ListHeartbeat, at: Timestamp)] = [:]
    private(set) var newest: Heard?
    private var gap: HeartbeatGap?
    /// Nil once the history is read and any node was heard.
    var history: HeartbeatHistory?
    /// The nodes whose last heartbeat is searched among older records.
    var unheard: Set<NodeID> = []

    /// Names that never get a `nodeUp` must not fill the memory.
    private static let unknownNodesMax = 65_536

    package init() {}

    /// - Returns: the node; nil if the heartbeat is not from the process that the list knows.
    @discardableResult
    package mutating func note(_ heartbeat: ListHeartbeat, _ heard: Heard, in list: MemberList)
        -> ListedNode?
    {
        guard let node = list.nodes[heartbeat.node], heartbeat.isFrom(node.profile) else {
            if early.count >= list.nodes.all.count + Self.unknownNodesMax { early = [:] }
            if heard.appended >= early[heartbeat.node]?.at ?? .zero {
                early[heartbeat.node] = (heartbeat, heard.appended)
            }
            return nil
        }
        last[node.name] = max(last[node.name] ?? heard.appended, heard.appended)
        history?.note(heard.appended, lease: list.policy.lease)
        let previous = newest?.appended
        if let previous, heard.appended <= previous { return node }
        if let previous, heard.appended - previous > list.policy.lease {
            gap = HeartbeatGap(from: previous, to: heard.appended)
        }
        newest = heard
        return node
    }

    /// What the decision about an input may depend on.
    package func evidence(for input: ListInput, clock: Timestamp) -> ListEvidence {
        var evidence = ListEvidence()
        switch input {
        case .request: evidence.clock = clock
        case .opinion, .check(.node), .check(.periodic), .check(.removal):
            evidence.heartbeat = input.watchedNode.flatMap { last[$0] }
            (evidence.gap, evidence.readUpTo) = (gap, newest?.position)
        case .lifecycle, .otherKind, .check(.blindness), .check(.announcements): break
        }
        return evidence
    }

    /// Follows each decision.
    mutating func follow(_ decision: ListDecision) {
        for event in decision.events {
            switch event {
            case .node(let node, .cameUp(let profile)):
                guard let (heartbeat, at) = early[node], heartbeat.isFrom(profile) else { continue }
                (last[node], early[node]) = (max(last[node] ?? at, at), nil)
            case .node(let node, .forgotten): last[node] = nil
            case .node, .list, .request: break
            }
        }
    }

    /// Rule 3.3. The history is read in any order, so only its end shows where it has gaps.
    mutating func finishHistory(lease: Duration) {
        guard let history, !history.isEmpty else { return }
        gap = history.newestGap(lease: lease)
        self.history = nil
    }

    mutating func findUnheardNodes(in list: MemberList, at time: Timestamp) {
        let since = time - list.policy.lease
        let nodes = list.nodes.all.lazy.filter { [last] in
            $0.liveness == .up && last[$0.name] == nil && $0.lastHeard(nil) < since
        }
        unheard = Set(nodes.map(\.name))
    }
}
