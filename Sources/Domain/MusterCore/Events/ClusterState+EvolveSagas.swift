internal import MusterModel

extension ClusterState {
    mutating func apply(_ event: SagaEvent) {
        let now = at
        switch event {
        case .started(let saga, _):
            begin(saga)
            if saga.kind == .join && saga.reason == .request {
                // A node that is added by request after it left should stay.
                nodes.update(saga.node) { $0.leaving = false }
            }
            drop(.busy(saga.node, with: saga, at: now)) {
                $0.node == saga.node || $0.node == saga.joiner.node
            }
        case .stalled(let node, let refusal, let retryAt):
            sagas.update(node) { $0.phase = .stalled(refusal, retryAt: retryAt) }
            nodes.update(node) { $0.repetition?.last = now }
        case .superseded: break
        case .ended(let node, let refusal):
            guard let progress = progress(of: .saga(node)) else { return }
            let saga = progress.record
            if saga.kind == .replace ? hasReplaced(progress) : refusal == nil { takeRole(saga) }
            if saga.kind.isRemoval, progress.whole?.name == .done, refusal == nil {
                tombstones.update(saga.store) { $0.stopped = true }
            }
            endSaga(of: node)
        }
    }

    mutating func endSaga(of node: NodeID) {
        // The attempt of a stalled change has ended before.
        if sagas.look(node, { $0.isStalled }) == false {
            nodes.update(node) { [at] in $0.repetition?.last = at }
        }
        sagas[node] = nil
        release(.saga(node))
    }

    /// The seats of the change follow in an event of their own.
    private mutating func begin(_ saga: Saga) {
        count(saga)
        release(.saga(saga.node))
        sagas[saga.node] = saga
        // The newcomer's own join continues as part of the replacement.
        if let newcomer = saga.newcomer, newcomer.node != saga.node { endSaga(of: newcomer.node) }
        nodes.update(saga.node) { node in
            if saga.kind == .join {
                node.role = saga.role
                node.refused = nil
                if saga.reason == .request { node.roleIsSet = true }
                if !saga.requests.isEmpty { node.removedFrom = [] }
            } else if !saga.kind.isSuperseded {
                node.removal = nil
            }
        }
    }

    /// Counts the beginning of a change. A new request begins a new series.
    private mutating func count(_ saga: Saga) {
        let isAsked =
            saga.requests.last != nil && saga.requests.last != sagas[saga.node]?.requests.last
        let (now, policy) = (at, policy ?? Policy())
        nodes.update(saga.node) {
            $0.repetition = Repetition(
                .init(saga), at: now, after: isAsked ? nil : $0.repetition, policy)
        }
    }

    /// Whether the newcomer of a replacement was promoted in a group. Then its role is voter,
    /// however the replacement ends.
    func hasReplaced(_ progress: SagaView) -> Bool {
        let saga = progress.record
        return progress.steps.contains { group, step in
            (step.removed && step.name == .done || !saga.isInPlace)
                && isVoter(saga.joiner.node, in: group)
        }
    }

    /// A role that a request has set is kept when the node starts again.
    mutating func takeRole(_ saga: Saga) {
        let role: Role
        switch saga.kind {
        case .promote: role = .voter
        case .demote: role = .replica
        case .replace:
            guard groups.contains(where: { isVoter(saga.joiner.node, in: $0.key) }) else { return }
            role = .voter
        case .join, .remove, .leave, .transfer: return
        }
        nodes.update(saga.joiner.node) {
            $0.role = role
            $0.roleIsSet = true
        }
    }
}
