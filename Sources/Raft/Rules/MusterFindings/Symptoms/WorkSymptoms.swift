package import MusterCore
package import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// What can keep Muster's own work from finishing.
package enum WorkCondition: Sendable {
    case removalBlocked(NodeID, Refusal)
    /// The removal delay of a silent node still runs, but its groups could not spare it afterwards.
    case removalNeedsSuccessor(NodeID)
    /// The agent of a leader is silent. Others follow its server, so there is nothing to remove.
    case removalOfWorkingLeader(NodeID)
    /// Automation has begun to remove or replace a silent node, has failed, and waits to begin again.
    case removalGivenUp(NodeID, AttemptSeries)
    /// The node has asked to leave, but its removal is refused.
    case leaveBlocked(NodeID, Refusal)
    /// - Parameter attempts: set if the change has begun unusually often.
    case stalled(Change, Refusal, attempts: AttemptSeries?)
    case oldPhase(Change, OldPhase)
    case outcomeUnknown(Change, GroupID, CommandID)
    /// The engine adds no member while a voter is away.
    case awaitsVoters(Seat, Refusal)
    case stuck(StuckWork)
}

/// Finds the removals, changes and moves that do not end by themselves.
struct WorkSymptoms {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    /// - Parameter described: the work that other symptoms describe, which is not listed as stuck
    ///   again.
    func all(besides described: [WorkItem]) -> [Symptom] {
        let symptomsOfChanges =
            state.nodes.values.compactMap(symptomOfBlockedRemoval)
            + (state.nodeChangeViews + state.unfinishedCleanups).flatMap(symptoms)
        let coveredWork = described + symptomsOfChanges.flatMap(\.workItems)
        let stuck = examined.verdicts.stuckWorkByCause.filter {
            !coveredWork.contains($0[0].workItem)
        }.map(symptom)
        return symptomsOfChanges + stuck
            + symptomsOfWaitingJoins(besides: coveredWork + stuck.flatMap(\.workItems))
    }

    /// The wait is not overdue yet, but whoever has asked for the join should learn what it depends on.
    private func symptomsOfWaitingJoins(besides described: [WorkItem]) -> [Symptom] {
        state.changes.keys.compactMap { owner in
            for seat in state.seats.of(.change(owner)) {
                guard let refusal = examined.verdicts.wait(of: seat)?.refusal,
                    refusal.code == .allVotersNeeded,
                    !described.contains(WorkItem(seat))
                else { continue }
                return Symptom(
                    .changeStuck, .work(.awaitsVoters(seat, refusal)), .notice, nodes: [seat.node]
                )
                .failing(on: refusal.nodes).blocking([WorkItem(seat)], by: refusal)
            }
            return nil
        }
    }

    private func symptomOfBlockedRemoval(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard let refusal = examined.verdicts.refusalBlockingRemoval(of: node) else {
            return symptomIfLeaderStillWorks(nodeState) ?? symptomIfRemovalWasGivenUp(of: nodeState)
                ?? symptomIfRemovalNeedsSuccessor(of: node)
        }
        let isWorkingLeader =
            [.noLeader, .stale].contains(refusal.code) && examined.witness(for: node) == .follower
        let condition: WorkCondition =
            isWorkingLeader ? .removalOfWorkingLeader(node) : .removalBlocked(node, refusal)
        let symptom =
            nodeState.removal == nil
            ? Symptom(.removalBlocked, .work(.leaveBlocked(node, refusal)), nodes: [node])
            : Symptom(
                .removalBlocked, .work(condition), examined.severity(ofOutageOf: [node]),
                nodes: [node])
        return symptom.advising(examined.advice(on: .removal(node))).blocking(
            [.removal(node), .change(node)], by: refusal)
    }

    /// The delay of a leader's removal runs although its server works, because only a leader's agent reports contacts.
    private func symptomIfLeaderStillWorks(_ nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard nodeState.removal != nil, examined.witness(for: node) == .follower else { return nil }
        return Symptom(
            .removalBlocked, .work(.removalOfWorkingLeader(node)), .notice, nodes: [node]
        )
        .blocking([.removal(node)], by: nil)
    }

    /// A failed attempt leaves no change behind, only a new removal delay and the count of attempts.
    private func symptomIfRemovalWasGivenUp(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard case .removalDelay? = examined.verdicts[.removal(node)].wait?.reason,
            nodeState.agent == .down, let attempts = nodeState.repetition,
            attempts.aim.kind?.removesMember == true, attempts.last > nodeState.livenessSince
        else { return nil }
        return Symptom(
            .changeStuck, .work(.removalGivenUp(node, attempts)),
            examined.severity(ofOutageOf: [node]), nodes: [node]
        ).blocking([.removal(node)], by: nil)
    }

    private func symptomIfRemovalNeedsSuccessor(of node: NodeID) -> Symptom? {
        guard examined.timeOfRemoval(of: node) != nil
        else { return nil }
        let (request, evidence, time) = (
            Advice(.remove(node: node), to: "remove it"), examined.evidence, examined.healthTime
        )
        guard let refusal = state.refusal(of: request, evidence: evidence, at: time),
            refusal.code == .floor,
            state.advice(on: refusal, refusedRequest: request, evidence: evidence, at: time)
                .allSatisfy({ $0.overrides.contains(.belowFloor) })
        else { return nil }
        return Symptom(.removalBlocked, .work(.removalNeedsSuccessor(node)), .notice, nodes: [node])
            .blocking([.removal(node)], by: nil)
    }

    private func symptoms(of view: ChangeView) -> [Symptom] {
        let change = view.record
        let nodes = [change.joiningNode.node, change.node].distinct
        var found: [Symptom] = []
        switch change.phase {
        case .stalled(let refusal, _):
            let attempts = state.nodes[change.node]?.repetition.flatMap { $0.isLong ? $0 : nil }
            let servers = refusal.code.isCausedByNewServer ? [change.joiningNode.node] : []
            found.append(
                Symptom(
                    .changeStuck, .work(.stalled(change, refusal, attempts: attempts)),
                    nodes: nodes, since: change.began
                )
                .advising(examined.advice(on: .change(change.node)))
                .asking(for: servers.map(Handwork.checkServer))
                .failing(on: refusal.code == .attemptsUsedUp ? refusal.nodes : servers)
                .blocking([.change(change.node)], by: refusal))
        case .old(let phase):
            found.append(Symptom(.changeStuck, .work(.oldPhase(change, phase)), nodes: nodes))
        case .active: break
        }
        for (group, step) in view.steps {
            guard case .inDoubt(let issued) = step.phase else { continue }
            found.append(
                Symptom(
                    .changeStuck, .work(.outcomeUnknown(change, group, issued.id)),
                    nodes: (nodes + [issued.command.executor.node]).distinct, groups: [group],
                    since: issued.issued))
        }
        return found
    }

    /// - Parameter similarWork: work that is stuck for the same reason, in different groups.
    private func symptom(of similarWork: [StuckWork]) -> Symptom {
        let work = similarWork[0]
        let (groups, servers) = (
            similarWork.compactMap(\.workItem.group), nodesWithSuspectServer(work)
        )
        var (code, handwork) = (FindingCode.changeStuck, servers.map(Handwork.checkServer))
        if case .dispute = work.workItem {
            (code, handwork) = (.reportContradicted, groups.map(Handwork.restartLeader))
        }
        if let node = nodeWithNeededCopies(work) { handwork.append(.moveCopies(node)) }
        let addition = work.wait?.lacksNode == true ? examined.additionOfWaitingNode : []
        return Symptom(
            code, .work(.stuck(work)), isRebalancing(work) ? .notice : .trouble,
            nodes: (servers + affectedNodes(of: work) + awaitedNodes(of: work)).distinct,
            groups: groups,
            since: startTime(of: work)
        ).advising(addition + examined.advice(on: .stuckItem(work.workItem)))
            .asking(for: handwork)
            .blocking(similarWork.map(\.workItem), by: work.wait?.refusal)
            .failing(on: (servers + [failingTarget(of: work)].compactMap(\.self)).distinct)
    }

    /// The running node that cannot leave a group, because protected groups need its copies; nil if there is none.
    private func nodeWithNeededCopies(_ work: StuckWork) -> NodeID? {
        guard case .seat = work.workItem, let refusal = work.wait?.refusal,
            refusal.code.isAboutProtectedGroups, !Refusal.missesCopy.isReason(of: refusal),
            let node = refusal.nodes.first, let nodeState = state.nodes[node],
            nodeState.agent.isHeard, !nodeState.isServerUnobserved, !state.isServerDown(on: node)
        else { return nil }
        return node
    }

    /// The node on which the start or the copies for this work have failed; nil if there is none.
    private func failingTarget(of work: StuckWork) -> NodeID? {
        if case .targetHasFailures(let node, _)? = work.wait?.reason { return node }
        if case .fails = work.kind, case .seat(let node, let group) = work.workItem,
            let step = state.seats[node, group]?.step.name, [.clear, .seed, .start].contains(step)
        {
            return node
        }
        guard case .repeats = work.kind,
            let setback = work.workItem.group.flatMap({ state.groups[$0]?.setback }),
            state.nodes[setback.node]?.failedCopies != nil
        else { return nil }
        return setback.node
    }

    private func affectedNodes(of work: StuckWork) -> [NodeID] {
        switch work.workItem {
        case .removal(let node), .proposals(let node), .change(let node), .drain(let node),
            .hold(let node):
            [node]
        case .seat(let node, let group):
            [node, state.seats[node, group]?.instead].compactMap(\.self)
        case .move(let group):
            [state.groups[group]?.move?.oldNode, state.groups[group]?.move?.newNode].compactMap(
                \.self)
        case .replicas(let group):
            (state.groups[group]?.voters ?? []).filter(hasToGiveUpReplicas)
                + [state.groups[group]?.setback?.node].compactMap(\.self)
        case .liveness, .dispute, .placement, .request: []
        }
    }

    private func hasToGiveUpReplicas(_ node: NodeID) -> Bool {
        guard let nodeState = state.nodes[node] else { return false }
        return state.isBeingRemoved(node) || nodeState.drained != nil
            || state.disk(of: nodeState).needsRejoin
    }

    private func awaitedNodes(of work: StuckWork) -> [NodeID] {
        switch work.wait?.reason {
        case .command(let issued), .unknownOutcome(let issued): [issued.command.executor.node]
        case .targetHasFailures(let node, _): [node]
        case .away(let nodes): nodes
        default: []
        }
    }

    private func startTime(of work: StuckWork) -> Timestamp? {
        switch (work.kind, work.workItem) {
        case (.repeats(let series), _): series.since
        case (_, .seat(let node, let group)): state.seats[node, group]?.step.since
        case (.overdue(let since), _): since
        default: nil
        }
    }

    /// The nodes whose servers keep a seat waiting: the seat's own node, or learners that occupy
    /// the learner slots without catching up.
    private func nodesWithSuspectServer(_ work: StuckWork) -> [NodeID] {
        guard case .seat(let node, let group) = work.workItem,
            let refusal = work.wait?.refusal
        else { return [] }
        if refusal.code.isCausedByNewServer { return [node] }
        guard refusal.code == .learnerSlot,
            let groupEvidence = group.flatMap({ examined.evidence.groups[$0] })
        else {
            return []
        }
        return refusal.nodes.filter { learner in
            guard let member = groupEvidence.members[learner], member.caughtUpSince == nil else {
                return false
            }
            return member.progressed.map { examined.now - $0 > state.lease } ?? true
        }
    }

    private func isRebalancing(_ work: StuckWork) -> Bool {
        switch work.kind {
        case .repeats(let series): series.aim == .balance
        case .fails:
            work.workItem.group.flatMap { state.groups[$0]?.move }.map(AttemptSeries.Aim.init)
                == .balance
        case .needsPerson, .overdue, .stuck: false
        }
    }

}

extension Refusal.Code {
    /// Whether the refusal means that the server of a new member is unhealthy or does not catch up.
    fileprivate var isCausedByNewServer: Bool {
        self == .catchUpTimeout || self == .notCaughtUp || self == .notHealthy
    }
}
