internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 4.2, 4.6 and 6.9: the steps that take a node out of a group. It hands over its leadership, leaves
/// the group, and is stopped last.
struct ExitSteps: StepRule {
    let work: SeatWork

    init(_ work: SeatWork) { self.work = work }

    private var commands: StepCommands { StepCommands(work) }
    private var copies: ProtectedCopies { ProtectedCopies(situation) }

    /// Gives the leadership to the node if the seat wants that, and otherwise takes it away from the node.
    func transferLeadership() throws(Obstacle) -> Verdict {
        let targets = LeadershipTargets(observed)
        if seat.want == .leader {
            if let refusal = targets.refusalIfUnsupported { return .act(fail(refusal)) }
            return try transfer(to: node)
        }
        try refuse(observed.refusalIfViewIsUnusable ?? targets.refusalIfUnsupported)
        let able = targets.candidates(insteadOf: node)
        if able.isEmpty { throw Obstacle(targets.refusalWithoutCandidate(insteadOf: node)) }
        // Each attempt tries the next candidate.
        return try transfer(to: able[Int(step.attempt - 1) % able.count])
    }

    private func transfer(to target: NodeID) throws(Obstacle) -> Verdict {
        try commands.forLeader(
            .transferLeadership(to: target), within: policy.transferLimit,
            commands.prove(.transfer, of: target))
    }

    func removeMember() throws(Obstacle) -> Verdict {
        try refuse(refusalIfNotSilent ?? ReplacementOrder(work).refusalIfSuccessorIsNotReady)
        try refuse(refusalByProtectedGroups)
        let ofVoter: Proof.Change = seat.instead == nil ? .removeVoter : .replaceVoter
        return try commands.changeMembers(
            observed.isVoter(node) ? ofVoter : .removeLearner, .removeMember)
    }

    /// Takes a newcomer out again that was given up.
    func takeBackNewcomer() throws(Obstacle) -> Verdict {
        try refuse(
            copies.refusalIfLastCopiesAreMissing(on: node, accepting: departure.risks)
                ?? (leavesEngine ? copies.refusalToTakeBack(departure) : nil))
        return try commands.changeMembers(
            observed.isUselessVoter(seat) ? .removeVoter : .removeLearner, .removeMember)
    }

    func stopServer() throws(Obstacle) -> Verdict {
        // A seat without an owner stops the server of a join that was given up, after its learners have left.
        // Nobody waits for that stop, so it is not tried again if the node is a member or is silent.
        if seat.owner == nil {
            let learners = seats.all.filter {
                $0.node == node && $0.want == .givenUp && cluster.isOpen($0)
            }
            if let wait = waits.forActiveSeats(learners) { return wait }
            if cluster.isMember(node) { return .act(fail(.alreadyMember(node))) }
            if !situation.canReceiveStop(seat.who) { return .act(fail(.nodeDown(node))) }
        }
        return try commands.forWholeNode(.stop, .stopMember)
    }

    private var departure: Departure { terms.departureOfNode.of(node, on: store) }

    /// Why protected groups need the member. They do not matter if only one replica leaves, and the server
    /// stays for other groups.
    private var refusalByProtectedGroups: Refusal? {
        if seat.owner == .change(node) {
            return copies.refusalOfCommand(for: terms.departureOfOwner)
        }
        return leavesEngine ? copies.refusalOfCommand(for: departure) : nil
    }

    /// Whether the server leaves the engine's cluster together with this group.
    private var leavesEngine: Bool { groups.count == 1 && !observed.capabilities().sharesServer }

    /// Why a member that leaves for its silence has to stay: removals are suspended, or the leader has contact
    /// with it. Contact does not matter any more once the member has begun to leave its groups.
    private var refusalIfNotSilent: Refusal? {
        guard terms.needsSilence else { return nil }
        if let refusal = cluster.refusalIfRemovalsAreSuspended, !terms.overrides.contains(.frozen) {
            return refusal
        }
        guard let leader = observed.leader, let age = observed.view(of: node)?.contactAge,
            age <= policy.lease, !seats.hasBegunToTakeOut(terms.departureOfOwner.node)
        else { return nil }
        let silence = ServerSigns(situation).silence(of: node)
        return .stillInContact(in: group, node, leader.node, silence, age)
    }
}
