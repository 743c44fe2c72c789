internal import MusterModel

extension ClusterState {
    mutating func apply(_ event: MoveEvent) {
        switch event {
        case .started(let group, let move, _):
            let replicas = UInt32(clamping: replicas(of: group))
            let (now, policy) = (at, policy ?? Policy())
            groups.update(group) {
                // A person who starts the move begins a new series.
                let earlier = move.change.principal == nil ? $0.repetition : nil
                $0.repetition = Repetition(.init(move), at: now, after: earlier, policy)
                $0.move = move
                $0.setback = nil
                if replicas > 0 { $0.desired = replicas }
            }
            if move.why == .leaders { beginTrial(of: move.change.node) }
        case .ended(let group, let refusal):
            release(.move(group))
            if let move = groups[group]?.move { learn(from: move, in: group, refusal) }
            let until = at + (policy ?? Policy()).stallRetry
            let now = at
            groups.update(group) { state in
                state.repetition?.last = now
                if refusal == nil { state.repetition = nil }
                // Its newcomer was held or taken away, so the move has not been tried.
                if refusal?.isNoFailure == true, let new = state.move?.newNode,
                    refusal?.nodes == [new],
                    let count = state.repetition?.count, count > 0
                {
                    state.repetition?.count = count - 1
                }
                // A move that is no longer needed has not failed.
                if let refusal, !refusal.isNoFailure,
                    let node = state.move?.change.joiner.node
                {
                    state.setback = Setback(node: node, refusal: refusal, until: until)
                }
                state.move = nil
            }
        }
    }

    /// The members of a group belong to the cluster, except on a disk that was removed. A client may
    /// have created the group there before the server stopped.
    mutating func admit(_ members: [Member]) {
        for member in members {
            if isOnRemovedDisk(member.node) { continue }
            nodes.update(member.node) { known in
                if member.isOn(known.identity.store) { known.isAdmitted = true }
            }
        }
    }

    /// Whoever is a member when replicas begin to be placed belongs to the cluster from then on. It may
    /// have no replica later.
    mutating func admitMembers(before old: Policy?) {
        if isPlaced == (old?.replicas ?? 0 > 0) { return }
        let isPlaced = isPlaced
        let members =
            isPlaced ? nodes.keys.filter { isMember($0) && !isOnRemovedDisk($0) } : nodes.keys
        for node in members { nodes.update(node) { $0.isAdmitted = isPlaced } }
        if !isPlaced { nodes.updateAll { $0.drained = nil } }
    }

    private func isOnRemovedDisk(_ node: NodeID) -> Bool {
        nodes.look(node) { $0.identity.store }.map { tombstones[$0] != nil } ?? false
    }
}

extension Refusal {
    /// Whether a move has ended because something else came first. A cancellation names its request.
    fileprivate var isNoFailure: Bool { code == .superseded && text.isEmpty }
}
