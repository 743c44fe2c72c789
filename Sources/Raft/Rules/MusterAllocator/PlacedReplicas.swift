internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Section 8 of the rules, the strategy for sharded stores: each group has its replicas on some of
/// the nodes.
struct PlacedReplicas: AllocationStrategy, ComponentWithAllocator {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    func requestsSeatsDirectly(_ change: Change) -> Bool {
        change.kind != .join && !change.kind.isRemoval
    }

    func refusalToJoin(_ node: NodeID, as role: Role) -> Refusal? {
        if role == .voter { return nil }
        return .unsupported(node, "a \(role.rawValue) gets no replica of groups that are placed")
    }

    /// Always nil, because with this strategy a join changes no group.
    var refusalIfViewsAreUnusable: Refusal? { nil }

    func isUnnecessary(_ join: Change, wanting seats: [Seat]) -> Bool {
        nodes[join.node].map { $0.isAdmitted && $0.role == join.role } ?? false
    }

    /// An admitted node needs no further join. If its disk has lost log entries, its replicas move
    /// away, and an operator has to remove the node and add it again.
    func verdict(onJoined nodeState: NodeState) -> Verdict? {
        guard nodeState.isAdmitted else { return nil }
        guard let lostEntries = cluster.disk(of: nodeState).missingEntries else { return .settled }
        let node = nodeState.identity.node
        return cluster.isInAnyGroup(node)
            ? waitBuilder.waitForReplicas(toLeave: node)
            : .wait(waitBuilder.wait(for: lostEntries, since: now))
    }

    func refusalIfTooFewNodes(without node: NodeID, overrides: [Request.Override]) -> Refusal? {
        if overrides.contains(.belowFloor) { return nil }
        let others = placement.hosts.count { $0.key != node && $0.value.mayKeepReplicas }
        let lacking = groups.first { _, state in
            // A permanent learner is not moved to another node, so it needs no spare node.
            let isReplica = nodes[node]?.role ?? .voter == .voter || state.voters.contains(node)
            return state.has(node) && isReplica
                && others < cluster.replicas(of: state, without: node)
        }
        return lacking.map { group, state in
            Refusal.tooFewNodes(
                in: group, node, UInt32(clamping: others),
                UInt32(clamping: cluster.replicas(of: state, without: node)))
        }
    }

    /// An automatic removal is never refused here, so that the groups of a dead node get repaired.
    /// `refusalToFinish` checks the protected groups later.
    func refusalToBegin(removal: Change, for request: Request?) -> Refusal? {
        guard let request else { return nil }
        return refusalIfTooFewNodes(without: removal.node, overrides: request.overrides)
            ?? (request.overrides.contains(.frozen) ? nil : cluster.refusalIfRemovalsAreSuspended)
            ?? ProtectedCopies(situation).refusalToRemove(disk: DepartingDisk(removal))
    }

    func groupsNeedingProof(byRemovalOf node: NodeID) -> [GroupID] { [] }

    func waitForReplicas(toLeave node: NodeID) -> Verdict? {
        waitBuilder.waitForReplicas(toLeave: node)
    }

    func refusalToFinish(removal: Change) -> Refusal? {
        ProtectedCopies(situation).refusalToIssueCommand(for: DepartingDisk(removal))
    }

    /// Always true, because with this strategy a node lists only groups of which it has a replica.
    func mayBeMember(_ nodeState: NodeState, ofUnreported group: GroupID) -> Bool { true }

    func refusalToReplace(_ node: NodeID) -> Refusal? {
        .unsupported(node, "the replicas of a removed node move to other nodes; remove it instead")
    }

    func refusalToChangeRole(of node: NodeID) -> Refusal? {
        .unsupported(node, "replicas of placed groups all vote")
    }
}
