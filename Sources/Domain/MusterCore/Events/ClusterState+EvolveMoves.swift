internal import MusterModel

extension ClusterState {
    mutating func apply(_ event: MoveEvent) {
        switch event {
        case .started(let group, let move, _):
            let replicas = UInt32(clamping: replicas(of: group))
            groups.update(group) {
                $0.move = move
                $0.setback = nil
                if replicas > 0 { $0.desired = replicas }
            }
        case .ended(let group, let refusal):
            release(.move(group))
            let until = at + (policy ?? Policy()).stallRetry
            groups.update(group) { state in
                // A move that is no longer needed has not failed.
                if let refusal, refusal.code != .superseded,
                    let node = state.move?.change.joiner.node
                {
                    state.setback = Setback(node: node, refusal: refusal, until: until)
                }
                state.move = nil
            }
        }
    }

    /// The members of a group belong to the cluster.
    mutating func admit(_ members: [Member]) {
        for member in members {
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
        let members = isPlaced ? nodes.keys.filter { isMember($0) } : nodes.keys
        for node in members { nodes.update(node) { $0.isAdmitted = isPlaced } }
        if !isPlaced { nodes.updateAll { $0.drained = nil } }
    }
}
