internal import MusterIntents
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Decides for each group whether the move that it needs can start, or why it has to wait.
struct MovePlanning: ComponentWithAllocator {
    let allocator: Allocator
    private let initiator: Initiator

    init(_ allocator: Allocator, for initiator: Initiator) {
        self.allocator = allocator
        self.initiator = initiator
    }

    /// Who starts the planned moves.
    enum Initiator {
        case automation
        /// Automation is looking for a move to propose. The move is planned even if automation may
        /// not start it.
        case proposal
        /// An operator has requested the moves, so backoffs after failures are ignored.
        case person
    }

    /// Whether a group needs a move, and which.
    enum GroupNeed {
        case nothing
        case choice(Placement.ChosenMove)
        /// The group needs a move, but no move is possible now.
        case wait(Wait)
    }

    /// The moves to start, and the groups whose moves have to wait.
    struct Plan {
        var moves: [ReplicaMove] = []
        var waits: [(group: GroupID, wait: Wait)] = []
    }

    /// The placement to plan with. For an operator's request, the backoffs of failed nodes are
    /// ignored.
    var placementForInitiator: Placement {
        var adjusted = placement
        if initiator == .person { adjusted.endBackoffs() }
        return adjusted
    }

    /// Plans one move for each group that needs one and has no other change in progress. Each
    /// choice takes the earlier choices into account.
    ///
    /// - Parameter order: the indices of the groups to consider; nil for all groups.
    func plan(
        atMost limit: Int, in order: [Int]? = nil,
        _ needed: (GroupID, borrowing GroupState, Placement) -> GroupNeed
    ) -> Plan {
        if limit <= 0 || order?.isEmpty == true { return Plan() }
        var (placement, plan) = (placementForInitiator, Plan())
        let groups = groups
        for index in order ?? Array(0..<groups.count) {
            if plan.moves.count == limit { break }
            let group = groups.keys[index]
            let need = groups.look(at: index) {
                $0.move == nil && $0.configuration != nil ? needed(group, $0, placement) : .nothing
            }
            switch need {
            case .nothing: continue
            case .wait(let wait): plan.waits.append((group, wait))
            case .choice(let choice):
                if let wait = waitBeforeMove(choice, in: group) {
                    plan.waits.append((group, wait))
                } else if let move = ReplicaMove(allocator, choice, in: group) {
                    if initiator != .person, let pause = move.backoffAfterRepeatedFailures {
                        plan.waits.append((group, pause))
                        continue
                    }
                    plan.moves.append(move)
                    placement.applyMove(choice, bytes: groups.look(at: index) { $0.bytes })
                } else {
                    // The chosen move would be cancelled at once, for example by a more urgent
                    // repair, so the group waits instead.
                    plan.waits.append((group, waitForTarget(in: group, placement)))
                }
            }
        }
        // Schedule the wake-ups for all timed waits here, because the caller may use only the first
        // wait.
        for case .time(let moment) in plan.waits.map(\.wait.until) {
            situation.scheduleWakeUp(at: moment)
        }
        return plan
    }

    // MARK: Waits

    /// The wait if removals are suspended or automation is paused; nil otherwise.
    var waitWhileSuspended: Wait? {
        if let refusal = cluster.refusalIfRemovalsAreSuspended {
            return waitBuilder.wait(
                for: refusal, since: cluster.blind?.since ?? cluster.freeze?.since ?? now)
        }
        return automation.refusalIfPaused.map { waitBuilder.wait(for: $0, since: now) }
    }

    /// Why automation may not start moves: it is suspended, or the policy does not let it act. Nil
    /// if it may start them.
    var waitUnlessAutomationMayAct: Wait? {
        let acts = situation.hasPolicy && policy.placement == .act
        return waitWhileSuspended ?? (acts ? nil : Wait(.mode(.placement), until: .request))
    }

    /// Why no move of the group may begin; nil if one may.
    private func waitBeforeMove(_ choice: Placement.ChosenMove, in group: GroupID) -> Wait? {
        let changing = seats.of(group).filter {
            cluster.isInProgress($0) || $0.step.outstanding?.command.require != nil
        }
        if let others = waitBuilder.waitForActiveSeats(changing) { return others.wait }
        if initiator == .automation, let suspension = waitUnlessAutomationMayAct,
            !(choice.source.map(cluster.isDrainOrRemovalRequested) ?? false)
        {
            // If the policy keeps automation from moving a lost replica, report that an operator is
            // needed.
            guard case .request = suspension.until, choice.why == .lost else { return suspension }
            return Wait(suspension.reason, until: .person)
        }
        // Rule 8.5: back off after the group's last move has failed.
        guard initiator != .person, let setback = groups[group]?.setback,
            setback.pauses(at: now, policy)
        else { return nil }
        return Wait(.failedMove(setback), until: .time(setback.again(policy)))
    }

    /// What a group waits for if no node can take its replica now.
    func waitForTarget(in group: GroupID, _ placement: Placement) -> Wait {
        let state = groups[group] ?? GroupState()
        let staying = (state.configuration?.members ?? []).filter(placement.mayKeepReplicas).map(
            \.node)
        let others = placement.hosts.filter { node, host in
            // Include nodes that look full while they receive copies. The bytes of such a copy
            // count both as used and as incoming, so there may be enough space when the copy ends.
            host.mayKeepReplicas && !staying.contains(node)
                && (host.hasDiskSpace(for: state.bytes) || host.incomingReplicas > 0)
        }
        if let wait = waitForNodeBackoff(in: others.filter(\.value.canReceiveReplicas)) {
            return wait
        }
        if let setback = state.setback, !setback.isOfLeadershipTransfer,
            now < setback.again(policy),
            placement.hosts[setback.node]?.canReceiveReplicas == true
        {
            return Wait(.failedMove(setback), until: .time(setback.again(policy)))
        }
        // The other nodes may take the replica later. For each, find when its hold or flapping ends,
        // or when its outage began. The wait becomes overdue some time after the latest of these.
        let waitStartTimes = others.compactMap { node, host -> Timestamp? in
            guard let nodeState = nodes[node] else { return nil }
            if nodeState.agent.isHeard && nodeState.stopAnnounced
                || !host.hasDiskSpace(for: state.bytes)
            {
                return now
            }
            let ends = [
                nodeState.hold?.until, nodeState.flaps.endOfFlapping(after: now),
                nodeState.problems.first?.since,
            ]
            return ends.compactMap { $0 }.reduce(nodeState.livenessSince, max)
        }
        if let since = waitStartTimes.max() {
            return Wait(
                .noTarget(group), until: .evidence(overdueAt: waitBuilder.overdueTime(since)))
        }
        let hasToLeave = state.voters.contains { !staying.contains($0) }
        let lacksDiskSpace = placement.hosts.contains { node, host in
            host.mayKeepReplicas && !staying.contains(node) && !host.hasDiskSpace(for: state.bytes)
        }
        return Wait(.noTarget(group), until: hasToLeave || lacksDiskSpace ? .person : .request)
    }

    /// Waits for the node whose backoff after failed copies ends first. If that backoff is over,
    /// waits for the single copy that the node gets on probation. Nil if none of these nodes is
    /// backing off or on probation.
    private func waitForNodeBackoff(in hosts: [(key: NodeID, value: Placement.Host)]) -> Wait? {
        let distrusted = hosts.compactMap { node, host in
            host.trust.allowsNewMove ? nil : nodes[node]?.failedCopies.map { (node: node, why: $0) }
        }
        guard let (node, why) = distrusted.min(by: { $0.why.until < $1.why.until }) else {
            return nil
        }
        if !situation.hasReached(why.until) {
            return Wait(.targetHasFailures(node, why), until: .time(why.until))
        }
        let probationSeats = seats.all.filter {
            $0.node == node && $0.want.isEntry && $0.owner == $0.group.map(Seat.Owner.move)
        }
        // If no move to the node is running yet, the current plan is about to start one, so wait
        // for that plan.
        let workItems =
            probationSeats.isEmpty
            ? [.placement] : probationSeats.compactMap { $0.group.map(WorkItem.move) }
        return Wait(.targetHasFailures(node, why), until: .others(workItems))
    }
}
