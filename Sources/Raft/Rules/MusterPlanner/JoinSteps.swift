internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 6.3 to 6.5: the steps that bring a node into a group. The data comes first, then the
/// membership, and the vote last.
struct JoinSteps: PlannerComponent {
    let context: SeatContext

    init(_ context: SeatContext) { self.context = context }

    private var stepCommands: StepCommands { StepCommands(context) }
    private var newcomerData: NewcomerData { NewcomerData(context) }

    /// The refusal if the joining node has an invalid identity, misses last copies of data, leads a
    /// separate group, or has unfit settings. Steps that remove the node are not affected.
    var refusalIfNewcomerIsInvalid: Refusal? {
        guard options.addsNewMember, step.name == .clear || step.name.isEntry,
            let nodeState = nodes[node], nodeState.identity.store == store
        else { return nil }
        return cluster.refusalIfIdentityIsInvalid(nodeState)
            ?? ProtectedCopies(situation)
            .refusalIfLastCopiesAreMissing(on: node, accepting: stepCommands.risksAcceptedForNode)
            ?? group.flatMap { cluster.strayView(node, in: $0) }?.refusal(of: node)
            ?? refusalIfSettingsDoNotFit(nodeState)
    }

    /// A server that has started has done its harm, and may be about to add itself.
    private func refusalIfSettingsDoNotFit(_ nodeState: NodeState) -> Refusal? {
        guard [.seed, .start, .learner].contains(step.name), !step.added else { return nil }
        return NewcomerFitness(situation).refusal(of: nodeState, overriding: options.overrides)
    }

    func verdictCopyingData() throws(RefusalError) -> Verdict {
        let proof = try stepCommands.prove(.sync, of: node)
        guard let source = observedGroup.leader?.node else { return waitForLeaderReport }
        let copies = situation.seatsCopyingData.compactMap { seat in
            if case .syncGroup(let from, _)? = seat.step.outstanding?.command.action {
                (node: seat.node, source: from)
            } else {
                nil
            }
        }
        let sameSource = copies.filter { $0.source == source }
        let isFull = copies.count >= Int(policy.concurrentSyncsMax)
        if isFull || sameSource.count >= Int(policy.concurrentSyncsPerSourceMax) {
            let limit = isFull ? policy.concurrentSyncsMax : policy.concurrentSyncsPerSourceMax
            let refusal = Refusal.syncSlot(
                in: group, (isFull ? copies : sameSource).map(\.node), limit,
                isFull ? "" : source.text)
            throw RefusalError(refusal, [proof])
        }
        return try stepCommands.verdictCommandingNode(
            .syncGroup(source: source, scope: .full), within: policy.copyLimit, [proof])
    }

    func verdictStartingServer() throws(RefusalError) -> Verdict {
        let capabilities = capabilities
        // If the node has one server for all groups, and that server is already being started for
        // another group, wait for that start.
        if capabilities.sharesServer,
            let other = seats.all.first(where: {
                $0.node == node && $0.step.name == .start && $0.step.hasCommand
            })
        {
            return waitBuilder.waitForSeat(other)
        }
        if capabilities.needsDataCopyBeforeStart {
            // Wait for a fresh report from the leader, to learn how far its log is compacted. For
            // an existing member, wait one lease longer, in case its agent reports that the server
            // already runs.
            let isMember = observedGroup.view(of: node) != nil
            let since = isMember ? step.since + policy.lease : step.since
            guard let leaderReport = observedGroup.latestLeaderReport,
                leaderReport.heard.appended > since
            else { return waitForLeaderReport }
            if !newcomerData.canCatchUpFromLeaderLog {
                return step.misses < 2 ? verdictSwitchingToStep(.seed) : verdictAfterLogCompaction()
            }
        }
        let addsVoter = capabilities.votesOnStart && observedGroup.view(of: node) == nil
        let proof = try stepCommands.prove(addsVoter ? .addVoter : .start, of: node)
        let leaderReport = observedGroup.latestLeaderReport
        return try stepCommands.verdictCommandingNode(
            .startMember(
                index: newcomerData.lastLogIndex, minTerm: leaderReport?.term,
                votedFor: leaderReport?.leader.node),
            within: policy.startLimit, [proof])
    }

    func verdictAddingMember() throws(RefusalError) -> Verdict {
        let capabilities = capabilities
        if capabilities.votesOnStart { return verdictWhileServerAddsItself }
        // A node that is down would occupy a learner slot without making progress.
        if nodes[node]?.agent == .down { throw RefusalError(.nodeDown(in: group, node)) }
        // Some engines promote learners automatically, which would bypass the quorum proof. On
        // those, add a permanent non-voter instead.
        let asLearner = Command.Action.addMember(
            as: capabilities.selfPromotes ? .nonVoter : .learner)
        let addition =
            capabilities.learnersMax == 0
            ? try stepCommands.verdictChangingMembers(.addVoter, .addMember(as: .voter))
            : try stepCommands.verdictChangingMembers(.addLearner, asLearner)
        // The leader may have compacted its log since the node got its copy of the data. Do not add
        // the node then: it could never catch up, and would weaken the quorum or block a learner
        // slot.
        let isTooOld =
            capabilities.needsDataCopyBeforeStart && newcomerData.lastLogIndex != nil
            && !newcomerData.canCatchUpFromLeaderLog
        return isTooOld ? verdictAfterLogCompaction() : addition
    }

    /// Rule 6.15: waits until the started server has added itself to the group.
    ///
    /// A failure stops the server, which would cost the group a vote if it has joined unnoticed. So
    /// the start limit counts only with a later view in which every member is another known node.
    private var verdictWhileServerAddsItself: Verdict {
        let deadline = step.since + policy.startLimit
        guard situation.hasReached(deadline) else { return waitForLeaderReport }
        if let members = confirmedView(after: deadline)?.view.members,
            members.allSatisfy({ nodes[$0.member.node] != nil })
        {
            return .act(eventsFailingStep(.hasNotAddedItself(in: group, node, policy.startLimit)))
        }
        guard situation.hasReached(step.since + policy.catchUpTimeout) else {
            return waitForLeaderReport
        }
        return .act(eventsFailingStep(.catchUpTimeout(in: group, node, policy.catchUpTimeout)))
    }

    func verdictWhileCatchingUp() throws(RefusalError) -> Verdict {
        if situation.hasReached(lastProgressTime + policy.catchUpTimeout) {
            return .act(eventsFailingStep(.catchUpTimeout(in: group, node, policy.catchUpTimeout)))
        }
        guard observedGroup.view(of: node) != nil,
            let behind = observedGroup.refusalIfNotCaughtUp(node)
        else { return waitForLeaderReport }
        throw RefusalError(behind)
    }

    func verdictPromotingLearner() throws(RefusalError) -> Verdict {
        let proof = try stepCommands.prove(.promote, of: node)
        if options.waitsForThirdVoter, observedGroup.voters.count == 1,
            let third = awaitedThirdVoter
        {
            throw RefusalError(.waitingForPartner(in: group, third), [proof])
        }
        if let request = options.promotionRequestToPropose,
            automation.mode(.promotion, of: node) != .act
        {
            return automation.verdictProposingOrReporting(
                .promotion, node, request, proofs: [proof])
        }
        return try stepCommands.verdictIssuingCommandToLeader(
            .promoteMember, within: policy.changeLimit, proof)
    }

    /// Fails the step, because the leader has compacted log entries that the node still needs.
    private func verdictAfterLogCompaction() -> Verdict {
        let end = newcomerData.lastLogIndex?.value ?? 0
        let first = observedGroup.latestLeaderReport?.view.firstIndex?.value ?? 0
        return .act(
            eventsFailingStep(.logCompactedDuringSync(in: group, node, step.misses + 1, end, first))
        )
    }

    /// Rule 6.5: the joining node that this promotion waits for; nil if there is none.
    ///
    /// A group of two voters tolerates no failure. So a group of one waits until both joining nodes
    /// have caught up, and then promotes them in quick succession.
    private var awaitedThirdVoter: NodeID? {
        let hasFreeSlot =
            observedGroup.learners.count
            < situation.maximumLearners(of: observedGroup.id, for: node)
        let joining = observedGroup.wantedSeats.filter { other in
            guard other.node != node, other.want == .voter, other.instead == nil,
                cluster.isInProgress(other), let nodeState = nodes[other.node],
                nodeState.agent != .down,
                nodeState.started <= step.since || !situation.hasReached(restartDeadline)
            else { return false }
            if other.step.name != .promote {
                return hasFreeSlot || observedGroup.view(of: other.node) != nil
            }
            return observedGroup.refusalIfNotCaughtUp(other.node) == nil
                && situation.hasRecentHeartbeat(other.node)
        }
        let isReady = joining.contains {
            $0.step.name == .promote && !cluster.hasReturnedRecently($0.node, at: now)
        }
        return isReady ? nil : joining.first?.node
    }
}

extension Capabilities {
    /// Rule 6.3: whether Muster has to copy the data to a new node before it starts the node's
    /// server.
    fileprivate var needsDataCopyBeforeStart: Bool { !startsAfterAdd && seed == .external }
}
