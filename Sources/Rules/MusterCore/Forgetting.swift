internal import MusterAdmission
internal import MusterAllocator
internal import MusterChanges
internal import MusterModel
internal import MusterPermits
internal import MusterReports
internal import MusterState
internal import MusterVerdicts

/// `muster forget`: takes a node that is gone, or a cluster that was created by mistake, out of the state.
///
/// It changes no group, so it is refused for everything that may still be a member. Whoever waits for something
/// that is forgotten gets an answer.
struct Forgetting: AllocatingComponent {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    /// Forgets a node. The record of its removed disk stays, so that the disk is not admitted again.
    func forget(_ node: NodeID, by request: RequestID) throws(Obstacle) -> [Event] {
        let admission = RequestAdmission(situation)
        try refuse(admission.refusalIfUnknown(node))
        let isMember = cluster.isMember(node)
        guard let known = nodes[node], !isMember, known.liveness != .up else {
            throw Obstacle(isMember ? .stillMember(node) : .stillUp(node))
        }
        if let group = unreportedGroupShared(by: known) {
            throw Obstacle(.maybeMember(in: group, node))
        }
        guard let change = changes[node] else {
            try refuse(admission.refusalIfBusy(node))
            return end(of: known)
        }
        if !change.isStalled { throw Obstacle(.busy(node, with: change, at: now)) }
        return [.change(.ended(node, .supersededBy(node, request.text)))] + end(of: known)
    }

    /// Forgets the cluster. No node may be up, and the cluster must have no policy or no members.
    func forgetCluster(by request: RequestID) throws(Obstacle) -> [Event] {
        if let node = nodes.first(where: { $0.value.liveness == .up && !$0.value.stopAnnounced }) {
            throw Obstacle(.stillUp(node.key))
        }
        if situation.isManaged, let node = nodes.keys.first(where: { cluster.isMember($0) }) {
            throw Obstacle(.stillMember(node))
        }
        let reason = Refusal.supersededBy(nil, request.text)
        var events = changes.values.flatMap { NodeChange(allocator, $0).end(reason).all }
        events += cluster.drains.map { .request(.completed($0.request, reason)) }
        events += cluster.waiting.flatMap { $0.refused(reason).all }
        events += nodes.values.flatMap(end(of:))
        events += groups.keys.flatMap { GroupReports(situation).end(of: $0, by: .deleted($0)) }
        return events + [.cluster(.forgotten)]
    }

    private func end(of known: NodeState) -> [Event] {
        let node = known.identity.node
        return known.endOfAllPermits + AddressRepair(situation, known).end(.unknownNode(node))
            + [.node(.forgotten(node))]
    }

    /// A group whose members are not known yet, and that both this node and another one list. The node may be
    /// a member of it, or its leader.
    private func unreportedGroupShared(by known: NodeState) -> GroupID? {
        known.groups.lazy.map(\.group).first { group in
            groups[group]?.configuration == nil
                && nodes.contains { other, state in
                    other != known.identity.node && state.listed(group) != nil
                }
        }
    }
}
