internal import MusterModel
internal import MusterState

/// Checks the invariants of changes, seats and commands, for example that a group has at most one
/// membership command in progress.
struct ChangeInvariants {
    private let cluster: ClusterState

    init(_ cluster: ClusterState) {
        self.cluster = cluster
    }

    func check(_ change: Change, _ violations: inout InvariantViolations) {
        violations.expect(
            change.began <= cluster.at, "the change of \(change.node) begins later than now")
        violations.expect(
            (change.newcomer != nil) == (change.kind == .replace),
            "the \(change.kind) of \(change.node) and its newcomer do not fit")
    }

    /// Checks that the successor in a running replacement takes part in no other change of a node.
    func checkSuccessorHasNoOtherChange(_ change: Change, _ violations: inout InvariantViolations) {
        guard let newcomer = change.newcomer?.node, !change.isStalled else { return }
        let takesPartInOtherChange = cluster.changes.contains { other, otherChange in
            other != change.node
                && (other == newcomer
                    || otherChange.newcomer?.node == newcomer && !otherChange.isStalled)
        }
        violations.expect(!takesPartInOtherChange, "\(newcomer) takes part in two changes")
    }

    func check(_ seat: Seat, _ violations: inout InvariantViolations) {
        let (group, step) = (seat.group, seat.step)
        let seatName = group.map { "\(seat.node) in \($0)" } ?? "\(seat.node)"
        violations.expect(
            group.map { cluster.groups.place(holding: $0) != nil } ?? true,
            "the group of \(seatName) is not")
        violations.expect(
            seat.isDone || (group == nil) == (step.name == .clear || step.name == .stop),
            "\(seatName) has the step \(step.name)")
        let hasValidOwner =
            cluster.owningChange(of: seat.owner)?.joins(seat.node) ?? (seat.owner == nil)
        violations.expect(hasValidOwner, "no change asks for the seat of \(seatName)")
        violations.expect(step.attempt >= 1, "attempt 0 of \(step.name) of \(seatName)")
        violations.expect(
            step.since <= cluster.at, "\(step.name) of \(seatName) begins later than now")
        guard let outstanding = step.outstanding else { return }
        let command = outstanding.command
        let name = command.action.name
        violations.expect(
            command.node == seat.node, "\(name) of \(seatName) is about \(command.node)")
        violations.expect(command.group == group, "\(name) of \(seatName) is about another group")
        violations.expect(
            command.attempt == step.attempt, "\(name) of \(seatName) is of another attempt")
        let issuing = step.name == .takeBack ? .remove : step.name
        violations.expect(command.action.step == issuing, "\(name) in step \(step.name)")
        violations.expect(
            outstanding.id.sequence <= cluster.head.sequence,
            "\(name) of \(seatName) is not decided yet")
        let (issued, limit) = (outstanding.issued, command.notAfter)
        violations.expect(
            issued <= cluster.at && issued <= limit, "\(name) of \(seatName) was issued too late")
        for later in [outstanding.succeeded, outstanding.observeAsked].compactMap({ $0 }) {
            violations.expect(
                issued <= later && later <= cluster.at, "\(name) of \(seatName) has odd times")
        }
        if command.action.isOnOwnNode {
            violations.expect(command.require == nil, "\(name) of \(seatName) requires a leader")
            violations.expect(
                command.executor.node == seat.node, "\(name) of \(seatName) is another's")
            return
        }
        violations.expect(
            command.require?.leader == command.executor.node,
            "\(name) of \(seatName) is not for the leader that it requires")
        if command.action == .removeMember, command.executor.node == seat.node {
            violations.expect(
                engineCanRemoveLeader(of: group), "\(seatName) removes itself as leader")
        }
    }

    /// Whether the group's engine can remove its leader directly. All nodes are consulted, because
    /// a removed leader no longer reports the group.
    private func engineCanRemoveLeader(of group: GroupID?) -> Bool {
        guard let group else { return false }
        return cluster.nodes.values.contains {
            $0.groups.entry(group)?.capabilities.removesLeader ?? false
        }
    }

    /// Checks that command ids are unique, and that each group has at most one membership command
    /// in progress.
    func checkCommands(_ violations: inout InvariantViolations) {
        let commands = cluster.issuedCommands
        violations.expectSortedAndUnique(commands.map(\.id), "commands")
        let changes = commands.filter { !$0.command.action.isOnOwnNode }
        violations.expectSortedAndUnique(
            changes.compactMap(\.command.group).sorted(), "groups that change")
        for change in changes where change.command.action.changesMembers {
            guard let group = change.command.group, let require = change.command.require else {
                continue
            }
            // A command that changes members normally closes the configuration version that it
            // requires, which blocks further changes. That no longer holds if the group was
            // recreated or restored after the command was issued.
            if cluster.predatesHistoryReset(change) { continue }
            violations.expect(
                cluster.groups[group]?.closedAt == require.version,
                "\(group) is open in the change \(change.id)")
        }
    }
}
