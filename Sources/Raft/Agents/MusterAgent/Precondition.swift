package import MusterModel

/// Compares the requirements of a command with the leader's live view, immediately before a change
/// (membership rule 4.9). `Executor.carryOut` does this for all engines. This is the second of three checks, between the manager's proof and the
/// engine's own check.
package struct Precondition: Sendable {
    package var command: Command
    package var require: Command.Require
    /// How long ago a member's last answer to the leader may be for the member to count as active.
    package var contactMax: Duration = .seconds(10)
    /// As `Work` has them.
    package var requiredMembers: [Member]?

    package init(command: Command, require: Command.Require) {
        self.command = command
        self.require = require
    }

    /// Why the change may not be proposed, with the current observation; nil if it may.
    ///
    /// - Parameters:
    ///   - report: the executor's current observation of the group; nil if there is none.
    ///   - isInForce: whether the current configuration is the required one; nil: if it has the
    ///     required version.
    package func refusal(_ report: GroupReport?, isInForce: Bool? = nil) -> CommandOutcome? {
        guard let report, report.state == .leader, let view = report.view else {
            return .failed(
                .notLeader, hint: report?.leader,
                "this node is \(report?.state.rawValue ?? "no member")")
        }
        let isInForce =
            view.missing[.version]
            ? view.members.map(\.member) == requiredMembers
            : isInForce ?? (view.version == require.version)
        if let difference = difference(report, view, isInForce) { return failed(difference) }
        // Then only the manager has heard the members.
        if view.missing[.contactAge] { return nil }
        let active = activeAfter(view)
        // Without contact, its disk may be lost, and it would vote without its data.
        if command.action == .promoteMember, !active.contains(command.node) {
            return failed("\(command.node) does not answer the leader now")
        }
        guard active.count >= Int(require.activeAfterMin) else {
            let names = active.map(\.text).joined(separator: " ")
            return failed(
                "\(counted(active.count, "voter")) would be active (\(names)), "
                    + "required are \(require.activeAfterMin)"
            )
        }
        return nil
    }

    /// How the current leader or configuration differs from the required one.
    private func difference(
        _ report: GroupReport, _ view: LeaderView, _ isInForce: Bool
    ) -> String? {
        if let other = command.otherIncarnation(report.incarnation) { return other }
        let leader = command.executor.node
        if require.leader != leader {
            return "\(leader) leads, \(require.leader) is required to lead"
        }
        if report.term != require.term, !view.missing[.term] {
            return "the term is \(report.term), required is \(require.term)"
        }
        if !view.confirmed { return "no majority has confirmed the leader" }
        let members = view.members.map(\.member).map { member in
            member.role == .learner ? "\(member.node) (learner)" : member.node.text
        }.joined(separator: " ")
        if view.pending { return "a change is pending: \(members)" }
        if !view.changePermitted { return "the leader permits no change now: \(members)" }
        if !isInForce {
            if view.missing[.version] {
                return "the leadership or the members have changed: \(members)"
            }
            let (seen, wanted) = (view.version, require.version)
            return "the configuration changed: it is \(members) as of entry \(seen.index) of term "
                + "\(seen.term), required is entry \(wanted.index) of term \(wanted.term)"
        }
        return nil
    }

    /// The voters that would be in contact with the leader after the change.
    private func activeAfter(_ view: LeaderView) -> [NodeID] {
        view.members.compactMap { seen in
            let (node, member) = (seen.member.node, seen.member)
            let isTarget = node == command.node
            let votes: Bool
            switch command.action {
            case .promoteMember: votes = member.role == .voter || isTarget
            case .removeMember, .demoteMember: votes = member.role == .voter && !isTarget
            default: votes = member.role == .voter
            }
            guard votes, let age = seen.contactAge, age <= contactMax else { return nil }
            return node
        }
    }

    private func failed(_ seen: String) -> CommandOutcome {
        .failed(.preconditionFailed, seen)
    }
}

extension Command {
    /// Why the command is not for this incarnation of its group; nil if it is, or if one is unknown.
    package func otherIncarnation(_ present: GroupIncarnation?) -> String? {
        guard let incarnation, let present, incarnation != present else { return nil }
        return "the group has the incarnation \(present), required is \(incarnation)"
    }
}
