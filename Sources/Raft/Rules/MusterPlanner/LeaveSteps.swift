internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 4.2, 4.6 and 6.9: the steps that remove a node from a group. The node first hands over its
/// leadership, then leaves the group, and finally its server is stopped.
struct LeaveSteps: PlannerComponent {
    let context: SeatContext

    init(_ context: SeatContext) { self.context = context }

    private var stepCommands: StepCommands { StepCommands(context) }
    private var protectedCopies: ProtectedCopies { ProtectedCopies(situation) }

    /// Transfers the leadership to the node if it is meant to lead. Otherwise the node is leaving,
    /// and the leadership goes to another voter.
    func verdictTransferringLeadership() throws(RefusalError) -> Verdict {
        let targets = LeadershipTargets(observedGroup)
        if seat.want == .leader {
            if let refusal = targets.refusalIfUnsupported {
                return .act(eventsFailingStep(refusal))
            }
            return try verdictIssuingTransfer(to: node)
        }
        try throwIfRefused(observedGroup.refusalIfViewIsUnusable ?? targets.refusalIfUnsupported)
        let candidates = targets.candidates(insteadOf: node)
        if candidates.isEmpty {
            throw RefusalError(targets.refusalBecauseNoVoterCanLead(insteadOf: node))
        }
        // Each attempt tries the next candidate.
        return try verdictIssuingTransfer(to: candidates[Int(step.attempt - 1) % candidates.count])
    }

    private func verdictIssuingTransfer(to target: NodeID) throws(RefusalError) -> Verdict {
        try stepCommands.verdictIssuingCommandToLeader(
            .transferLeadership(to: target), within: policy.transferLimit,
            stepCommands.prove(.transfer, of: target))
    }

    func verdictRemovingMember() throws(RefusalError) -> Verdict {
        try throwIfRefused(
            refusalIfNotSilent ?? ReplacementOrder(context).refusalIfSuccessorIsNotReady)
        try throwIfRefused(refusalIfSecondMemberGoesFirst ?? refusalByProtectedGroups)
        let voterRemoval: Proof.Change = seat.instead == nil ? .removeVoter : .replaceVoter
        return try stepCommands.verdictChangingMembers(
            observedGroup.isVoter(node) ? voterRemoval : .removeLearner, .removeMember)
    }

    /// Removes the member that a failed or cancelled join has added.
    func verdictRemovingNewcomer() throws(RefusalError) -> Verdict {
        try throwIfRefused(
            protectedCopies.refusalIfLastCopiesAreMissing(on: node, accepting: departingDisk.risks)
                ?? (leavesEngineCluster
                    ? protectedCopies.refusalToRollBackJoin(departingDisk) : nil))
        return try stepCommands.verdictChangingMembers(
            observedGroup.isSurplusVoterWithoutData(seat) ? .removeVoter : .removeLearner,
            .removeMember)
    }

    func verdictStoppingServer() throws(RefusalError) -> Verdict {
        if options.mayAbandonStop {
            // The node counts as a member until its unwanted learners are removed.
            let learners = seats.all.filter {
                $0.node == node && $0.want == .givenUp && cluster.isInProgress($0)
            }
            if let wait = waitBuilder.waitForActiveSeats(learners) { return wait }
            if cluster.isMember(node) { return .act(eventsFailingStep(.alreadyMember(node))) }
            if !situation.canReceiveStopCommand(seat.who) {
                return .act(eventsFailingStep(.nodeDown(node)))
            }
        }
        return try stepCommands.verdictCommandingWholeNode(.stop, .stopMember)
    }

    private var departingDisk: DepartingDisk { options.diskOfNodeChange.withDisk(node, on: store) }

    /// Rule 1.12: the refusal while the group lists a dead second member of the node. If the node
    /// left first, the second member would be listed under the node's name in the middle of this
    /// change.
    private var refusalIfSecondMemberGoesFirst: Refusal? {
        guard options.removesWholeNode else { return nil }
        let dead = SecondMembers(cluster).all(of: node).map(\.node).first {
            observedGroup.recordedState.has($0)
                && ServerLiveness(situation).refusalIfLeaderReaches($0) == nil
        }
        return dead.map { .slotTaken($0) }
    }

    /// The refusal if protected groups need the node's copies. They are not checked if the node
    /// only loses one replica, and its server keeps running.
    private var refusalByProtectedGroups: Refusal? {
        if options.removesWholeNode {
            if let copies = SecondMemberCopies(context) { return copies.refusalToRemove }
            return protectedCopies.refusalToIssueCommand(for: options.diskOfOwningChange)
        }
        return leavesEngineCluster ? protectedCopies.refusalToIssueCommand(for: departingDisk) : nil
    }

    /// Whether removing the node from this group also removes its server from the engine's cluster.
    private var leavesEngineCluster: Bool {
        groups.count == 1 && !observedGroup.capabilities().sharesServer
    }

    /// For a removal because of silence: refuses while removals are suspended, or if the leader has
    /// contact with the member again. Once the member has begun to leave its groups, contact no
    /// longer stops the removal.
    private var refusalIfNotSilent: Refusal? {
        guard options.removesOnlyWhileSilent else { return nil }
        if let refusal = cluster.refusalIfRemovalsAreSuspended, !options.overrides.contains(.frozen)
        {
            return refusal
        }
        guard let leader = observedGroup.leader, let age = observedGroup.view(of: node)?.contactAge,
            age <= policy.lease, !seats.hasBegunRemoval(options.diskOfOwningChange.node)
        else { return nil }
        let silence = ServerLiveness(situation).silenceDuration(of: node)
        return .stillInContact(in: group, node, leader.node, silence, age)
    }
}
