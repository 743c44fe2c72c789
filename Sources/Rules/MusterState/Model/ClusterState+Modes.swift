package import MusterModel

// Rules 7.7 and 7.8: holds, pauses and the modes of automation. Requests do not depend on modes.

extension NodeState {
    /// Whether it is held for maintenance.
    @inline(__always)
    package func isHeld(at moment: Timestamp) -> Bool { hold.map { moment < $0.until } ?? false }
}

extension ClusterState {
    /// Whether all automation is paused.
    package func isPaused(at moment: Timestamp) -> Bool {
        pause.map { moment < $0.until } ?? false
    }

    /// Whether the node is held for maintenance (rule 7.7).
    package func isHeld(_ node: NodeID, at moment: Timestamp) -> Bool {
        nodes.look(node) { $0.isHeld(at: moment) } ?? false
    }

    /// Whether the node is damped (rule 3.8).
    package func isDamped(_ node: NodeID, at moment: Timestamp) -> Bool {
        nodes[node]?.flaps.isDamped(at: moment) ?? false
    }

    /// Whether the node returned recently, so that it gets no leadership and no promotion (rule
    /// 3.5).
    package func isReturning(_ node: NodeID, at moment: Timestamp) -> Bool {
        guard let policy, let returned = nodes[node]?.returned else { return false }
        return moment < returned + policy.trustDelay
    }
}

extension Policy {
    /// Whether no kind of automation changes members or proposes that.
    package var onlyObserves: Bool {
        [join, promotion, removal, replacement].allSatisfy { $0 == .observe }
    }
}
