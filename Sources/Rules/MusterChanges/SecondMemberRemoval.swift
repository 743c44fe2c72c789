internal import MusterAllocator
internal import MusterIntents
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 1.12: when does Muster remove a node's second member, which is on a former disk?
///
/// That member is dead, so it leaves before the node's running member may. Its removal is a change
/// of its own, whose step checks the majority and the last copies.
///
/// For example, a stream has copies on n1, n3 and the second member of n3. The stream cannot spare
/// n3 until the second member has left, and the engine has rebuilt that copy.
struct SecondMemberRemoval: ComponentWithAllocator {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    /// For a node without a change: starts or awaits the removal of its second member. Nil if the
    /// node has none, or the policy leaves that member to an operator.
    func verdict(onOwner nodeState: NodeState) -> Verdict? {
        let node = nodeState.identity.node
        guard let member = SecondMembers(cluster).all(of: node).first else { return nil }
        if let wait = waitBuilder.waitForChange(of: member.node) { return wait }
        // Rule 1.7: the return of a removed disk is undone in every mode.
        let hasRemovedDisk = [member.store, nodeState.identity.store].contains {
            tombstones[$0] != nil
        }
        guard hasRemovedDisk || policy.replacement == .act else { return nil }
        if let refusal = automation.refusalIfHeldOrPaused(node) ?? refusalIfRunning(member) {
            return .wait(waitBuilder.wait(for: refusal, since: nodeState.started))
        }
        return .act(eventsStartingRemoval(of: member))
    }

    /// Starts the removal for which this change of the owner has to wait; nil if there is none.
    func verdict(before change: Change) -> Verdict? {
        guard change.kind.removesMember else { return nil }
        return SecondMembers(cluster).all(of: change.node)
            .first { changes[$0.node] == nil && refusalIfRunning($0) == nil }
            .map { .act(eventsStartingRemoval(of: $0)) }
    }

    /// Why an automatic removal has to end, so that automation decides again; nil if it goes on.
    func reasonToEnd(_ removal: Change) -> Refusal? {
        guard removal.reason == .policy, removal.requests.isEmpty else { return nil }
        let secondMembers = SecondMembers(cluster)
        guard let owner = secondMembers.owner(of: removal.node, on: removal.store)?.identity else {
            // The stop of a removed disk begins before the leader reports both members.
            guard let second = secondMembers.all(of: removal.node).first,
                cluster.nodes[removal.node].map(cluster.hasRejoinedWithRemovedDisk) == true,
                !seats.mayHaveLeftAnyGroup(removal.node)
            else { return nil }
            return .ended(second.node, .removalComesFirst)
        }
        let hasNameAgain = cluster.groups(of: owner.node).contains {
            groups[$0]?.has(owner.node, on: removal.store) == true
        }
        let isInUseAgain = owner.store == removal.store && !seats.mayHaveLeftAnyGroup(removal.node)
        if isInUseAgain { return .ended(owner.node, .sourceReturned) }
        return hasNameAgain && !cluster.isMember(removal.node)
            ? .ended(removal.node, .noLongerMember) : nil
    }

    /// The events that end the removal of a second member, and record its disk as a replaced disk of
    /// the owner. Nil for other changes, and if that record would end a change of the owner.
    func eventsCompleting(_ removal: NodeChange) -> NonEmptyEvents? {
        let change = removal.change
        guard change.kind.isRemoval, cluster.allocation.replacesLostDisksInPlace,
            let owner = SecondMembers(cluster).owner(of: change.node, on: change.store),
            changes[owner.identity.node] == nil, owner.removal == nil
        else { return nil }
        let removed = NodeEvent.removed(owner.identity.node, store: change.store, reason: .replaced)
        return removal.eventsToEnd(nil).appending([.node(removed)])
    }

    /// The groups that an operator has given up for the node while it had a second member. The engine
    /// may create them again on the node's returned disk, so the consent covers that disk too.
    func groupsGivenUp(for node: NodeID) -> [String] {
        guard let nodeState = nodes[node], cluster.hasRejoinedWithRemovedDisk(nodeState),
            cluster.hasDisplacedOwnSuccessor(nodeState)
        else { return [] }
        return nodeState.lastCopies?.risks.groups ?? []
    }

    /// The former disk may be in use on another machine.
    private func refusalIfRunning(_ member: Change.NodeOnDisk) -> Refusal? {
        ServerLiveness(situation).refusalIfLeaderReaches(member.node)
    }

    private func eventsStartingRemoval(of member: Change.NodeOnDisk) -> NonEmptyEvents {
        let removal = Change(
            .remove, of: member.node, on: member.store, role: .voter, because: .policy,
            in: situation)
        return NodeChange(allocator, removal).eventsToStart()
    }
}
