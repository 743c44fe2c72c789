package import MusterModel

extension ClusterState {
    mutating func apply(_ event: ChangeEvent) {
        let now = at
        switch event {
        case .started(let change, _):
            begin(change)
            if change.kind == .join && change.reason == .request {
                // A node that is added by request after it left should stay.
                nodes.update(change.node) { $0.leaving = false }
            }
            drop(.busy(change.node, with: change, at: now)) {
                $0.node == change.node || $0.node == change.joiner.node
            }
        case .stalled(let node, let refusal, let retryAt):
            changes.update(node) { $0.phase = .stalled(refusal, retryAt: retryAt) }
            nodes.update(node) { $0.repetition?.last = now }
        case .superseded: break
        case .ended(let node, let refusal):
            guard let progress = progress(of: .change(node)) else { return }
            let change = progress.record
            if change.kind == .replace ? hasReplaced(progress) : refusal == nil {
                setRoleFromChange(change)
            }
            if change.kind.isRemoval, progress.whole?.name == .done, refusal == nil {
                tombstones.update(change.store) { $0.stopped = true }
            }
            endChange(of: node)
        }
    }

    mutating func endChange(of node: NodeID) {
        // The attempt of a stalled change has ended before.
        if changes.look(node, { $0.isStalled }) == false {
            nodes.update(node) { [at] in $0.repetition?.last = at }
        }
        changes[node] = nil
        release(.change(node))
    }

    /// The seats of the change follow in an event of their own.
    private mutating func begin(_ change: Change) {
        count(change)
        release(.change(change.node))
        changes[change.node] = change
        // The newcomer's own join continues as part of the replacement.
        if let newcomer = change.newcomer, newcomer.node != change.node {
            endChange(of: newcomer.node)
        }
        nodes.update(change.node) { node in
            if change.kind == .join {
                node.role = change.role
                node.refused = nil
                if change.reason == .request { node.roleIsSet = true }
                if !change.requests.isEmpty { node.removedFrom = [] }
            } else if !change.kind.givesWayToRemoval {
                node.removal = nil
            }
        }
    }

    /// Counts the beginning of a change. A new request begins a new series.
    private mutating func count(_ change: Change) {
        let isAsked =
            change.requests.last != nil
            && change.requests.last != changes[change.node]?.requests.last
        let (now, policy) = (at, policy ?? Policy())
        nodes.update(change.node) {
            $0.repetition = Repetition(
                .init(change), at: now, after: isAsked ? nil : $0.repetition, policy)
        }
    }

    /// Whether the newcomer of a replacement was promoted in a group. Then its role is voter,
    /// however the replacement ends.
    package func hasReplaced(_ progress: ChangeView) -> Bool {
        let change = progress.record
        return progress.steps.contains { group, step in
            (step.removed && step.name == .done || !change.isInPlace)
                && isVoter(change.joiner.node, in: group)
        }
    }

    /// A role that a request has set is kept when the node starts again.
    mutating func setRoleFromChange(_ change: Change) {
        let role: Role
        switch change.kind {
        case .promote: role = .voter
        case .demote: role = .replica
        case .replace:
            guard groups.contains(where: { isVoter(change.joiner.node, in: $0.key) }) else {
                return
            }
            role = .voter
        case .join, .remove, .leave, .transfer: return
        }
        nodes.update(change.joiner.node) {
            $0.role = role
            $0.roleIsSet = true
        }
    }
}
