internal import MusterModel
internal import MusterState

// Invariants of changes, seats and commands. A group has at most one change in progress.

extension ClusterState {
    func check(_ change: Change, _ found: inout Violations) {
        found.expect(change.began <= at, "the change of \(change.node) begins later than now")
        found.expect(
            (change.newcomer != nil) == (change.kind == .replace),
            "the \(change.kind) of \(change.node) and its newcomer do not fit")
    }

    /// A newcomer takes part in another change only while the replacement is stalled. Moves are
    /// separate: each belongs to one group.
    func checkNewcomer(_ change: Change, _ found: inout Violations) {
        guard let newcomer = change.newcomer?.node, !change.isStalled else { return }
        let isElsewhere = changes.contains { other, their in
            other != change.node
                && (other == newcomer || their.newcomer?.node == newcomer && !their.isStalled)
        }
        found.expect(!isElsewhere, "\(newcomer) takes part in two changes")
    }

    func check(_ seat: Seat, _ found: inout Violations) {
        let (group, step) = (seat.group, seat.step)
        let place = group.map { "\(seat.node) in \($0)" } ?? "\(seat.node)"
        found.expect(
            group.map { groups.place(holding: $0) != nil } ?? true, "the group of \(place) is not")
        found.expect(
            seat.isDone || (group == nil) == (step.name == .clear || step.name == .stop),
            "\(place) has the step \(step.name)")
        let isAsked = record(of: seat.owner)?.joins(seat.node) ?? (seat.owner == nil)
        found.expect(isAsked, "no change asks for the seat of \(place)")
        found.expect(step.attempt >= 1, "attempt 0 of \(step.name) of \(place)")
        found.expect(step.since <= at, "\(step.name) of \(place) begins later than now")
        guard let outstanding = step.outstanding else { return }
        let command = outstanding.command
        let name = command.action.name
        found.expect(command.node == seat.node, "\(name) of \(place) is about \(command.node)")
        found.expect(command.group == group, "\(name) of \(place) is about another group")
        found.expect(command.attempt == step.attempt, "\(name) of \(place) is of another attempt")
        let issuing = step.name == .takeBack ? .remove : step.name
        found.expect(command.action.step == issuing, "\(name) in step \(step.name)")
        found.expect(
            outstanding.id.sequence <= head.sequence, "\(name) of \(place) is not decided yet")
        let (issued, limit) = (outstanding.issued, command.notAfter)
        found.expect(issued <= at && issued <= limit, "\(name) of \(place) was issued too late")
        for later in [outstanding.succeeded, outstanding.observeAsked].compactMap({ $0 }) {
            found.expect(issued <= later && later <= at, "\(name) of \(place) has odd times")
        }
        if command.action.isOnOwnNode {
            found.expect(command.require == nil, "\(name) of \(place) requires a leader")
            found.expect(command.executor.node == seat.node, "\(name) of \(place) is another's")
            return
        }
        found.expect(
            command.require?.leader == command.executor.node,
            "\(name) of \(place) is not for the leader that it requires")
        if command.action == .removeMember, command.executor.node == seat.node {
            found.expect(removesLeader(of: group), "\(place) removes itself as leader")
        }
    }

    /// Whether the group's engine can remove the leader. A removed one no longer lists the group.
    private func removesLeader(of group: GroupID?) -> Bool {
        guard let group else { return false }
        return nodes.values.contains { $0.groups.entry(group)?.capabilities.removesLeader ?? false }
    }

    /// Command ids are unique, and each group has at most one change in progress.
    func checkCommands(_ found: inout Violations) {
        let commands = outstanding
        found.expectOrder(commands.map(\.id), "commands")
        let changes = commands.filter { !$0.command.action.isOnOwnNode }
        found.expectOrder(changes.compactMap(\.command.group).sorted(), "groups that change")
        for change in changes where change.command.action.changesMembers {
            guard let group = change.command.group, let require = change.command.require else {
                continue
            }
            // A change of data that the cluster has left behind does not close the group.
            if isFromEarlierHistory(change) { continue }
            found.expect(
                groups[group]?.closedAt == require.version,
                "\(group) is open in the change \(change.id)")
        }
    }
}
