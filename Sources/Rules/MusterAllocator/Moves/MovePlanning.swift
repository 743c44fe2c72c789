internal import MusterIntents
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Turns what groups need into the moves that begin, with a reason for each move that does not.
struct MovePlanning: AllocatingComponent {
    let allocator: Allocator
    private let starter: Starter

    init(_ allocator: Allocator, for starter: Starter) {
        self.allocator = allocator
        self.starter = starter
    }

    /// Who would start the moves.
    enum Starter {
        case automation
        /// Automation looks for a move to propose, whatever its mode is.
        case proposal
        /// A person asks for the moves, so nothing pauses after a failure.
        case person
    }

    /// What a group needs.
    enum Need {
        case nothing
        case choice(Placement.Choice)
        /// It needs a change that cannot be chosen now.
        case wait(Wait)
    }

    /// What placement does for the groups that need something.
    struct Plan {
        var moves: [ReplicaMove] = []
        var waits: [(group: GroupID, wait: Wait)] = []
    }

    /// The nodes as the starter sees them.
    var placementForStarter: Placement {
        var seen = placement
        if starter == .person { seen.endPauses() }
        return seen
    }

    /// A move in each group that needs one, and that nobody else changes. Each choice sees those before it.
    ///
    /// - Parameter order: the indices of the groups to look at; nil for all.
    func plan(
        atMost limit: Int, in order: [Int]? = nil,
        _ needed: (GroupID, borrowing GroupState, Placement) -> Need
    ) -> Plan {
        if limit <= 0 || order?.isEmpty == true { return Plan() }
        var (placement, plan) = (placementForStarter, Plan())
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
                    if starter != .person, let pause = move.pauseInSeries {
                        plan.waits.append((group, pause))
                        continue
                    }
                    plan.moves.append(move)
                    placement.count(choice, bytes: groups.look(at: index) { $0.bytes })
                } else {
                    // The move would end at once, for example because a repair is more urgent.
                    plan.waits.append((group, waitForTarget(in: group, placement)))
                }
            }
        }
        // Only the first wait for balance becomes a verdict, but the manager has to wake up for each of them.
        for case .time(let moment) in plan.waits.map(\.wait.until) { situation.wake(at: moment) }
        return plan
    }

    // MARK: Waits

    /// Why automation starts no move for a while; nil if nothing suspends it.
    var waitWhileSuspended: Wait? {
        if let refusal = cluster.refusalIfRemovalsAreSuspended {
            return waits.wait(
                for: refusal, since: cluster.blind?.since ?? cluster.freeze?.since ?? now)
        }
        return automation.refusalIfPaused.map { waits.wait(for: $0, since: now) }
    }

    /// Why automation starts no move: it is suspended, or its mode does not let it. Nil if it may.
    var waitUnlessActing: Wait? {
        let acts = situation.isManaged && policy.placement == .act
        return waitWhileSuspended ?? (acts ? nil : Wait(.mode(.placement), until: .request))
    }

    /// Why no move of the group may begin; nil if one may.
    private func waitBeforeMove(_ choice: Placement.Choice, in group: GroupID) -> Wait? {
        let changing = seats.of(group).filter {
            cluster.isOpen($0) || $0.step.outstanding?.command.require != nil
        }
        if let others = waits.forActiveSeats(changing) { return others.wait }
        if starter == .automation, let halted = waitUnlessActing,
            !(choice.old.map(cluster.isAskedToBeEmptied) ?? false)
        {
            // A replica that has to leave its node stays there until a person starts its move.
            guard case .request = halted.until, choice.why == .lost else { return halted }
            return Wait(halted.reason, until: .person)
        }
        // Rule 8.5: the group pauses after its last move has failed.
        guard starter != .person, let setback = groups[group]?.setback,
            setback.pauses(at: now, policy)
        else { return nil }
        return Wait(.setback(setback), until: .time(setback.again(policy)))
    }

    /// What a group waits for if no node can take its replica now.
    func waitForTarget(in group: GroupID, _ placement: Placement) -> Wait {
        let state = groups[group] ?? GroupState()
        let staying = (state.configuration?.members ?? []).filter(placement.keeps).map(\.node)
        let others = placement.hosts.filter { node, host in
            // A copy on its way is counted twice, so there may be room when it has arrived.
            host.keeps && !staying.contains(node)
                && (host.hasRoom(for: state.bytes) || host.coming > 0)
        }
        if let wait = waitForTrust(in: others.filter(\.value.takes)) { return wait }
        if let setback = state.setback, !setback.isOfLeader, now < setback.again(policy),
            placement.hosts[setback.node]?.takes == true
        {
            return Wait(.setback(setback), until: .time(setback.again(policy)))
        }
        // A node may take the replica later if it is away or held now, or if its disk has to be replaced.
        let later = others.compactMap { node, host -> Timestamp? in
            guard let known = nodes[node] else { return nil }
            if known.liveness == .up && known.stopAnnounced || !host.hasRoom(for: state.bytes) {
                return now
            }
            let ends = [
                known.hold?.until, known.flaps.calm(after: now), known.problems.first?.since,
            ]
            return ends.compactMap { $0 }.reduce(known.livenessSince, max)
        }
        if let since = later.max() {
            return Wait(.noTarget(group), until: .evidence(overdueAt: waits.overdue(since)))
        }
        let hasToLeave = state.voters.contains { !staying.contains($0) }
        let lacksRoom = placement.hosts.contains { node, host in
            host.keeps && !staying.contains(node) && !host.hasRoom(for: state.bytes)
        }
        return Wait(.noTarget(group), until: hasToLeave || lacksRoom ? .person : .request)
    }

    /// The wait for the first of these nodes whose pause or trial ends; nil if none is distrusted.
    private func waitForTrust(in hosts: [(key: NodeID, value: Placement.Host)]) -> Wait? {
        let distrusted = hosts.compactMap { node, host in
            host.trust.allowsAttempt ? nil : nodes[node]?.failedCopies.map { (node: node, why: $0) }
        }
        guard let (node, why) = distrusted.min(by: { $0.why.until < $1.why.until }) else {
            return nil
        }
        if !situation.hasCome(why.until) {
            return Wait(.distrust(node, why), until: .time(why.until))
        }
        let trials = seats.all.filter {
            $0.node == node && $0.want.isEntry && $0.owner == $0.group.map(Seat.Owner.move)
        }
        // If the node has no seat yet, its trial begins with this decision.
        let matters =
            trials.isEmpty ? [.placement] : trials.compactMap { $0.group.map(Matter.move) }
        return Wait(.distrust(node, why), until: .others(matters))
    }
}
