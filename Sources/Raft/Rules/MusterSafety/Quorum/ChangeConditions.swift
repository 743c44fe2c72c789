package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Checks the safety conditions for each kind of membership change in one group. `QuorumProver`
/// describes the whole proof.
package struct ChangeConditions: RuleComponent {
    private let group: ObservedGroup

    package init(_ group: ObservedGroup) { self.group = group }

    package var situation: Situation { group.situation }
    private var groupID: GroupID { group.id }

    /// The proof of a change. Its refusal is nil if the change is allowed.
    func prove(_ change: Proof.Change, of node: NodeID, overrides: [Request.Override]) -> Proof {
        var proof = proofWithCountsOnly(for: change, of: node)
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

    /// A proof with the voter counts before and after the change filled in, but with no condition
    /// checked yet.
    package func proofWithCountsOnly(for change: Proof.Change, of node: NodeID) -> Proof {
        let (voters, healthy, leaderReport) = (
            group.voters, group.healthyVoters, group.latestLeaderReport
        )
        let staying = change.gain < 0 ? healthy.filter { $0 != node } : healthy
        let after = VoterCounts(
            voters: max(0, voters.count + change.gain),
            healthy: staying.count + (change == .promote ? 1 : 0))
        return Proof(
            group: groupID, change: change, node: node, voters: voters, healthy: healthy,
            needed: UInt32(Proof.quorum(of: voters.count)), votersAfter: UInt32(after.voters),
            healthyAfter: UInt32(after.healthy),
            neededAfter: UInt32(Proof.quorum(of: after.voters)),
            floor: UInt32(
                MinimumVoters(group).votersThatMustRemain(for: change, of: node, after: after)),
            leader: leaderReport?.leader.node, term: group.term,
            version: leaderReport?.view.version,
            age: leaderReport.map { max(.zero, now - $0.heard.appended) }, refusal: nil,
            overridden: [])
    }

    private func refusalIfUnsafe(_ proof: Proof) -> Refusal? {
        let (change, node) = (proof.change, proof.node)
        let unprovable = group.refusalIfQuorumIsLost ?? group.refusalIfViewIsUnusable
        // Rule 6.9: a removed server may prevent elections, so its stop does not wait for a leader.
        if change == .stop, group.recordedState.configuration != nil,
            unprovable?.code.isCausedByChangeInFlight != true
        {
            return refusalToStop(node)
        }
        if let unprovable { return unprovable }
        if proof.healthy.count < Int(proof.needed) {
            return .quorumNow(
                in: groupID, proof.healthy, proof.healthy.count, proof.voters.count, proof.needed)
        }
        let needsProgress = change == .promote || change.gain < 0 && proof.healthy.contains(node)
        if needsProgress && group.missingEvidence[.progress] {
            return .evidenceMissing(in: groupID, node, MissingEvidence.Value.progress.rawValue)
        }
        switch change {
        case .addLearner: return refusalToAddLearner(node, proof)
        case .addVoter: return refusalToAddVoter(node, proof)
        case .promote: return refusalToPromote(node, proof)
        case .removeVoter: return refusalToRemoveVoter(node, proof)
        case .demote:
            return group.capabilities().demote
                ? refusalToRemoveVoter(node, proof)
                : Refusal.unsupported(in: groupID, nil, "demote")
        case .replaceVoter: return refusalToReplaceVoter(node, proof)
        case .transfer: return LeadershipTargets(group).refusalToLead(node)
        case .removeLearner: return nil
        case .prepare: return refusalToClearDisk(of: node)
        case .start: return refusalToStart(node)
        case .stop: return refusalToStop(node)
        case .sync: return refusalToCopy(to: node, proof)
        }
    }

    // MARK: Adding members

    /// Rule 4.7: on some engines, the source of a data copy accepts no writes meanwhile, so the
    /// group needs one healthy voter more than a majority. Groups of one or two voters are exempt,
    /// because they can never have that.
    private func refusalToCopy(to node: NodeID, _ proof: Proof) -> Refusal? {
        guard group.capabilities(for: node).copyStopsWrites, proof.voters.count > 2,
            proof.healthy.count == Int(proof.needed)
        else { return nil }
        return .noSpare(
            in: groupID, proof.unhealthy, proof.healthy.count, proof.voters.count, proof.needed)
    }

    private func refusalToAddLearner(_ node: NodeID, _ proof: Proof) -> Refusal? {
        refusalIfNameOrAddressIsTaken(node)
            ?? LearnerConditions(situation, groupID)
            .refusalToAdd(node, beside: group.learners, without: proof.unhealthy)
    }

    private func refusalToAddVoter(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if let refusal = refusalIfNameOrAddressIsTaken(node) { return refusal }
        if proof.voters.count > 1 { return refusalIfQuorumWouldDepend(on: node, proof) }
        // A group of two needs both voters, so the server of the second one has to run already.
        let selfReport = group.reports.selfReport(node)
        let isRunning = selfReport != nil && selfReport?.state != .stopped
        return isRunning || hasSharedServer(node) || group.capabilities(for: node).votesOnStart
            ? nil : Refusal.notSeeded(in: groupID, node)
    }

    private func refusalToPromote(_ node: NodeID, _ proof: Proof) -> Refusal? {
        guard let view = group.view(of: node), view.member.role == .learner else {
            return .notMember(in: groupID, node)
        }
        guard let nodeState = nodes[node], group.isHealthyApartFromLag(view) else {
            return .notHealthy(in: groupID, node)
        }
        if let returned = nodeState.returned, now < returned + policy.trustDelay {
            return .returning(in: groupID, node, (returned + policy.trustDelay - now))
        }
        return group.refusalIfNotCaughtUp(node) ?? refusalIfQuorumWouldDepend(on: node, proof)
    }

    private func refusalIfNameOrAddressIsTaken(_ node: NodeID) -> Refusal? {
        if group.view(of: node) != nil { return .alreadyMember(in: groupID, node) }
        return group.members.first { nodes.shareAddress($0.member.node, node) }.map {
            .addressTaken(in: groupID, node, $0.member.node)
        }
    }

    /// Whether the node already runs a server that hosts all its groups, so that no server has to
    /// be started for this group.
    private func hasSharedServer(_ node: NodeID) -> Bool {
        guard situation.hasRecentHeartbeat(node), group.capabilities(for: node).sharesServer,
            let store = nodes[node]?.identity.store
        else { return false }
        return cluster.hasRunningServer(Change.NodeOnDisk(node: node, store: store))
    }

    /// The refusal if the present healthy voters would be no majority of the larger group, so that
    /// the group would depend on its new voter. A group of one voter is exempt.
    private func refusalIfQuorumWouldDepend(on node: NodeID, _ proof: Proof) -> Refusal? {
        if proof.voters.count == 1 || proof.healthy.count >= Int(proof.neededAfter) { return nil }
        return .criticalNewcomer(
            in: groupID, node, proof.unhealthy, proof.votersAfter, proof.neededAfter,
            proof.healthy.count
        )
    }

    // MARK: Removing members

    private func refusalToRemoveVoter(_ node: NodeID, _ proof: Proof) -> Refusal? {
        guard group.isVoter(node) else { return .notMember(in: groupID, node) }
        if proof.voters.count < 2 { return .lastVoter(in: groupID, node) }
        let remaining = proof.healthy.filter { $0 != node }
        if remaining.count >= Int(proof.neededAfter) {
            return VoterLinks(group)
                .refusalIfNoLeaderCanBeElected(without: node, needed: Int(proof.neededAfter))
        }
        return .quorumAfter(
            in: groupID, node, remaining + proof.unhealthy.filter { $0 != node }, proof.votersAfter,
            remaining.count, proof.neededAfter)
    }

    /// Checks the removal of a voter that has a successor. If removing a live voter takes the group
    /// below its minimum size, the remaining healthy voters must be enough to promote the successor
    /// safely.
    private func refusalToReplaceVoter(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if let refusal = refusalToRemoveVoter(node, proof) { return refusal }
        let remaining = VoterCounts(
            voters: Int(proof.votersAfter), healthy: Int(proof.healthyAfter))
        if remaining.voters >= cluster.minimumVoters(of: groupID) || group.isDead(node)
            || remaining.canSafelyAddVoter
        {
            return nil
        }
        return .othersUnhealthy(in: groupID, node, proof.unhealthy.filter { $0 != node })
    }

    /// Rule 6.14: the refusal to replace a running member by a successor whose agent reports that
    /// its server cannot start.
    package func refusalIfCannotStart(_ successor: NodeID, insteadOf node: NodeID) -> Refusal? {
        guard successor != node,
            let problem = nodes.problemPreventingStart(of: successor, insteadOf: node),
            isServerRunningWithData(node), !group.isRunning(successor)
        else { return nil }
        return .cannotStart(in: groupID, successor, node, problem.sentence)
    }

    /// Whether the member's server is running with its data. This uses the report of the member's
    /// own agent, or the leader's last contact if that agent is silent.
    private func isServerRunningWithData(_ node: NodeID) -> Bool {
        guard let view = group.view(of: node), group.mayHaveData(of: view.member)
        else { return false }
        if let state = group.selfReportedState(node) { return state != .stopped }
        return view.contactAge.map { $0 <= policy.lease } ?? false
    }

    // MARK: Commands for the node's own agent

    /// The refusal to clear the node's disk. A member's disk is never cleared. Any other disk may
    /// be cleared if it is empty or was removed, or if an operator has requested the change.
    private func refusalToClearDisk(of node: NodeID) -> Refusal? {
        guard let nodeState = nodes[node] else { return .unknownNode(node) }
        if cluster.isMember(nodeState.identity, of: groupID) {
            return .alreadyMember(in: groupID, node)
        }
        let isRequestedByOperator =
            cluster.owningChange(of: seats[node, nil]?.owner)?.principal != nil
        let isRemoved = tombstones[nodeState.identity.store] != nil
        return isRemoved || nodeState.content.wasEmptyAtStart || isRequestedByOperator
            ? nil : Refusal.alreadyMember(node)
    }

    /// The refusal to stop the node's server if the node is unknown, or is still a member with its
    /// present disk.
    private func refusalToStop(_ node: NodeID) -> Refusal? {
        guard let nodeState = nodes[node] else { return .unknownNode(node) }
        return cluster.isMember(nodeState.identity, of: groupID)
            ? .alreadyMember(in: groupID, node) : nil
    }

    /// Refuses to start a server if the group lists the node with another disk, or if the engine
    /// needs the member to be added first.
    private func refusalToStart(_ node: NodeID) -> Refusal? {
        guard let nodeState = nodes[node] else { return .unknownNode(node) }
        if cluster.isListedWithOtherDisk(group.recordedState, nodeState.identity) {
            return .storeChanged(in: groupID, node)
        }
        let mustBeMember = group.capabilities(for: node).startsAfterAdd
        return mustBeMember && !cluster.isMember(nodeState.identity, of: groupID)
            ? .notMember(in: groupID, node) : nil
    }

    // MARK: Policies

    /// The policies that forbid a safe change, the most important first.
    private func refusalsByPolicy(_ proof: Proof) -> [Refusal] {
        let damped = automation.refusalIfFlapping(proof.node)
        let held = automation.refusalIfHeld(proof.node)
        let refusals: [Refusal?]
        switch proof.change {
        case .addVoter: refusals = [refusalIfTooManyVoters(proof)]
        case .promote: refusals = [held, damped, refusalIfTooManyVoters(proof)]
        case .removeVoter, .demote, .replaceVoter:
            refusals = [cluster.refusalIfRemovalsAreSuspended, refusalIfTooFewVoters(proof)]
        case .transfer: refusals = [held, damped]
        case .addLearner, .removeLearner, .sync, .prepare, .start, .stop: refusals = []
        }
        return refusals.compactMap { $0 }
    }

    private func refusalIfTooFewVoters(_ proof: Proof) -> Refusal? {
        guard proof.votersAfter < proof.floor else { return nil }
        return .floor(in: groupID, proof.node, proof.votersAfter, proof.floor)
    }

    private func refusalIfTooManyVoters(_ proof: Proof) -> Refusal? {
        guard proof.votersAfter > policy.votersMax else { return nil }
        return .votersMax(in: groupID, proof.votersAfter, policy.votersMax)
    }
}
