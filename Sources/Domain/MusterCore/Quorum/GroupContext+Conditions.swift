internal import MusterModel

// The conditions of each change, in addition to a usable view and a healthy majority.

extension GroupContext {
    /// The numbers of a proof, without the result.
    func proof(_ change: Proof.Change, of node: NodeID) -> Proof {
        let (voters, healthy, seen) = (self.voters, healthyVoters, observation)
        let staying = change.gain < 0 ? healthy.filter { $0 != node } : healthy
        let after = Quorum(
            voters: max(0, voters.count + change.gain),
            healthy: staying.count + (change == .promote ? 1 : 0))
        let isOld = DeliberateBug.majorityOfOldConfiguration.isOn
        return Proof(
            group: group, change: change, node: node, voters: voters, healthy: healthy,
            needed: UInt32(Proof.quorum(of: voters.count)), votersAfter: UInt32(after.voters),
            healthyAfter: UInt32(after.healthy),
            neededAfter: UInt32(Proof.quorum(of: isOld ? voters.count : after.voters)),
            floor: UInt32(floor(for: change, of: node, after: after)), leader: seen?.leader.node,
            term: term, version: seen?.view.version,
            age: seen.map { max(.zero, now - $0.heard.appended) }, refusal: nil, overridden: [])
    }

    /// Rule 4.3: the number of voters that must remain. It is the minimum size minus the places that
    /// wanted voters will fill.
    private func floor(for change: Proof.Change, of node: NodeID, after: Quorum) -> Int {
        let floor = cluster.floor(of: group)
        if change.gain >= 0 { return floor }
        // The step of a replacement has checked its own successor.
        let successor = decider.seats[node, group]?.instead
        // The minimum of a placed group grows with its voters. A successor must not raise it.
        if cluster.isPlaced, successor != node, isVoter(successor),
            decider.seats[node, group]?.owner == .change(node)
        {
            return min(floor, after.voters)
        }
        let own = change == .replaceVoter && !(successor != node && isVoter(successor)) ? 1 : 0
        let coming = seats.filter { $0.instead != node && $0.node != node && isComing($0) }
        let ready = own + coming.count { view(of: $0.node) != nil && notCaughtUp($0.node) == nil }
        var places = ready > 0 && after.canGrow ? 1 : 0
        // A dead voter makes the group no stronger. It stays only while others can come in beside it.
        if isDead(node) {
            let mayGo =
                ready > 0 || decider.capabilities(of: group).addNeedsAllVoters
                || successor.map { decider.shareAddress($0, node) } ?? false
            places = mayGo ? own + coming.count : 0
        }
        return max(0, floor - min(places, max(own, floor - after.voters)))
    }

    /// Whether a node is on its way to a vote, and not needed in place of a voter that has failed.
    func isComing(_ seat: Seat) -> Bool {
        guard seat.want == .voter, cluster.isOpen(seat), let known = nodes[seat.node],
            known.liveness == .up, known.identity.store == seat.store,
            decider.identityBar(known) == nil, !isVoter(seat.node)
        else { return false }
        return seat.instead.map { !isVoter($0) || healthyVoters.contains($0) } ?? true
    }

    /// The refusal if the voters that are wanted in the end would be fewer than the floor, because
    /// others leave, too. The change could never finish.
    func shortage(after proof: Proof) -> Refusal? {
        guard proof.change == .removeVoter || proof.change == .demote else { return nil }
        // A successor that does not vote yet may have lowered the floor, but it fills only one place.
        let isLowered = proof.floor < cluster.floor(of: group)
        let going = seats.filter { seat in
            seat.node != proof.node && seat.isExit && cluster.isOpen(seat) && isVoter(seat.node)
                && seat.instead.map { $0 != seat.node && (isLowered || isVoter($0)) } ?? true
        }
        guard Int(proof.votersAfter) - going.count < Int(proof.floor) else { return nil }
        return going.first.map { .slotTaken($0.node) }
    }

    /// Why the change is not safe; nil if it is.
    func refusal(for change: Proof.Change, of node: NodeID, proof: Proof) -> Refusal? {
        let unprovable = quorumLost ?? unusable
        // Rule 6.9: a removed server may prevent elections, so its stop does not wait for a leader.
        if change == .stop, register.configuration != nil, unprovable?.code.isPassing != true {
            return refuseOnNode(change, node)
        }
        if let unprovable { return unprovable }
        if proof.healthy.count < Int(proof.needed) {
            return .quorumNow(
                in: group, proof.healthy, proof.healthy.count, proof.voters.count, proof.needed)
        }
        let needsProgress = change == .promote || change.gain < 0 && proof.healthy.contains(node)
        if needsProgress && missing[.progress] {
            return .evidenceMissing(in: group, node, MissingEvidence.Value.progress.rawValue)
        }
        switch change {
        case .addLearner: return refuseLearner(node, proof)
        case .addVoter: return refuseVoter(node, proof)
        case .promote: return refusePromotion(node, proof)
        case .removeVoter: return refuseRemoval(node, proof)
        case .demote:
            return decider.capabilities(of: group).demote
                ? refuseRemoval(node, proof) : Refusal.unsupported(in: group, nil, "demote")
        case .replaceVoter: return refuseReplacement(node, proof)
        case .transfer: return refuseTransfer(to: node)
        case .removeLearner: return nil
        case .prepare, .start, .stop: return refuseOnNode(change, node)
        case .sync: return refuseCopy(to: node, proof)
        }
    }

    /// Rule 4.7: a copy that stops writes needs a spare voter. Groups of one or two voters never
    /// have one.
    private func refuseCopy(to node: NodeID, _ proof: Proof) -> Refusal? {
        guard decider.capabilities(of: group, for: node).copyStopsWrites, proof.voters.count > 2,
            proof.healthy.count == Int(proof.needed)
        else { return nil }
        return .noSpare(
            in: group, proof.unhealthy, proof.healthy.count, proof.voters.count, proof.needed)
    }

    /// The refusal if the group has the node already, or another member at its address.
    private func hasPlace(_ node: NodeID) -> Refusal? {
        if view(of: node) != nil { return .alreadyMember(in: group, node) }
        return members.first { decider.shareAddress($0.member.node, node) }.map {
            .addressTaken(in: group, node, $0.member.node)
        }
    }

    private func refuseLearner(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if let refusal = hasPlace(node) { return refusal }
        let slots = decider.learnerSlots(of: group, for: node)
        let isFull = learners.count >= slots
        let isLast = learners.count + 1 == slots && nodes[node]?.role == .readonly
        if isFull || isLast {
            return isFull
                ? .learnerSlot(in: group, learners, slots)
                : .lastLearnerSlot(in: group, learners, slots)
        }
        let isStrict = decider.capabilities(of: group, for: node).addNeedsAllVoters
        if !isStrict || proof.unhealthy.isEmpty { return nil }
        return .allVotersNeeded(in: group, proof.unhealthy)
    }

    private func refuseVoter(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if let refusal = hasPlace(node) { return refusal }
        if proof.voters.count > 1 { return critical(node, proof) }
        let own = seen.own(node)
        let isRunning = own != nil && own?.state != .stopped
        return isRunning || isServed(node)
            || decider.capabilities(of: group, for: node).votesOnStart
            ? nil : Refusal.notSeeded(in: group, node)
    }

    /// Whether the node's server runs for other groups, and serves this one as soon as it is a member.
    private func isServed(_ node: NodeID) -> Bool {
        guard isHeard(node), decider.capabilities(of: group, for: node).sharesServer,
            let store = nodes[node]?.identity.store
        else { return false }
        return cluster.isServing(Change.Newcomer(node: node, store: store))
    }

    private func refusePromotion(_ node: NodeID, _ proof: Proof) -> Refusal? {
        guard let view = view(of: node), view.member.role == .learner else {
            return .notMember(in: group, node)
        }
        guard let known = nodes[node], isReliable(view) else { return .notHealthy(in: group, node) }
        if let returned = known.returned, now < returned + policy.trustDelay {
            return .returning(in: group, node, (returned + policy.trustDelay - now))
        }
        return notCaughtUp(node) ?? critical(node, proof)
    }

    /// Nil when the member had all committed entries in every view during `stabilization` (rule
    /// 4.4).
    func notCaughtUp(_ node: NodeID) -> Refusal? {
        let since = seen.member(node)?.caughtUpSince
        let stable = since.map { now - $0 } ?? .zero
        if let since, decider.hasCome(since + policy.stabilization) { return nil }
        let match: LogIndex? = view(of: node)?.match ?? seen.own(node)?.applied
        let commit: LogIndex? = observation?.commitBefore
        return .notCaughtUp(
            in: group, node, match ?? LogIndex(0), commit ?? LogIndex(0), stable,
            policy.stabilization)
    }

    /// The policies that forbid a safe change, the most important first.
    func policyRefusals(for change: Proof.Change, of node: NodeID, proof: Proof) -> [Refusal] {
        let damping = decider.damping(of: node)
        let hold = decider.holding(of: node)
        let found: [Refusal?]
        switch change {
        case .addVoter: found = [refuseSize(proof)]
        case .promote: found = [hold, damping, refuseSize(proof)]
        case .removeVoter, .demote, .replaceVoter:
            found = [cluster.guarded, refuseFloor(node, proof)]
        case .transfer: found = [hold, damping]
        case .addLearner, .removeLearner, .sync, .prepare, .start, .stop: found = []
        }
        return found.compactMap { $0 }
    }

    private func refuseFloor(_ node: NodeID, _ proof: Proof) -> Refusal? {
        guard proof.votersAfter < proof.floor, !DeliberateBug.floorIgnored.isOn else { return nil }
        return .floor(in: group, node, proof.votersAfter, proof.floor)
    }

    private func refuseSize(_ proof: Proof) -> Refusal? {
        guard proof.votersAfter > policy.votersMax else { return nil }
        return .votersMax(in: group, proof.votersAfter, policy.votersMax)
    }

    /// The refusal if the group would depend on the new voter; nil otherwise.
    private func critical(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if proof.voters.count == 1 || proof.healthy.count >= Int(proof.neededAfter) { return nil }
        return .criticalNewcomer(
            in: group, node, proof.unhealthy, proof.votersAfter, proof.neededAfter,
            proof.healthy.count)
    }

    private func refuseRemoval(_ node: NodeID, _ proof: Proof) -> Refusal? {
        guard isVoter(node) else { return .notMember(in: group, node) }
        if proof.voters.count < 2 { return .lastVoter(in: group, node) }
        let rest = proof.healthy.filter { $0 != node }
        if rest.count >= Int(proof.neededAfter) { return nil }
        return .quorumAfter(
            in: group, node, rest + proof.unhealthy.filter { $0 != node }, proof.votersAfter,
            rest.count, proof.neededAfter)
    }

    /// If the group is below its minimum size without the member, it must be possible to promote
    /// the newcomer immediately, even if the newcomer fails at once.
    private func refuseReplacement(_ node: NodeID, _ proof: Proof) -> Refusal? {
        if let refusal = refuseRemoval(node, proof) { return refusal }
        let rest = Quorum(voters: Int(proof.votersAfter), healthy: Int(proof.healthyAfter))
        if rest.voters >= cluster.floor(of: group) || isDead(node) || rest.canGrow { return nil }
        let away = proof.unhealthy.filter { $0 != node }
        return .othersUnhealthy(in: group, node, away)
    }

    /// Whether a voter is dead: its disk was lost, or neither the manager nor the leader can reach
    /// it.
    func isDead(_ node: NodeID) -> Bool {
        let view = view(of: node)
        if isLost(node, on: view?.member.store) { return true }
        guard nodes[node]?.liveness == .down else { return false }
        return view?.contactAge.map { $0 > policy.lease } ?? true
    }

    func isVoter(_ node: NodeID?) -> Bool { node.flatMap(view)?.member.role == .voter }

    /// Rule 4.6: why the node cannot become leader; nil if it can.
    func refuseTransfer(to node: NodeID) -> Refusal? {
        if !decider.capabilities(of: group).transfer {
            return .unsupported(in: group, nil, "transfer")
        }
        guard healthyVoters.contains(node) else {
            return .notHealthy(in: group, node)
        }
        guard let known = nodes[node], observation?.leader.node != node else {
            return .isLeader(in: group, node)
        }
        // A node that is leaving would have to transfer the leadership again.
        if let change = decider.changes[node], change.kind.takesOut {
            return .busy(node, with: change, group: group, at: now)
        }
        // If all others want to leave too, one of them has to lead until the first has left.
        let isOneStaying = healthyVoters.contains {
            $0 != observation?.leader.node && nodes[$0]?.leaving == false
        }
        if known.leaving && isOneStaying {
            return .busy(in: group, [node], nil, nil, Change.Kind.leave.rawValue)
        }
        if let returned = known.returned, now < returned + policy.trustDelay {
            return .returning(in: group, node, nil)
        }
        return nil
    }

    /// The possible new leaders: those that lead the fewest groups first, then by name.
    func transferTargets(from leaving: NodeID) -> [NodeID] {
        let able = healthyVoters.filter { $0 != leaving && refuseTransfer(to: $0) == nil }
        let loads = able.map { node in
            (node: node, load: cluster.tally(of: node).leads)
        }
        return loads.sorted { ($0.load, $0.node) < ($1.load, $1.node) }.map(\.node)
    }
}
