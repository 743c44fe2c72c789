internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rules 6.3 to 6.5: the steps that bring a node into a group. The data comes first, then the membership,
/// and the vote last.
struct EntrySteps: StepRule {
    let work: SeatWork

    init(_ work: SeatWork) { self.work = work }

    private var commands: StepCommands { StepCommands(work) }
    private var data: NewcomerData { NewcomerData(work) }

    /// The refusal if the newcomer may get no command that brings it in. Steps that remove it go on.
    var refusalIfNewcomerIsInvalid: Refusal? {
        guard terms.bringsNewcomer, step.name == .clear || step.name.isEntry,
            let known = nodes[node], known.identity.store == store
        else { return nil }
        return cluster.refusalIfIdentityIsInvalid(known)
            ?? ProtectedCopies(situation)
            .refusalIfLastCopiesAreMissing(on: node, accepting: commands.risksOfNode)
            ?? group.flatMap { cluster.stray(node, in: $0) }?.refusal(of: node)
    }

    func copyData() throws(Obstacle) -> Verdict {
        let proof = try commands.prove(.sync, of: node)
        guard let source = observed.leader?.node else { return waitForView }
        let copies = situation.copyingSeats.compactMap { seat in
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
            throw Obstacle(refusal, [proof])
        }
        return try commands.forNode(
            .syncGroup(source: source, scope: .full), within: policy.copyLimit, [proof])
    }

    func startServer() throws(Obstacle) -> Verdict {
        let capabilities = capabilities
        // If one server has all groups, its start for another group is enough.
        if capabilities.sharesServer,
            let other = seats.all.first(where: {
                $0.node == node && $0.step.name == .start && $0.step.hasCommand
            })
        {
            return waits.forSeat(other)
        }
        if capabilities.isCopiedBeforeStart {
            // An older view does not show where the leader's log begins now. If a member's server
            // runs already, its agent reports that within a lease.
            let isMember = observed.view(of: node) != nil
            let since = isMember ? step.since + policy.lease : step.since
            guard let seen = observed.observation, seen.heard.appended > since else {
                return waitForView
            }
            if !data.reachesLeadersLog { return step.misses < 2 ? begin(.seed) : failAsTooOld() }
        }
        let addsVoter = capabilities.votesOnStart && observed.view(of: node) == nil
        let proof = try commands.prove(addsVoter ? .addVoter : .start, of: node)
        let seen = observed.observation
        return try commands.forNode(
            .startMember(index: data.lastEntry, minTerm: seen?.term, votedFor: seen?.leader.node),
            within: policy.startLimit, [proof])
    }

    func addMember() throws(Obstacle) -> Verdict {
        let capabilities = capabilities
        // Rule 6.15: the server adds itself.
        if capabilities.votesOnStart {
            guard situation.hasCome(step.since + policy.startLimit) else { return waitForView }
            return .act(fail(.catchUpTimeout(in: group, node, policy.startLimit)))
        }
        // A node that is down would occupy a learner slot without making progress.
        if nodes[node]?.liveness == .down { throw Obstacle(.nodeDown(in: group, node)) }
        // If the engine promotes its learners itself, it would not wait for a proof.
        let asLearner = Command.Action.addMember(
            as: capabilities.selfPromotes ? .nonVoter : .learner)
        let addition =
            capabilities.learnersMax == 0
            ? try commands.changeMembers(.addVoter, .addMember(as: .voter))
            : try commands.changeMembers(.addLearner, asLearner)
        // The node may have waited for so long that it cannot catch up any more. As a voter it would weaken
        // the group. As a learner it would keep others waiting until their copies are too old as well.
        let isTooOld =
            capabilities.isCopiedBeforeStart && data.lastEntry != nil && !data.reachesLeadersLog
        return isTooOld ? failAsTooOld() : addition
    }

    func catchUp() throws(Obstacle) -> Verdict {
        if situation.hasCome(lastProgress + policy.catchUpTimeout) {
            return .act(fail(.catchUpTimeout(in: group, node, policy.catchUpTimeout)))
        }
        guard observed.view(of: node) != nil, let behind = observed.refusalIfNotCaughtUp(node)
        else {
            return waitForView
        }
        throw Obstacle(behind)
    }

    func promote() throws(Obstacle) -> Verdict {
        let proof = try commands.prove(.promote, of: node)
        if terms.waitsForThirdVoter, observed.voters.count == 1, let third = awaitedThirdVoter {
            throw Obstacle(.waitingForPartner(in: group, third), [proof])
        }
        if let request = terms.requestForPromotion, automation.mode(.promotion, of: node) != .act {
            return automation.propose(.promotion, node, request, proofs: [proof])
        }
        return try commands.forLeader(.promoteMember, within: policy.changeLimit, proof)
    }

    /// Ends the step, because the leader has compacted the entries that follow the node's data.
    private func failAsTooOld() -> Verdict {
        let end = data.lastEntry?.value ?? 0
        let first = observed.observation?.view.firstIndex?.value ?? 0
        return .act(fail(.logCompactedDuringSync(in: group, node, step.misses + 1, end, first)))
    }

    /// Rule 6.5: two voters tolerate no failure, so a group of one that wants three waits until it can
    /// promote two learners in a row. Nil if the other learner is ready, or none is on its way.
    private var awaitedThirdVoter: NodeID? {
        let hasFreeSlot =
            observed.learners.count < situation.learnerSlots(of: observed.id, for: node)
        let coming = observed.wantedSeats.filter { other in
            guard other.node != node, other.want == .voter, other.instead == nil,
                cluster.isOpen(other), let known = nodes[other.node], known.liveness != .down,
                known.started <= step.since || !situation.hasCome(restartDeadline)
            else { return false }
            if other.step.name != .promote {
                return hasFreeSlot || observed.view(of: other.node) != nil
            }
            return observed.refusalIfNotCaughtUp(other.node) == nil && situation.isHeard(other.node)
        }
        let isReady = coming.contains {
            $0.step.name == .promote && !cluster.isReturning($0.node, at: now)
        }
        return isReady ? nil : coming.first?.node
    }
}

extension Capabilities {
    /// Rule 6.3: whether a command of Muster copies the data before the server starts and is added.
    fileprivate var isCopiedBeforeStart: Bool { !startsAfterAdd && seed == .external }
}
