internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 8.2 to 8.5: which groups have a lost replica, too few replicas or too many, and which move
/// repairs each of them?
///
/// For example, n3 is being removed, and has replicas of g1 and g2. Another voter of g2 is down as
/// well, so g2 is repaired first.
struct Repairs: ComponentWithAllocator {
    let allocator: Allocator

    init(_ allocator: Allocator) { self.allocator = allocator }

    /// Plans a repair for each group that needs one, starting with the group that tolerates the
    /// fewest failures. Groups whose moves have failed come last, so that one faulty group cannot
    /// block the target nodes.
    func plan(atMost limit: Int, for initiator: MovePlanning.Initiator) -> MovePlanning.Plan {
        let groups = groups
        let due = positionsOfSuspectGroups.filter { index in
            groups.look(at: index) {
                $0.move == nil && !$0.isFullyReplicated(with: cluster.replicas(of: $0), placement)
            }
        }
        let ranked = due.map { index in
            groups.look(at: index) {
                let failures = failedTargets(of: $0).isEmpty ? 0 : $0.repetition?.count ?? 0
                return (failures, cluster.toleratedFailures(among: $0.voters), index)
            }
        }
        let planning = MovePlanning(allocator, for: initiator)
        return planning.plan(atMost: limit, in: ranked.sorted(by: <).map(\.2)) {
            group, state, placement in
            repairMove(of: group, state, placement, ignoresBackoff: initiator == .person)
                .map(MovePlanning.GroupNeed.choice)
                ?? .wait(planning.waitForTarget(in: group, placement))
        }
    }

    /// Whether placement counts on the member's vote.
    ///
    /// A server may be stopped or cut off while its agent is up. That alone moves no replica. But if
    /// the member has to leave anyway, its repair must go before a move that waits for its vote.
    func canVote(_ member: Member, in group: GroupID, on host: Placement.Host?) -> Bool {
        guard let host, host.canVote(as: member) else { return false }
        if host.mayKeepReplicas { return true }
        let silenceMax = policy.lease * Policy.downLeases
        return !ServerLiveness(situation).isUnreached(member.node, in: group, for: silenceMax)
    }

    /// The most urgent move that repairs the group's voters. A node that has lost its disk gets its
    /// replica back on the new disk if possible; otherwise another node gets it.
    ///
    /// - Parameters:
    ///   - learner: a learner of the group, which may be promoted as the new replica.
    ///   - ignoresBackoff: whether to ignore the backoff of a target that has just failed.
    func moveRepairingVoters(
        of group: GroupID, _ state: GroupState, _ placement: Placement,
        with learner: NodeID? = nil, ignoresBackoff: Bool = false
    ) -> Placement.ChosenMove? {
        let members = state.configuration?.members ?? []
        let onLostDisks = members.filter { member in
            member.role == .voter
                && placement.hosts.look(member.node) {
                    $0.mayKeepReplicas && !member.isOn($0.store)
                } == true
        }
        let returning = onLostDisks.first(where: placement.canRestoreReplicaOnNewDisk)
        // If a node with a new disk cannot take its replica back, move the replica elsewhere,
        // because the node may stay unfit for days. Wait only for a node that is held for
        // maintenance.
        let stranded = onLostDisks.first { !cluster.isHeld($0.node, at: now) }
        let unableToVote = members.filter { !canVote($0, in: group, on: placement.hosts[$0.node]) }
            .map(\.node)
        func chooseRepair(without failed: NodeID?) -> Placement.ChosenMove? {
            var requirements = Placement.TargetRequirements(
                bytes: state.bytes, excludedNode: failed)
            requirements.previouslyFailedNodes = failedTargets(of: state)
            if let returning {
                return RepairChooser(placement).repairMove(
                    for: state.voters, nodeWithNewDisk: returning.node, fallbackLearner: learner,
                    requirements)
            }
            if let stranded,
                let elsewhere = RepairChooser(placement).repairMove(
                    for: state.voters, nodeWithNewDisk: stranded.node, fallbackLearner: learner,
                    requirements)
            {
                return elsewhere
            }
            return RepairChooser(placement).repairMove(
                for: state.voters, wantedReplicas: cluster.replicas(of: state),
                preferredLearner: learner, requirements,
                unableToVote: unableToVote)
        }
        let failed = state.setback.flatMap {
            $0.isOfLeadershipTransfer || situation.hasReached($0.until) ? nil : $0
        }
        if let choice = chooseRepair(without: failed?.node) { return choice }
        // Rule 8.5: no other node can take the replica, so retry the failed node after a short
        // backoff.
        guard let failed, ignoresBackoff || situation.hasReached(failed.again(policy)) else {
            return nil
        }
        return chooseRepair(without: nil)
    }

    /// The most urgent repair of a group; nil if none is possible. Learners that Muster has not
    /// added are removed first, except one that can be promoted to fill a missing replica.
    private func repairMove(
        of group: GroupID, _ state: GroupState, _ placement: Placement, ignoresBackoff: Bool
    ) -> Placement.ChosenMove? {
        let learners = state.externallyAddedLearners(placement)
        let promotableLearner = learners.first {
            placement.canPromoteLearner($0)
                && placement.hosts[$0.node]?.hasDiskSpace(for: state.bytes) == true
        }
        let repair = moveRepairingVoters(
            of: group, state, placement, with: promotableLearner?.node,
            ignoresBackoff: ignoresBackoff)
        // Remove every externally added learner that the repair will not promote. A learner on the
        // target node is removed too, if the learner's disk was lost.
        if let other = learners.first(where: {
            $0 != promotableLearner || $0.node != repair?.target
        }) {
            return .init(source: other.node, target: nil, why: .surplus)
        }
        return repair
    }

    /// The positions of the groups that may need a repair. The search starts from the few nodes
    /// that leave or have lost a disk, which is cheaper than checking every group.
    private var positionsOfSuspectGroups: [Int] {
        let groups = groups
        guard cluster.index.isKept else { return Array(0..<groups.count) }
        var suspects = SortedMap<Int, Bool>()
        for node in nodesThatMayLoseReplicas {
            for position in cluster.groups(of: node).compactMap(groups.place(holding:)) {
                suspects[position] = true
            }
        }
        if cluster.allGroupsHaveTargetSize { return suspects.keys }
        let defaultReplicas = cluster.replicas
        return (0..<groups.count).filter { position in
            let hasTargetSize = groups.look(at: position) {
                $0.hasExactly(
                    voters: $0.ownReplicas == nil ? defaultReplicas : cluster.replicas(of: $0))
            }
            return !hasTargetSize || suspects.place(holding: position) != nil
        }
    }

    /// The nodes that may keep no replica, that have lost a disk, or that have a change. This does not
    /// use `placement`, which is expensive and only needed if a group lacks its move.
    private var nodesThatMayLoseReplicas: [NodeID] {
        let cluster = cluster
        var found = changes.keys
        for (node, nodeState) in nodes
        where !cluster.keepsReplicas(node, nodeState)
            || cluster.isListedWithOtherDisk(node, than: nodeState.identity.store)
        {
            found.append(node)
        }
        return found
    }

    /// The nodes that have recently failed to take this group's replica.
    private func failedTargets(of state: borrowing GroupState) -> [NodeID] {
        state.repetition.flatMap { $0.isRecent(at: now, policy) ? $0.tried : nil } ?? []
    }
}

extension GroupState {
    /// The unwanted learners that were added without Muster. They occupy learner slots that moves
    /// need.
    func externallyAddedLearners(_ placement: Placement) -> [Member] {
        (configuration?.members ?? []).filter { member in
            member.role == .learner && member.node != move?.newNode
                && !placement.shouldStayInGroup(member)
        }
    }

    /// Whether the group has exactly `count` voters and no learner.
    fileprivate borrowing func hasExactly(voters count: Int) -> Bool {
        guard let members = configuration?.members else { return false }
        return members.count == count && members.allSatisfy { $0.role == .voter }
    }

    /// Whether the group has the target size, and all its members may stay where they
    /// are.
    fileprivate borrowing func isFullyReplicated(with replicas: Int, _ placement: Placement) -> Bool
    {
        var voters = 0
        for member in configuration?.members ?? [] {
            if !placement.shouldStayInGroup(member) { return false }
            if member.role == .voter { voters += 1 }
        }
        return voters == replicas
    }
}
