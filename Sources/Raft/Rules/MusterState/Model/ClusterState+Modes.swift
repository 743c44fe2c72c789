package import MusterModel

// Rules 7.7 and 7.8: queries on what restricts automation: maintenance holds of nodes, a pause of
// the cluster, and the policy.

extension NodeState {
    /// Whether the node is held for maintenance.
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

    /// Rule 3.8: whether the node has gone down so often recently that it counts as flapping.
    package func isFlapping(_ node: NodeID, at moment: Timestamp) -> Bool {
        nodes[node]?.flaps.isFlapping(at: moment) ?? false
    }

    /// Rule 3.5: whether the node returned less than `trustDelay` ago. Such a node gets no
    /// leadership and no promotion.
    package func hasReturnedRecently(_ node: NodeID, at moment: Timestamp) -> Bool {
        guard let policy, let returned = nodes[node]?.returned else { return false }
        return moment < returned + policy.trustDelay
    }
}

extension Policy {
    /// Whether joins, promotions, removals and replacements all have the mode `observe`, so that
    /// automation neither makes nor proposes them.
    package var isObserveOnly: Bool {
        [join, promotion, removal, replacement].allSatisfy { $0 == .observe }
    }
}

extension Policy {
    /// Whether automation removes or replaces silent nodes. Otherwise it only reports or proposes
    /// this.
    package var removesSilentNodes: Bool {
        removal == .act || replacement == .act && membership == .raft
    }
}
