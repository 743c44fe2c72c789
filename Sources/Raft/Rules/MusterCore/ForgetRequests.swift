internal import MusterAdmission
internal import MusterAllocator
internal import MusterChanges
internal import MusterModel
internal import MusterPermits
internal import MusterReports
internal import MusterState
internal import MusterVerdicts

/// `muster forget`: takes a node that is gone, or a cluster that was created by mistake, out of the
/// state.
///
/// The request changes no group, so it is refused for a node that may still be a member. All
/// requests that wait for the forgotten node or cluster are answered.
struct ForgetRequests: ComponentWithAllocator {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    /// Forgets a node. The record of its removed disk stays, so that the disk is not admitted
    /// again.
    func eventsForgettingNode(_ node: NodeID, by request: RequestID) throws(RefusalError) -> [Event]
    {
        let requestAdmission = RequestAdmission(situation)
        try throwIfRefused(requestAdmission.refusalIfUnknown(node))
        let isMember = cluster.isMember(node)
        guard let nodeState = nodes[node], !isMember, !nodeState.agent.isHeard else {
            throw RefusalError(isMember ? .stillMember(node) : .stillUp(node))
        }
        if let group = sharedGroupWithUnknownMembers(of: nodeState) {
            throw RefusalError(.maybeMember(in: group, node))
        }
        guard let change = changes[node] else {
            try throwIfRefused(requestAdmission.refusalIfBusy(node))
            return eventsDroppingNode(of: nodeState)
        }
        if !change.isStalled { throw RefusalError(.busy(node, with: change, at: now)) }
        return [.change(.ended(node, .supersededBy(node, request.text)))]
            + eventsDroppingNode(of: nodeState)
    }

    /// Forgets the cluster. No node may be up, and the cluster must have no policy or no members.
    func eventsForgettingCluster(by request: RequestID) throws(RefusalError) -> [Event] {
        if let node = nodes.first(where: { $0.value.agent == .works }) {
            throw RefusalError(.stillUp(node.key))
        }
        if situation.hasPolicy, let node = nodes.keys.first(where: { cluster.isMember($0) }) {
            throw RefusalError(.stillMember(node))
        }
        let reason = Refusal.supersededBy(nil, request.text)
        var events = changes.values.flatMap { NodeChange(allocator, $0).eventsToEnd(reason).all }
        events += cluster.drains.map { .request(.completed($0.request, reason)) }
        events += cluster.waiting.flatMap { $0.rejectionEvents(reason).all }
        events += nodes.values.flatMap(eventsDroppingNode(of:))
        events += groups.keys.flatMap {
            GroupReports(situation).eventsEndingGroup($0, by: .deleted($0))
        }
        return events + [.cluster(.forgotten)]
    }

    private func eventsDroppingNode(of nodeState: NodeState) -> [Event] {
        let node = nodeState.identity.node
        return nodeState.eventsEndingAllPermits
            + AddressRepair(situation, nodeState).eventsToEnd(.unknownNode(node))
            + [.node(.forgotten(node))]
    }

    /// A group that this node and another node both host, but whose members are not known yet. The
    /// node may still be a member of that group.
    private func sharedGroupWithUnknownMembers(of nodeState: NodeState) -> GroupID? {
        nodeState.groups.lazy.map(\.group).first { group in
            groups[group]?.configuration == nil
                && nodes.contains { other, state in
                    other != nodeState.identity.node && state.listed(group) != nil
                }
        }
    }
}
