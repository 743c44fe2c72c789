package import MusterModel

// Rules 3.6 and 3.7: removals are suspended while the manager may be cut off from the nodes,
// because their silence then proves nothing.

extension ClusterState {
    /// The refusal if removals are suspended (rules 3.6 and 3.7); nil otherwise.
    package var refusalIfRemovalsAreSuspended: Refusal? {
        guard let why = blind?.why else { return refusalIfTooManyAreSilent }
        return switch why.kind {
        case .fleet: .blind(why.count, why.of)
        case .lag: .behindTheLog(.milliseconds(why.count), .milliseconds(why.of))
        }
    }

    /// The refusal if removals are suspended because at least half of the members fell silent; nil
    /// otherwise.
    package var refusalIfTooManyAreSilent: Refusal? {
        guard let freeze else { return nil }
        var counted = 0
        nodes.eachValue { nodeState in
            let isSilent = freeze.silent.contains(nodeState.identity.node)
            if isSilent || isExpectedToSendHeartbeats(nodeState, at: at) { counted += 1 }
        }
        let lease = policy?.lease ?? Policy().lease
        return .frozen(freeze.silent, freeze.silent.count, counted, lease)
    }

    /// Whether the node's silence would be unexpected: it is a member that has sent heartbeats
    /// before, is not held for maintenance, and has not announced a stop.
    package func isExpectedToSendHeartbeats(_ nodeState: borrowing NodeState, at moment: Timestamp)
        -> Bool
    {
        nodeState.liveness != .unknown && !nodeState.stopAnnounced && !nodeState.isHeld(at: moment)
            && isMember(nodeState.identity.node)
    }
}

extension SortedMap where Key == NodeID, Value == NodeState {
    /// Rule 3.7: how many nodes should be sending heartbeats (`served`), and how many of those have
    /// recently stopped doing so (`silent`).
    package func countServedAndSilentNodes(
        _ evidence: Evidence, lease: Duration, at moment: Timestamp
    ) -> (served: Int, silent: Int) {
        var (served, silent) = (0, 0)
        let evidence = EvidenceReader(evidence)
        eachValue { nodeState in
            let liveness = nodeState.liveness
            if liveness == .unknown || nodeState.stopAnnounced || nodeState.isHeld(at: moment) {
                return
            }
            let silence = moment - nodeState.lastHeard(evidence)
            let isRecent = silence <= lease * (1 + Blindness.leases)
            // Nodes that have been down for a long time do not count.
            if liveness == .down && !isRecent { return }
            served += 1
            if silence > lease && isRecent { silent += 1 }
        }
        return (served, silent)
    }
}
