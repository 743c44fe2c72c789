internal import MusterFleet
internal import MusterLog
package import MusterModel
internal import MusterState
internal import MusterWire

/// Does each ending in the newest decision record a cause, and is that cause true?
///
/// The judge takes the sentence of a cause at its word, and calls none of the rules that end something.
/// Muster learns late, so a cause about the world needs two witnesses: the journal has the fact as its newest
/// knowledge, and the fact has really occurred. For "g1 has enough replicas again", the judge counts the recorded
/// voters, and looks for these members in the past of the real group.
///
/// Proposals, drains, failed copies and copy slots exist only in the journal, so there it is the only witness.
package struct EndingJudge {
    private let world: World

    package init(world: World) { self.world = world }

    private var before: ClusterState { world.reference.states[world.reference.count - 1] }
    private var after: ClusterState { world.state }

    /// One judgement for each ending.
    var judgements: [Judgement] {
        world.reference.newest.compactMap(\.refusal).compactMap { refusal in
            guard let cause = refusal.endingCause else { return nil }
            guard let node = refusal.nodes.first, isTrue(cause, of: node, in: refusal.group) else {
                let text = "\(cause) is not true: \(refusal.sentence)"
                return .broken(Breach(.endingsHaveTrueCauses, text))
            }
            return hasOccurred(cause, to: node, in: refusal.group) ? .kept : .excused(.falseReports)
        }
    }

    /// Whether the cause holds at the newest decision. That decision may record the fact itself.
    package func isTrue(_ cause: EndingCause, of node: NodeID, in group: GroupID?) -> Bool {
        [before, after].contains { isKnown(cause, of: node, in: group, to: $0) }
            && (mayBeMisled || hasOccurred(cause, to: node, in: group))
    }

    // MARK: What the journal knows

    private func isKnown(
        _ cause: EndingCause, of node: NodeID, in id: GroupID?, to state: ClusterState
    ) -> Bool {
        let known = state.nodes[node]
        let group = id.flatMap { state.groups[$0] }
        let move = id.flatMap { before.groups[$0]?.move }
        let otherVoters = (group?.voters ?? []).filter { $0 != node }
        let wanted = id.map { state.replicas(of: $0) } ?? 0
        let isInGroup = state.groups.values.contains { $0.member(node) != nil }
        let hasOtherDisk = known.flatMap { group?.member(node)?.isOn($0.identity.store) } == false
        switch cause {
        case .unrecorded, .nodeRestarted: return false
        case .nodeLeaves: return known?.leaving == true
        case .addedByOthers:
            return before.changes[node] != nil && (isInGroup || state.isMember(node))
        case .noLongerMember: return !isInGroup
        case .enoughVoters:
            let groups = before.seats.of(.change(node)).compactMap(\.group).compactMap {
                state.groups[$0]
            }
            return before.changes[node] != nil
                && groups.allSatisfy { $0.voters.count >= $0.desired }
        case .removalComesFirst:
            return after.changes[node].map { $0.kind.isRemoval || $0.kind == .replace } ?? false
        case .drainEnded: return before.drains.contains { $0.node == node } && known?.drained == nil
        case .noMoveToPropose: return hasStoppedWaiting(.placement, node)
        case .noPromotionToPropose: return hasStoppedWaiting(.promotion, node)
        case .noReplacementToPropose: return hasStoppedWaiting(.replacement, node)
        case .automationActs:
            return [Rule.removal, .replacement].contains {
                before.policy?.mode($0) != .act && after.policy?.mode($0) == .act
            }
        case .unfitToLead: return isGivingUpReplicas(node, state) || isImpaired(node, state)
        case .replicaStillNeeded:
            return otherVoters.count { !isGivingUpReplicas($0, state) } < wanted
        case .repairComesFirst:
            let leavesWithoutServer = isGivingUpReplicas(node, state) && wasAbsent(node, from: id)
            return group?.member(node) != nil
                && (hasOtherDisk || isImpaired(node, state) || leavesWithoutServer)
        case .learnerLeavesFirst: return group?.member(node)?.role == .learner
        case .targetKeepsNoReplicas: return isGivingUpReplicas(node, state)
        case .targetHeld: return state.isHeld(node, at: after.at)
        case .targetReportsFailure: return known?.problems.isEmpty == false
        case .targetFailedOtherCopy: return known?.failedCopies != nil
        case .targetDiskFull: return known?.space != nil
        case .slotPreempted:
            return state.groups.contains { $0.key != id && $0.value.move?.copies == true }
        case .sourceReturned:
            return move?.oldNode == node && !hasOtherDisk && !isGivingUpReplicas(node, state)
        case .enoughReplicas: return otherVoters.count >= wanted
        case .balancingSuspended:
            return move?.why.isBalance == true
                && move?.newNode.flatMap { state.nodes[$0]?.failedCopies } != nil
        }
    }

    private func hasStoppedWaiting(_ rule: Rule, _ node: NodeID) -> Bool {
        func waiting(in state: ClusterState) -> Request.Action? {
            state.proposals.first { $0.rule == rule && $0.node == node }?.action
        }
        return waiting(in: before) != nil && waiting(in: after) != waiting(in: before)
    }

    private func isGivingUpReplicas(_ node: NodeID, _ state: ClusterState) -> Bool {
        if state.changes[node]?.kind.isRemoval == true || !state.isMember(node) { return true }
        guard let known = state.nodes[node] else { return false }
        return known.leaving || known.drained != nil || known.role != .voter
            || known.regressed != nil
            || state.tombstones[known.identity.store] != nil
    }

    private func isImpaired(_ node: NodeID, _ state: ClusterState) -> Bool {
        guard let known = state.nodes[node] else { return true }
        let isAway =
            known.liveness != .up || known.stopAnnounced || state.isHeld(node, at: after.at)
        let hasWrongData = known.conflict != nil || known.regressed != nil || known.missesLastCopies
        let isForeign = known.engine != nil && known.engine != state.engine
        return isAway || hasWrongData || isForeign || !known.problems.isEmpty
            || state.isFlapping(node, at: after.at)
    }

    // MARK: What has really occurred

    /// Whether somebody has sent reports that were never true of the real groups.
    private var mayBeMisled: Bool {
        let misleading: [WorldFault.Kind] = [
            .hostileBytes, .wrongServer, .otherCluster, .strayCluster,
        ]
        return world.options.liars != nil
            || misleading.contains { world.coverage.faults[$0.rawValue] != nil }
    }

    private func hasOccurred(_ cause: EndingCause, to node: NodeID, in group: GroupID?) -> Bool {
        switch cause {
        case .nodeLeaves:
            return inputs(in: .events).contains {
                if case .fact(.nodeLeaving(let sender, _)) = $0 {
                    sender.node == node
                } else {
                    false
                }
            }
        case .targetHeld, .drainEnded:
            return inputs(in: .requests).contains {
                if case .request(let request) = $0 { request.action.node == node } else { false }
            }
        case .targetDiskFull:
            let defect = world.machineIndex(of: node).flatMap { world.options.bad.defects[$0] }
            return defect == .full || defect == .overfull
        case .addedByOthers, .noLongerMember, .enoughVoters, .replicaStillNeeded, .repairComesFirst,
            .learnerLeavesFirst, .sourceReturned, .enoughReplicas:
            return (group.map { [$0] } ?? after.groups.keys).allSatisfy(hadRecordedMembers)
        case .targetReportsFailure: return world.faults > 0 || world.coverage.stops > 0
        case .unrecorded, .nodeRestarted, .removalComesFirst, .noMoveToPropose,
            .noPromotionToPropose,
            .noReplacementToPropose,
            .automationActs, .unfitToLead, .targetKeepsNoReplicas, .targetFailedOtherCopy,
            .slotPreempted, .balancingSuspended:
            return true
        }
    }

    /// Whether the member's server was stopped or cut off so recently that reports may still say so.
    /// The journal does not record that, so the world is the only witness.
    private func wasAbsent(_ node: NodeID, from group: GroupID?) -> Bool {
        guard let group, let absent = world.diagnosisMemory.lastAbsent[group]?[node] else {
            return false
        }
        return world.now - absent <= after.lease * Policy.downLeases
    }

    private func hadRecordedMembers(_ group: GroupID) -> Bool {
        guard let recorded = after.groups[group]?.configuration?.members else { return true }
        let real =
            (world.pastMembers[group] ?? []) + [world.groups[group]?.members].compactMap(\.self)
        return real.contains { members in
            members.count == recorded.count
                && recorded.allSatisfy { members[$0.node]?.role == $0.role }
        }
    }

    private func inputs(in topic: Topic) -> [InputMessage.Content] {
        (0..<world.partitions).flatMap { world.records(of: TopicPartition(topic, $0)) }
            .compactMap { world.reference.book.content(of: $0) }
    }
}
