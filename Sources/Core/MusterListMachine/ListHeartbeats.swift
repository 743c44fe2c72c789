import MusterList
import MusterManagerCore
import MusterValues

/// When has this manager last heard each node of a list, and could it have heard that node since?
struct ListHeartbeats: Sendable {
    private var last: [NodeID: (at: Timestamp, isMarked: Bool)] = [:]
    /// The newest heartbeat of each node from another process than the known one. That is a rival, or a process
    /// whose `nodeUp` is in another topic, and may be read later.
    private var others: [NodeID: (mark: ProcessMark, at: Timestamp)] = [:]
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
        guard let node else {
            if others.count >= list.nodes.all.count + Self.unknownNodesMax { others = [:] }
            noteOther(heartbeat, at: heard.appended)
            return false
        }
        if node.rival?.isMeant(by: mark, beside: node.profile.mark) == true {
            noteOther(heartbeat, at: heard.appended)
            return node.liveness != .up
        }
        guard node.isMeant(by: mark) else {
            if node.rival == nil { noteOther(heartbeat, at: heard.appended) }
            return false
        }
        noteOwn(mark, of: node.name, at: heard.appended)
        if heard.appended >= newest?.appended ?? .zero { newest = heard }
        let kind: HeartbeatKind = mark == ProcessMark() ? .anonymous : .marked
        let isNewKind = node.heartbeatKind != kind && node.heartbeatKind != .marked
        return node.liveness != .up || isNewKind || node.displacement != nil
            || node.rival?.isRefused == false
    }

    func hasHeard(_ node: NodeID) -> Bool { last[node] != nil }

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
            guard let since = list.nodes[name]?.removal?.since else { break }
            evidence.gap = turn.proof.gap(longerThan: list.policy.lease / 2, after: since)
            (evidence.provedUntil, evidence.readUpTo) = (turn.proof.readUntil, newest?.position)
        case .lifecycle, .otherKind, .check(.periodic), .check(.blindness), .check(.announcements):
            break
        }
        return evidence
    }

    /// Follows each decision.
    mutating func follow(_ decision: ListDecision) {
        for event in decision.events {
            switch event {
            case .node(let node, .cameUp(let profile)):
                guard let (mark, at) = others[node], mark.counts(for: profile.mark) else {
                    continue
                }
                noteOwn(mark, of: node, at: at)
                others[node] = nil
            case .node(let node, .forgotten): (last[node], others[node]) = (nil, nil)
            case .node, .list, .request: break
            }
        }
    }

    mutating func findUnheardNodes(in list: MemberList, at time: Timestamp) {
        let since = time - list.policy.lease
        let nodes = list.nodes.all.lazy.filter { [last] in
            $0.liveness == .up && $0.isWatched(under: list.policy) && last[$0.name] == nil
                && $0.lastHeard(nil) < since
        }
        unheard = Set(nodes.map(\.name))
    }

    private func evidence(about node: ListedNode, _ policy: ListPolicy, _ proof: LogProof)
        -> ListEvidence
    {
        var evidence = ListEvidence()
        let own = last[node.name]
        guard own != nil || node.isWatched(under: policy) || node.isSilent else { return evidence }
        (evidence.heartbeat, evidence.isMarked) = (own?.at, own?.isMarked ?? false)
        (evidence.provedUntil, evidence.readUpTo) = (proof.readUntil, newest?.position)
        var heard = node.lastHeard(own?.at)
        if let rival = node.rival {
            evidence.rivalHeartbeat = others[node.name].flatMap {
                $0.mark.counts(for: rival.mark) ? $0.at : nil
            }
            heard = min(heard, max(rival.place.time, evidence.rivalHeartbeat ?? .zero))
        }
        // Rule 10.15. A client waits the longer between its attempts, the longer they have failed.
        evidence.gap = proof.gap(longerThan: node.lease(under: policy) / 2, after: heard).map {
            let length = $0.to - max($0.from, heard)
            return HeartbeatGap(from: $0.from, to: $0.to + min(length, Self.reconnectMax))
        }
        return evidence
    }

    private mutating func noteOwn(_ mark: ProcessMark, of node: NodeID, at time: Timestamp) {
        let known = last[node]
        last[node] = (
            max(known?.at ?? time, time), known?.isMarked == true || mark != ProcessMark()
        )
    }

    private mutating func noteOther(_ heartbeat: ListHeartbeat, at time: Timestamp) {
        guard time >= others[heartbeat.node]?.at ?? .zero else { return }
        others[heartbeat.node] = (heartbeat.mark, time)
    }
}
