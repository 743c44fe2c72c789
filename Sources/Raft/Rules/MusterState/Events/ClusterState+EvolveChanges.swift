package import MusterModel

extension ClusterState {
    mutating func apply(_ event: ChangeEvent) {
        let now = at
        switch event {
        case .started(let change, _):
            applyChangeStart(change)
            if change.kind == .join && change.reason == .request {
                // An operator adds the node again, which overrides its earlier announcement that it
                // leaves.
                nodes.update(change.node) { $0.leaving = false }
            }
            dropProposals(.busy(change.node, with: change, at: now)) {
                $0.node == change.node || $0.node == change.joiningNode.node
            }
        case .stalled(let node, let refusal, let retryAt):
            changes.update(node) { $0.phase = .stalled(refusal, retryAt: retryAt) }
            nodes.update(node) { $0.repetition?.last = now }
        case .superseded: break
        case .ended(let node, let refusal):
            guard let progress = progress(of: .change(node)) else { return }
            let change = progress.record
            if change.kind == .replace ? hasPromotedSuccessor(progress) : refusal == nil {
                setRoleFromChange(change)
            }
            if change.kind.isRemoval, progress.nodeLevelStep?.name == .done, refusal == nil {
                tombstones.update(change.store) { $0.stopped = true }
            }
            endChange(of: node)
        }
    }

    mutating func endChange(of node: NodeID) {
        // Record the attempt's end time. A stalled change already has one.
        if changes.look(node, { $0.isStalled }) == false {
            nodes.update(node) { [at] in $0.repetition?.last = at }
        }
        changes[node] = nil
        releaseSeats(.change(node))
    }

    /// Stores a change that has started. A separate event adds its seats.
    private mutating func applyChangeStart(_ change: Change) {
        countAttempt(change)
        releaseSeats(.change(change.node))
        changes[change.node] = change
        // End the successor's own join, because the replacement now adds the successor.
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

    /// Counts one more attempt at the change, for the backoff. A new request resets the count.
    private mutating func countAttempt(_ change: Change) {
        let hasNewRequest =
            change.requests.last != nil
            && change.requests.last != changes[change.node]?.requests.last
        let (now, policy) = (at, policy ?? Policy())
        nodes.update(change.node) {
            $0.repetition = AttemptSeries(
                .init(change), at: now, after: hasNewRequest ? nil : $0.repetition, policy)
        }
    }

    /// Whether a replacement has made its successor a voter in at least one group. If so, the
    /// successor keeps the role of voter even if the replacement fails.
    package func hasPromotedSuccessor(_ progress: ChangeView) -> Bool {
        let change = progress.record
        return progress.steps.contains { group, step in
            (step.removed && step.name == .done || !change.isInPlace)
                && isVoter(change.joiningNode.node, in: group)
        }
    }

    /// Stores the role that a promotion, demotion or replacement has given the node, so that the
    /// role survives a restart of the node.
    mutating func setRoleFromChange(_ change: Change) {
        let role: Role
        switch change.kind {
        case .promote: role = .voter
        case .demote: role = .replica
        case .replace:
            guard groups.contains(where: { isVoter(change.joiningNode.node, in: $0.key) }) else {
                return
            }
            role = .voter
        case .join, .remove, .leave, .transfer: return
        }
        nodes.update(change.joiningNode.node) {
            $0.role = role
            $0.roleIsSet = true
        }
    }
}
