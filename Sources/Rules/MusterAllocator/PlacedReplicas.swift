internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Section 8 of the rules, the strategy for sharded stores: each group has its replicas on some of the nodes.
struct PlacedReplicas: AllocationStrategy, AllocatingComponent {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    func asksForSeats(_ change: Change) -> Bool { change.kind != .join && !change.kind.isRemoval }

    func refusalToJoin(_ node: NodeID, as role: Role) -> Refusal? {
        if role == .voter { return nil }
        return .unsupported(node, "a \(role.rawValue) gets no replica of groups that are placed")
    }

    /// A join changes no group.
    var refusalIfViewsAreUnusable: Refusal? { nil }

    func isNeedless(_ join: Change, wanting seats: [Seat]) -> Bool {
        nodes[join.node].map { $0.isAdmitted && $0.role == join.role } ?? false
    }

    /// An admitted node needs nothing, unless its disk has lost entries. Then its replicas move away, and it
    /// gets none until a person has removed it and added it again.
    func verdict(onJoined known: NodeState) -> Verdict? {
        guard known.isAdmitted else { return nil }
        guard let lostEntries = known.regressed else { return .settled }
        let node = known.identity.node
        return cluster.isInAnyGroup(node)
            ? waits.forReplicas(toLeave: node) : .wait(waits.wait(for: lostEntries, since: now))
    }

    func refusalIfTooFewNodes(without node: NodeID, overrides: [Request.Override]) -> Refusal? {
        if overrides.contains(.belowFloor) { return nil }
        let others = placement.hosts.count { $0.key != node && $0.value.keeps }
        let lacking = groups.first { _, state in
            // A learner that is meant to stay a learner needs no successor.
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

    /// Automation always begins, so that the groups of a dead node are repaired. Only the end of its removal
    /// waits for protected groups.
    func refusalToBegin(removal: Change, for request: Request?) -> Refusal? {
        guard let request else { return nil }
        return refusalIfTooFewNodes(without: removal.node, overrides: request.overrides)
            ?? (request.overrides.contains(.frozen) ? nil : cluster.refusalIfRemovalsAreSuspended)
            ?? ProtectedCopies(situation).refusal(for: Departure(removal))
    }

    func groupsLeft(byRemovalOf node: NodeID) -> [GroupID] { [] }

    func waitForReplicas(toLeave node: NodeID) -> Verdict? { waits.forReplicas(toLeave: node) }

    func refusalToFinish(removal: Change) -> Refusal? {
        ProtectedCopies(situation).refusalOfCommand(for: Departure(removal))
    }

    /// A node lists only the groups of which it has a replica.
    func mayBeMember(_ known: NodeState, ofUnreported group: GroupID) -> Bool { true }

    func refusalToReplace(_ node: NodeID) -> Refusal? {
        .unsupported(node, "the replicas of a removed node move to other nodes; remove it instead")
    }

    func refusalToChangeRole(of node: NodeID) -> Refusal? {
        .unsupported(node, "replicas of placed groups all vote")
    }
}
