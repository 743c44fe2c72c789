package import MusterModel

extension ClusterState {
    mutating func apply(_ event: MoveEvent) {
        switch event {
        case .started(let group, let move, _):
            let replicas = UInt32(clamping: replicas(of: group))
            let (now, policy) = (at, policy ?? Policy())
            groups.update(group) {
                // If an operator starts the move, the count of failed attempts starts again at
                // zero.
                let earlier = move.change.principal == nil ? $0.repetition : nil
                $0.repetition = AttemptSeries(.init(move), at: now, after: earlier, policy)
                $0.move = move
                $0.setback = nil
                if replicas > 0 { $0.desired = replicas }
            }
            if move.why == .leaders { beginLeadershipProbation(of: move.change.node) }
        case .ended(let group, let refusal):
            releaseSeats(.move(group))
            if let move = groups[group]?.move { recordOutcome(of: move, in: group, refusal) }
            let until = at + (policy ?? Policy()).stallRetry
            let now = at
            groups.update(group) { state in
                state.repetition?.last = now
                if refusal == nil { state.repetition = nil }
                // Do not count the attempt if the move ended because its target became ineligible,
                // for example by a hold.
                if refusal?.endingCause != nil, let new = state.move?.newNode,
                    refusal?.nodes == [new],
                    let count = state.repetition?.count, count > 0
                {
                    state.repetition?.count = count - 1
                }
                // A move that is no longer needed has not failed.
                if let refusal, refusal.endingCause == nil,
                    let node = state.move?.change.joiningNode.node
                {
                    state.setback = FailedMove(node: node, refusal: refusal, until: until)
                }
                state.move = nil
            }
        }
    }

    /// Marks the members of a group as members of the cluster. Nodes on a removed disk are skipped:
    /// a client may have created the group on such a node just before its server was stopped.
    mutating func markAsAdmitted(_ members: [Member]) {
        for member in members {
            if isOnRemovedDisk(member.node) { continue }
            nodes.update(member.node) { nodeState in
                if member.isOn(nodeState.identity.store) { nodeState.isAdmitted = true }
            }
        }
    }

    /// Updates `isAdmitted` when the policy switches replica placement on or off. With placement,
    /// this flag keeps a node in the cluster even while it has no replica.
    mutating func updateAdmissionAfterPolicyChange(before old: Policy?) {
        let tracksAdmission = isPlaced
        if tracksAdmission == (old?.replicas ?? 0 > 0) { return }
        let members =
            tracksAdmission
            ? nodes.keys.filter { isMember($0) && !isOnRemovedDisk($0) } : nodes.keys
        for node in members { nodes.update(node) { $0.isAdmitted = tracksAdmission } }
        if !tracksAdmission { nodes.updateAll { $0.drained = nil } }
    }

    /// Whether the node's present disk was removed from the cluster.
    package func isOnRemovedDisk(_ node: NodeID) -> Bool {
        nodes.look(node) { $0.identity.store }.map { tombstones[$0] != nil } ?? false
    }
}
