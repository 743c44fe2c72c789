import MusterList
import MusterManagerCore
import MusterValues

/// When has this manager last heard each node of a list, and could it have heard that node since?
struct ListHeartbeats: Sendable {
    private var processes: [NodeID: HeardProcesses] = [:]
    private(set) var newest: Heard?
    /// The nodes whose last heartbeat is searched among older records.
    var unheard: Set<NodeID> = []

    /// Names that never get a `nodeUp` must not fill the memory.
    private static let unknownNodesMax = 65_536
    /// After an outage, a client of Kafka waits up to this long before it connects again.
    private static let reconnectMax = Duration.seconds(10)

    /// - Returns: whether the heartbeat may change something about its node.
    mutating func note(_ heartbeat: ListHeartbeat, _ heard: Heard, in list: MemberList) -> Bool {
        let (mark, node) = (heartbeat.mark, list.nodes[heartbeat.node])
        if node == nil, processes.count >= list.nodes.all.count + Self.unknownNodesMax {
            processes = processes.filter { list.nodes[$0.key] != nil }
        }
        processes[heartbeat.node, default: HeardProcesses()].note(
            mark, at: heard.appended, of: node)
        guard let node else { return false }
        if node.rival?.isMeant(by: mark, beside: node.profile.mark) == true {
            return node.liveness != .up
        }
        guard node.isMeant(by: mark) else { return false }
        if heard.appended >= newest?.appended ?? .zero { newest = heard }
        let kind: HeartbeatKind = mark == ProcessMark() ? .anonymous : .marked
        let isNewKind = node.heartbeatKind != kind && node.heartbeatKind != .marked
        return node.liveness != .up || isNewKind || node.displacement != nil
            || node.rival?.isRefused == false
    }

    func hasHeard(_ node: NodeID) -> Bool { processes[node] != nil }

    /// What the decision about an input may depend on.
    func evidence(for input: ListInput, in list: MemberList, _ turn: Turn) -> ListEvidence {
        var evidence = ListEvidence()
        switch input {
        case .request: evidence.clock = turn.clock
        case .opinion(let name, _, _), .check(.node(let name)):
            guard let node = list.nodes[name], list.policy.liveness != .events || node.isSilent
            else { break }
            evidence = self.evidence(about: node, list.policy, turn.proof)
        case .check(.removal(let name)):
            guard let node = list.nodes[name] else { break }
            if node.isLeaving { evidence.heartbeat = processes[name]?.lastOfHolder(node)?.at }
            guard let since = node.removal?.since else { break }
            evidence.gap = turn.proof.gap(longerThan: list.policy.lease / 2, after: since)
            (evidence.provedUntil, evidence.readUpTo) = (turn.proof.readUntil, newest?.position)
        case .lifecycle, .otherKind, .check(.periodic), .check(.blindness), .check(.announcements):
            break
        }
        return evidence
    }

    /// Follows each decision.
    mutating func follow(_ decision: ListDecision) {
        for case .node(let node, .forgotten) in decision.events { processes[node] = nil }
    }

    mutating func findUnheardNodes(in list: MemberList, at time: Timestamp) {
        let since = time - list.policy.lease
        let nodes = list.nodes.all.lazy.filter { [processes] in
            $0.liveness == .up && $0.isWatched(under: list.policy)
                && processes[$0.name]?.lastOfHolder($0) == nil
                && $0.lastHeard(nil) < since
        }
        unheard = Set(nodes.map(\.name))
    }

    private func evidence(about node: ListedNode, _ policy: ListPolicy, _ proof: LogProof)
        -> ListEvidence
    {
        var evidence = ListEvidence()
        let own = processes[node.name]?.lastOfHolder(node)
        guard own != nil || node.isWatched(under: policy) || node.isSilent || node.rival != nil
        else { return evidence }
        evidence.heartbeat = own?.at
        evidence.isMarked = own.map { $0.mark != ProcessMark() } ?? false
        (evidence.provedUntil, evidence.readUpTo) = (proof.readUntil, newest?.position)
        var heard = node.lastSign(own?.at)
        if let rival = node.rival {
            evidence.rivalHeartbeat = processes[node.name]?.lastOfRival(node)
            heard = min(heard, max(rival.place.time, evidence.rivalHeartbeat ?? .zero))
        }
        // Rule 10.15. A client waits the longer between its attempts, the longer they have failed.
        evidence.gap = proof.gap(longerThan: node.lease(under: policy) / 2, after: heard).map {
            let length = $0.to - max($0.from, heard)
            return HeartbeatGap(from: $0.from, to: $0.to + min(length, Self.reconnectMax))
        }
        return evidence
    }
}
