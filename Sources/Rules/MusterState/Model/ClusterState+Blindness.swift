package import MusterModel

// Rules 3.6 and 3.7: whether the manager may be blind.

extension ClusterState {
    /// The refusal if removals are suspended (rules 3.6 and 3.7); nil otherwise.
    package var refusalIfRemovalsAreSuspended: Refusal? {
        guard let why = blind?.why else { return frozen }
        return switch why.kind {
        case .fleet: .blind(why.count, why.of)
        case .lag: .behindTheLog(.milliseconds(why.count), .milliseconds(why.of))
        }
    }

    /// The refusal if the blindness guard suspends removals; nil otherwise.
    package var frozen: Refusal? {
        guard let freeze else { return nil }
        var counted = 0
        nodes.eachValue { known in
            let isSilent = freeze.silent.contains(known.identity.node)
            if isSilent || countsForBlindness(known, at: at) { counted += 1 }
        }
        let lease = policy?.lease ?? Policy().lease
        return .frozen(freeze.silent, freeze.silent.count, counted, lease)
    }

    /// Whether the blindness guard counts the node: a member that was heard before, is not held,
    /// and did not announce its stop.
    package func countsForBlindness(_ known: borrowing NodeState, at moment: Timestamp) -> Bool {
        known.liveness != .unknown && !known.stopAnnounced && !known.isHeld(at: moment)
            && isMember(known.identity.node)
    }
}

extension SortedMap where Key == NodeID, Value == NodeState {
    /// The number of nodes that count for rule 3.7, and how many of them became silent recently.
    package func countSilent(
        _ evidence: Evidence, lease: Duration, at moment: Timestamp
    ) -> (served: Int, silent: Int) {
        var (served, silent) = (0, 0)
        let evidence = EvidenceReader(evidence)
        eachValue { known in
            let liveness = known.liveness
            if liveness == .unknown || known.stopAnnounced || known.isHeld(at: moment) { return }
            let silence = moment - known.lastHeard(evidence)
            let isRecent = silence <= lease * (1 + Blindness.leases)
            // Nodes that have been down for a long time do not count.
            if liveness == .down && !isRecent { return }
            served += 1
            if silence > lease && isRecent { silent += 1 }
        }
        return (served, silent)
    }
}
