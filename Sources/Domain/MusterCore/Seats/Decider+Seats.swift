internal import MusterModel

// Which seats a change wants. This is all that the kinds of change differ in for a group.

extension Decider {
    /// The seats that an intent wants, from the current state.
    ///
    /// - Parameter isRunning: whether only those count that it has not asked for yet.
    func seats(for intent: Intent, isRunning: Bool = false) -> [Seat] {
        scope(of: intent, isRunning: isRunning).flatMap {
            seats(for: intent.change, in: $0, owner: intent.owner)
        }
    }

    /// The same for the change of a node.
    func seats(for change: Change) -> [Seat] { seats(for: .ofNode(change)) }

    /// The groups in which an intent may ask for seats.
    private func scope(of intent: Intent, isRunning: Bool) -> [GroupID] {
        if case .move(_, let group) = intent { return [group] }
        let change = intent.change
        // Where replicas are placed, moves bring nodes into groups and out of them.
        if cluster.isPlaced && (change.kind == .join || change.kind.isRemoval) { return [] }
        // Only a new request adds a node to a group from which somebody has removed it.
        let isFree = change.kind != .join || !change.requests.isEmpty && !isRunning
        let outside = isFree ? [] : nodes.look(change.node) { $0.removedFrom } ?? []
        var names = groups.keys
        if case .list(let list) = change.groups { names = list.sorted() }
        return names.filter { group in
            let isAskedFor = isRunning && seats[change.node, group]?.owner == intent.owner
            return !isAskedFor && !outside.contains(group)
                && groups.look(group, { $0.move == nil }) == true
        }
    }

    /// The seats that a change wants in one group; empty if it has nothing to do there.
    func seats(for change: Change, in group: GroupID, owner: Seat.Owner) -> [Seat] {
        let earlier = seats[change.node, group]
        // A replacement that is tried again fills the places that it has emptied.
        let isAgain =
            change.kind == .replace && owner == .change(change.node)
            && changes[change.node]?.began == change.began
            && earlier?.owner == owner && earlier?.hasLeft == true
        let isMember = groups.look(group) { $0.has(change.node, on: change.store) } ?? false
        let isBusy = earlier?.step.outstanding != nil
        switch change.kind {
        case .join, .transfer: break
        case .remove, .leave: if !isMember && !isBusy { return [] }
        case .promote, .demote: if groups[group]?.has(change.node) != true { return [] }
        case .replace:
            if !isMember && !isAgain && lostMember(of: change, in: group) == nil { return [] }
        }
        let wanted = wishes(
            of: change, in: group, after: isAgain ? earlier?.step : nil,
            owner: owner)
        return isAgain || !wanted.allSatisfy(\.isDone) ? wanted : []
    }

    /// In a replacement in place: the node's member on another disk than its present one; nil if the group
    /// has none.
    private func lostMember(of change: Change, in group: GroupID) -> Change.Newcomer? {
        guard change.isInPlace, let store = groups[group]?.member(change.node)?.store,
            store != change.joiner.store
        else { return nil }
        return Change.Newcomer(node: change.node, store: store)
    }

    /// The seats of a change in a group, each with its first step.
    ///
    /// - Parameter earlier: a step with which the old member of a replacement may have left.
    func wishes(of change: Change, in group: GroupID, after earlier: Step?, owner: Seat.Owner)
        -> [Seat]
    {
        func seat(_ who: Change.Newcomer, _ want: Seat.Want, instead: NodeID? = nil) -> Seat {
            var step = Step(name: .done, since: now)
            step.added = seats[who.node, group].map { $0.who == who && $0.step.added } ?? false
            if who.node == change.node, let earlier {
                (step.removed, step.voter) = (earlier.removed, earlier.voter)
            }
            var seat = Seat(who, in: group, want, instead: instead, owner: owner, step: step)
            seat.step.name = SeatPlan(seat, GroupContext(self, group, mover: who.node)).next
            // A learner that is promoted by request runs already.
            if change.kind == .promote && !seat.isDone { seat.step.name = .promote }
            // A new voter that has not caught up in time is waited for again.
            if seat.isDone, want == .voter, step.added, cluster.isVoter(who.node, in: group),
                seats[who.node, group]?.step.name == .catchUp
            {
                seat.step.name = .catchUp
            }
            if let busy = seats[who.node, group]?.step, busy.hasCommand { seat.step = busy }
            return seat
        }
        switch change.kind {
        case .join: return [seat(change.own, change.role == .voter ? .voter : .voterOrLearner)]
        case .remove, .leave: return [seat(change.own, .out)]
        case .promote: return [seat(change.own, .voter)]
        case .demote: return [seat(change.own, .demoted)]
        case .transfer: return [seat(change.own, .leader)]
        case .replace: break
        }
        let (new, state) = (change.joiner, groups[group] ?? GroupState())
        // Rules 1.4 and 1.5: a node with useless data leaves. It comes in again when it is cleared.
        if change.isOnOldStore {
            let member = lostMember(of: change, in: group) ?? change.own
            return [seat(member, .out, instead: change.node)]
        }
        let lacksVoter = state.voters.count < Int(state.desired)
        // Rule 1.8: a replica that replaces its own disk stays a learner.
        let votes =
            state.member(change.node)?.role == .voter || earlier?.voter == true
            || lacksVoter && (!change.isInPlace || change.role == .voter)
        var successor = seat(new, votes ? .voter : .voterOrLearner, instead: change.node)
        if change.isInPlace { return [successor] }
        let isOver = !state.has(change.node, on: change.store) && earlier?.name != .remove
        if isOver && !lacksVoter { successor.step.name = .done }
        return [seat(change.own, .out, instead: new.node), successor]
    }

    /// A wish of a change about all servers of a node, or about its disk.
    func chore(_ want: Seat.Want, _ who: Change.Newcomer, of change: Change?) -> Seat {
        let step = Step(name: want == .blank ? .clear : .stop, since: now)
        return Seat(who, in: nil, want, owner: change.map { .change($0.node) }, step: step)
    }

    /// Rule 6.6: the seats that take back the members without data which were added for these seats.
    func givenUp(_ own: [Seat]) -> [Seat] {
        let hasLeft = own.contains { $0.want == .out && $0.hasLeft }
        return own.compactMap { seat in
            guard seat.want.isEntry, let group = seat.group else { return nil }
            let member = groups[group]?.member(seat.node)
            let isLearner = member?.role == .learner && member?.isOn(seat.store) == true
            // A successor that is needed comes in again with its new disk, whoever has added it.
            let isLost = hasLeft && nodes[seat.node]?.identity.store != seat.store
            let isUseless =
                seat.step.name == .catchUp
                && GroupContext(self, group, mover: seat.node).isUselessVoter(seat)
            guard isLearner || isUseless || seat.step.hasCommand, seat.step.added || isLost else {
                return nil
            }
            var given = seat
            given.want = .givenUp
            given.step = Step(name: .takeBack, since: now)
            (given.step.added, given.step.removed) = (seat.step.added, seat.step.removed)
            given.step.voter = seat.step.voter
            return given
        }
    }

    /// Records the change of a node and the seats that it wants.
    func start(_ change: Change, _ wanted: [Seat], _ proofs: [Proof] = []) -> Events {
        start(.ofNode(change), wanted, proofs)
    }

    func want(_ wanted: [Seat], for change: Change) -> [Event] {
        var wanted = wanted
        for index in wanted.indices { wanted[index].step.blockedSince = nil }
        return wanted.isEmpty ? [] : [.seats(.wanted(wanted, of: change.node))]
    }
}
