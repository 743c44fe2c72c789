package import MusterModel
internal import MusterState
package import MusterVerdicts

/// The conditions of each kind of change in one group. `QuorumProver` explains the proof as a whole.
package struct ChangeConditions: RuleComponent {
    private let group: ObservedGroup

    package init(_ group: ObservedGroup) { self.group = group }

    package var situation: Situation { group.situation }
    private var id: GroupID { group.id }

    /// The proof of a change. Its refusal is nil if the change is allowed.
    func prove(_ change: Proof.Change, of node: NodeID, overrides: [Request.Override]) -> Proof {
        var proof = numbers(for: change, of: node)
        proof.missing = group.missingEvidence
        proof.refusal = refusalIfUnsafe(proof)
        if proof.refusal != nil { return proof }
        // The change is safe. A policy may still forbid it, unless a request overrides the policy.
        for refusal in refusalsByPolicy(proof) {
            if let override = refusal.override, overrides.contains(override) {
                proof.overridden.append(override)
            } else if proof.refusal == nil {
                proof.refusal = refusal
            }
        }
        return proof
    }

    /// The numbers of a proof, without its result.
    package func numbers(for change: Proof.Change, of node: NodeID) -> Proof {
        let (voters, healthy, seen) = (group.voters, group.healthyVoters, group.observation)
        let staying = change.gain < 0 ? healthy.filter { $0 != node } : healthy
        let after = Quorum(
            voters: max(0, voters.count + change.gain),
            healthy: staying.count + (change == .promote ? 1 : 0))
        let isOld = DeliberateBug.majorityOfOldConfiguration.isOn
        return Proof(
            group: id, change: change, node: node, voters: voters, healthy: healthy,
            needed: UInt32(Proof.quorum(of: voters.count)), votersAfter: UInt32(after.voters),
            healthyAfter: UInt32(after.healthy),
            neededAfter: UInt32(Proof.quorum(of: isOld ? voters.count : after.voters)),
            floor: UInt32(MinimumVoters(group).count(for: change, of: node, after: after)),
            leader: seen?.leader.node, term: group.term, version: seen?.view.version,
            age: seen.map { max(.zero, now - $0.heard.appended) }, refusal: nil, overridden: [])
    }

    private func refusalIfUnsafe(_ proof: Proof) -> Refusal? {
        let (change, node) = (proof.change, proof.node)
        let unprovable = group.refusalIfQuorumIsLost ?? group.refusalIfViewIsUnusable
        // Rule 6.9: a removed server may prevent elections, so its stop does not wait for a leader.
        if change == .stop, group.recorded.configuration != nil,
            unprovable?.code.isOnlyChangeInFlight != true
        {
            return refusalToStop(node)
        }
        if let unprovable { return unprovable }
        if proof.healthy.count < Int(proof.needed) {
            return .quorumNow(
                in: id, proof.healthy, proof.healthy.count, proof.voters.count, proof.needed)
        }
        let needsProgress = change == .promote || change.gain < 0 && proof.healthy.contains(node)
        if needsProgress && group.missingEvidence[.progress] {
            return .evidenceMissing(in: id, node, MissingEvidence.Value.progress.rawValue)
        }
        switch change {
        case .addLearner: return refusalToAddLearner(node, proof)
        case .addVoter: return refusalToAddVoter(node, proof)
        case .promote: return refusalToPromote(node, proof)
        case .removeVoter: return refusalToRemoveVoter(node, proof)
        case .demote:
            return group.capabilities().demote
                ? refusalToRemoveVoter(node, proof) : Refusal.unsupported(in: id, nil, "demote")
        case .replaceVoter: return refusalToReplaceVoter(node, proof)
        case .transfer: return LeadershipTargets(group).refusalToLead(node)
        case .removeLearner: return nil
        case .prepare: return refusalToClearDisk(of: node)
        case .start: return refusalToStart(node)
        case .stop: return refusalToStop(node)
        case .sync: return refusalToCopy(to: node, proof)
        }
    }

    // MARK: Members that come

    /// Rule 4.7: a copy that stops writes on its source needs a spare voter. Groups of one or two voters
    /// never have one, so they are copied nevertheless.
    private func refusalToCopy(to node: NodeID, _ proof: Proof) -> Refusal? {
        guard group.capabilities(for: node).copyStopsWrites, proof.voters.count > 2,
            proof.healthy.count == Int(proof.needed)
        else { return nil }
        return .noSpare(
            in: id, proof.unhealthy, proof.healthy.count, proof.voters.count, proof.needed)
    }

    private func refusalToAddLearner(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if let refusal = refusalIfNameOrAddressIsTaken(node) { return refusal }
        let (slots, learners) = (situation.learnerSlots(of: id, for: node), group.learners)
        if learners.count >= slots { return .learnerSlot(in: id, learners, slots) }
        if learners.count + 1 == slots && nodes[node]?.role == .readonly {
            return .lastLearnerSlot(in: id, learners, slots)
        }
        let needsAllVoters = group.capabilities(for: node).addNeedsAllVoters
        if !needsAllVoters || proof.unhealthy.isEmpty { return nil }
        return .allVotersNeeded(in: id, proof.unhealthy)
    }

    private func refusalToAddVoter(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if let refusal = refusalIfNameOrAddressIsTaken(node) { return refusal }
        if proof.voters.count > 1 { return refusalIfGroupWouldDepend(on: node, proof) }
        // A group of two needs both voters, so the server of the second one has to run already.
        let own = group.reports.own(node)
        let isRunning = own != nil && own?.state != .stopped
        return isRunning || hasSharedServer(node) || group.capabilities(for: node).votesOnStart
            ? nil : Refusal.notSeeded(in: id, node)
    }

    private func refusalToPromote(_ node: NodeID, _ proof: Proof) -> Refusal? {
        guard let view = group.view(of: node), view.member.role == .learner else {
            return .notMember(in: id, node)
        }
        guard let known = nodes[node], group.isReliable(view) else {
            return .notHealthy(in: id, node)
        }
        if let returned = known.returned, now < returned + policy.trustDelay {
            return .returning(in: id, node, (returned + policy.trustDelay - now))
        }
        return group.refusalIfNotCaughtUp(node) ?? refusalIfGroupWouldDepend(on: node, proof)
    }

    private func refusalIfNameOrAddressIsTaken(_ node: NodeID) -> Refusal? {
        if group.view(of: node) != nil { return .alreadyMember(in: id, node) }
        return group.members.first { nodes.shareAddress($0.member.node, node) }.map {
            .addressTaken(in: id, node, $0.member.node)
        }
    }

    /// Whether the node's server runs for other groups, and serves this one as soon as it is a member.
    private func hasSharedServer(_ node: NodeID) -> Bool {
        guard situation.isHeard(node), group.capabilities(for: node).sharesServer,
            let store = nodes[node]?.identity.store
        else { return false }
        return cluster.isServing(Change.Newcomer(node: node, store: store))
    }

    /// The refusal if the group would have no majority without its new voter.
    private func refusalIfGroupWouldDepend(on node: NodeID, _ proof: Proof) -> Refusal? {
        if proof.voters.count == 1 || proof.healthy.count >= Int(proof.neededAfter) { return nil }
        return .criticalNewcomer(
            in: id, node, proof.unhealthy, proof.votersAfter, proof.neededAfter, proof.healthy.count
        )
    }

    // MARK: Members that go

    private func refusalToRemoveVoter(_ node: NodeID, _ proof: Proof) -> Refusal? {
        guard group.isVoter(node) else { return .notMember(in: id, node) }
        if proof.voters.count < 2 { return .lastVoter(in: id, node) }
        let rest = proof.healthy.filter { $0 != node }
        if rest.count >= Int(proof.neededAfter) { return nil }
        return .quorumAfter(
            in: id, node, rest + proof.unhealthy.filter { $0 != node }, proof.votersAfter,
            rest.count, proof.neededAfter)
    }

    /// If the group is below its minimum size without the member, it must be possible to promote
    /// the newcomer immediately, even if the newcomer fails at once.
    private func refusalToReplaceVoter(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if let refusal = refusalToRemoveVoter(node, proof) { return refusal }
        let rest = Quorum(voters: Int(proof.votersAfter), healthy: Int(proof.healthyAfter))
        if rest.voters >= cluster.minimumVoters(of: id) || group.isDead(node) || rest.canGrow {
            return nil
        }
        return .othersUnhealthy(in: id, node, proof.unhealthy.filter { $0 != node })
    }

    /// Rule 6.14: the refusal if the member still runs, and the agent of its successor reports that it
    /// could not start its server.
    package func refusalIfCannotStart(_ successor: NodeID, insteadOf node: NodeID) -> Refusal? {
        guard successor != node,
            let problem = nodes.problemAtStart(of: successor, insteadOf: node),
            stillRuns(node), !group.isRunning(successor)
        else { return nil }
        return .cannotStart(in: id, successor, node, problem.sentence)
    }

    /// Whether the server of a member runs with its data. Its own agent knows that best. If the agent
    /// says nothing, the leader's contact counts.
    private func stillRuns(_ node: NodeID) -> Bool {
        guard let view = group.view(of: node), !group.hasLostData(node, on: view.member.store)
        else {
            return false
        }
        if let state = group.ownState(node) { return state != .stopped }
        return view.contactAge.map { $0 <= policy.lease } ?? false
    }

    // MARK: Commands for the node's own agent

    /// The disk of a member is never cleared. Another disk with data is cleared only if it was removed, or
    /// a person has asked for it.
    private func refusalToClearDisk(of node: NodeID) -> Refusal? {
        guard let known = nodes[node] else { return .unknownNode(node) }
        if cluster.isMember(known.identity, of: id) { return .alreadyMember(in: id, node) }
        let isAskedFor = cluster.record(of: seats[node, nil]?.owner)?.principal != nil
        let isRemoved = tombstones[known.identity.store] != nil
        return isRemoved || known.blank || isAskedFor ? nil : Refusal.alreadyMember(node)
    }

    /// The server of a member is never stopped.
    private func refusalToStop(_ node: NodeID) -> Refusal? {
        guard let known = nodes[node] else { return .unknownNode(node) }
        return cluster.isMember(known.identity, of: id) ? .alreadyMember(in: id, node) : nil
    }

    /// A server starts only on the disk that the group has or will have for the node.
    private func refusalToStart(_ node: NodeID) -> Refusal? {
        guard let known = nodes[node] else { return .unknownNode(node) }
        if cluster.hasMemberOnOtherDisk(group.recorded, known.identity) {
            return .storeChanged(in: id, node)
        }
        let mustBeMember = group.capabilities(for: node).startsAfterAdd
        return mustBeMember && !cluster.isMember(known.identity, of: id)
            ? .notMember(in: id, node) : nil
    }

    // MARK: Policies

    /// The policies that forbid a safe change, the most important first.
    private func refusalsByPolicy(_ proof: Proof) -> [Refusal] {
        let damped = automation.refusalIfDamped(proof.node)
        let held = automation.refusalIfHeld(proof.node)
        let found: [Refusal?]
        switch proof.change {
        case .addVoter: found = [refusalIfTooManyVoters(proof)]
        case .promote: found = [held, damped, refusalIfTooManyVoters(proof)]
        case .removeVoter, .demote, .replaceVoter:
            found = [cluster.refusalIfRemovalsAreSuspended, refusalIfTooFewVoters(proof)]
        case .transfer: found = [held, damped]
        case .addLearner, .removeLearner, .sync, .prepare, .start, .stop: found = []
        }
        return found.compactMap { $0 }
    }

    private func refusalIfTooFewVoters(_ proof: Proof) -> Refusal? {
        guard proof.votersAfter < proof.floor, !DeliberateBug.floorIgnored.isOn else { return nil }
        return .floor(in: id, proof.node, proof.votersAfter, proof.floor)
    }

    private func refusalIfTooManyVoters(_ proof: Proof) -> Refusal? {
        guard proof.votersAfter > policy.votersMax else { return nil }
        return .votersMax(in: id, proof.votersAfter, policy.votersMax)
    }
}
