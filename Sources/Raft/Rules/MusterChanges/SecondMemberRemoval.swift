internal import MusterAllocator
internal import MusterIntents
internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 1.12: when does Muster remove a node's second member?
///
/// If a group lists two disks of one node, the member on the former disk is the *second member*,
/// and the node is its *owner*. The second member is dead, so it has to leave before the owner
/// does. Its removal is a separate change, whose `remove` step checks the majority and the last
/// copies.
///
/// For example, a stream has copies on n1, n3 and the second member of n3. The stream cannot spare
/// n3 until the second member has left, and the engine has rebuilt that copy.
struct SecondMemberRemoval: ComponentWithAllocator {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    /// For a node without a change: starts or awaits the removal of its second member. Nil if the
    /// node has none, or the policy leaves that member to an operator.
    func verdict(onSecondMemberOf nodeState: NodeState) -> Verdict? {
        let node = nodeState.identity.node
        guard let member = SecondMembers(cluster).all(of: node).first else { return nil }
        if let wait = waitBuilder.waitForChange(of: member.node) { return wait }
        // Rule 1.7: if either disk was removed before, remove the second member in every mode.
        // Otherwise the policy has to allow automatic replacements.
        let hasRemovedDisk = [member.store, nodeState.identity.store].contains {
            tombstones[$0] != nil
        }
        guard hasRemovedDisk || policy.replacement == .act else { return nil }
        if let refusal = automation.refusalIfHeldOrPaused(node) ?? refusalIfRunning(member) {
            return .wait(waitBuilder.wait(for: refusal, since: nodeState.started))
        }
        return .act(eventsStartingRemoval(of: member))
    }

    /// If `change` removes or replaces a node, starts the removal of that node's second member,
    /// which has to leave first. Nil if no such removal can start.
    func verdictStartingRemoval(before change: Change) -> Verdict? {
        guard change.kind.removesMember else { return nil }
        return SecondMembers(cluster).all(of: change.node)
            .first { changes[$0.node] == nil && refusalIfRunning($0) == nil }
            .map { .act(eventsStartingRemoval(of: $0)) }
    }

    /// Why an automatic removal of a second member or of its owner has to end, so that automation
    /// decides again; nil if the removal continues.
    func reasonToEnd(_ removal: Change) -> Refusal? {
        guard removal.reason == .policy, removal.requests.isEmpty else { return nil }
        let secondMembers = SecondMembers(cluster)
        guard let owner = secondMembers.owner(of: removal.node, on: removal.store)?.identity else {
            // This change removes an ordinary node. If that node has rejoined with a removed disk,
            // the change may have begun before the leader reported the second member. End the
            // change then, so that the second member leaves first.
            guard let second = secondMembers.all(of: removal.node).first,
                cluster.nodes[removal.node].map(cluster.hasRejoinedWithRemovedDisk) == true,
                !seats.mayHaveLeftAnyGroup(removal.node)
            else { return nil }
            return .ended(second.node, .removalComesFirst)
        }
        let isDiskListedUnderOwnerName = cluster.groups(of: owner.node).contains {
            groups[$0]?.has(owner.node, on: removal.store) == true
        }
        let ownerUsesDiskAgain =
            owner.store == removal.store && !seats.mayHaveLeftAnyGroup(removal.node)
        if ownerUsesDiskAgain { return .ended(owner.node, .sourceReturned) }
        return isDiskListedUnderOwnerName && !cluster.isMember(removal.node)
            ? .ended(removal.node, .noLongerMember) : nil
    }

    /// The events that end the removal of a second member, and record its disk as a replaced disk of
    /// the owner. Nil for other changes, and if that record would end a change of the owner.
    func eventsCompleting(_ removal: NodeChange) -> NonEmptyEvents? {
        let change = removal.change
        guard change.kind.isRemoval, strategy.replaces(change.node),
            let owner = SecondMembers(cluster).owner(of: change.node, on: change.store),
            changes[owner.identity.node] == nil, owner.removal == nil
        else { return nil }
        let removed = NodeEvent.removed(owner.identity.node, store: change.store, reason: .replaced)
        let missing = CopyRebuilding(situation).refusalIfCopiesAreMissing(after: change)
        return NonEmptyEvents(.change(.ended(change.node, nil)))
            .appending(change.eventsAnsweringRequests(missing) + [.node(removed)])
    }

    /// For a node whose replaced disk has returned and displaced its newer disk: the protected
    /// groups whose loss an operator has already accepted. Empty for other nodes. The engine may
    /// create these groups again on the returned disk, so the acceptance covers that disk too.
    func groupsWithAcceptedLoss(for node: NodeID) -> [String] {
        guard let nodeState = nodes[node], cluster.hasRejoinedWithRemovedDisk(nodeState),
            cluster.isStillNeededAfterReturnOnReplacedDisk(nodeState)
        else { return [] }
        return nodeState.lastCopies?.risks.groups ?? []
    }

    /// The refusal if a leader reaches the second member. Its disk may then be in use on another
    /// machine.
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
