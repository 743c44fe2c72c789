internal import MusterModel
internal import MusterRuntime

// Changes of the group, which the leader's agent carries out.

extension HookCheck {
    /// The members and the leader, as far as commands change them.
    struct Picture: Hashable, CustomStringConvertible {
        var leader: NodeID
        var roles: SortedMap<NodeID, MemberRole>

        init(_ node: CheckedNode, _ report: GroupReport) {
            leader = node.name
            roles = SortedMap()
            for member in report.view?.members ?? [] {
                roles[member.member.node] = member.member.role
            }
        }

        var description: String {
            let names = roles.map { name, role in
                "\(name) (\(name == leader ? "leader" : role.rawValue))"
            }
            return names.joined(separator: ", ")
        }
    }

    /// A change of the group, and how its effect is recognized.
    struct Change {
        var action: Command.Action
        /// The effect as a part of a sentence, for example "check-2 is no member".
        var effect: String
        var isDone: @Sendable (Picture) -> Bool

        /// How many successful runs it may need. A transfer only starts an election, which another voter can win.
        var runsMax: Int { if case .transferLeadership = action { 3 } else { 1 } }
    }

    /// Carries out a change on the leader's node, and checks its exit code, its effect, and that a
    /// second run is harmless.
    ///
    /// - Parameter isInterrupted: whether the program is killed halfway first.
    mutating func change(
        _ change: Change, _ isInterrupted: Bool = false
    ) async throws(Halt) {
        let name = change.action.name
        if isInterrupted {
            let (node, _) = try await leader()
            _ = try await run(
                change.action, of: subject(of: change, on: node), on: node, "killed halfway",
                isKilled: true)
        }
        var start = ContinuousClock.now
        var runsLeft = change.runsMax
        while true {
            let (node, report) = try await leader()
            let before = Picture(node, report)
            let trial = try await run(
                change.action, of: subject(of: change, on: node), on: node,
                isInterrupted ? "after it was killed" : "")
            let after = try await picture(after: trial, change, from: before)
            if trial.verdict == .succeeded {
                if change.isDone(after) { break }
                runsLeft -= 1
                start = .now
                if runsLeft > 0 { continue }
                note(
                    .broken, name,
                    "it ended with 0, but it had no effect: \(change.effect) is expected, and "
                        + "the members are \(after)", trial)
                throw Halt(reason: "\(name) has no effect")
            }
            noteFailure(of: trial, before, after)
            if change.isDone(after) { break }
            if .now - start > bench.patience || trial.verdict == .failed(isRetryable: false) {
                note(.broken, name, "it \(trial.sentence)", trial)
                throw Halt(reason: "\(name) does not succeed")
            }
            await bench.pause()
        }
        if !isInterrupted { try await repeatChange(change) }
    }

    /// A transfer is about the node that loses the leadership.
    private func subject(of change: Change, on leader: CheckedNode) -> CheckedNode {
        if case .transferLeadership = change.action { leader } else { second }
    }

    /// An exit code that says "no effect" must be true.
    private mutating func noteFailure(
        of trial: HookTrial, _ before: Picture, _ after: Picture
    ) {
        switch trial.verdict {
        case .failed where before != after:
            note(
                .broken, trial.hook,
                "its exit code hides an effect: it \(trial.sentence), which means no effect, but the "
                    + "members were \(before) and are \(after); if the effect is not certain, it "
                    + "must end with 1", trial)
        case .unknown: note(.broken, trial.hook, "it \(trial.sentence)", trial)
        case .failed, .succeeded, .unsupported: break
        }
    }

    /// The picture after a run. An expected effect may need some time.
    private mutating func picture(
        after trial: HookTrial, _ change: Change, from before: Picture
    ) async throws(Halt) -> Picture {
        let start = ContinuousClock.now
        while true {
            let (node, report) = try await leader()
            let now = Picture(node, report)
            if change.isDone(now) || trial.verdict != .succeeded || .now - start > bench.patience {
                return now
            }
            await bench.pause()
        }
    }

    /// Muster repeats a command if its outcome was unknown. Then nothing may be left to do.
    private mutating func repeatChange(_ change: Change) async throws(Halt) {
        let (node, report) = try await leader()
        let before = Picture(node, report)
        let trial = try await run(
            change.action, of: subject(of: change, on: node), on: node, "again")
        if trial.verdict != .succeeded {
            note(
                .broken, trial.hook,
                "the second run \(trial.sentence); it must end with 0, because nothing is left to do",
                trial)
        }
        let (next, later) = try await leader()
        let after = Picture(next, later)
        if after != before {
            note(
                .broken, trial.hook,
                "the second run is not harmless: the members were \(before) and are \(after)", trial
            )
        }
    }

    // MARK: The changes

    mutating func addSecond(_ isInterrupted: Bool) async throws(Halt) {
        let name = second.name
        let role: Command.AddedRole =
            able.learnersMax == 0 ? .voter : able.selfPromotes ? .nonVoter : .learner
        // Also for other commands of the new member: it may be in the group from now on.
        isSecondIn = true
        try await change(
            Change(action: .addMember(as: role), effect: "\(name) as a \(role.member.rawValue)") {
                $0.roles[name] == role.member
            }, isInterrupted)
    }

    mutating func promoteSecond(_ isInterrupted: Bool) async throws(Halt) {
        let name = second.name
        try await change(
            Change(action: .promoteMember, effect: "\(name) as a voter") {
                $0.roles[name] == .voter
            }, isInterrupted)
    }

    /// The leadership goes to the second node and back. The second node becomes a learner and a
    /// voter again.
    mutating func changeRoles() async throws(Halt) {
        let (one, other) = (first.name, second.name)
        if able.transfer {
            for name in [other, one] {
                try await change(
                    Change(action: .transferLeadership(to: name), effect: "\(name) as the leader") {
                        $0.leader == name
                    })
            }
        }
        if able.demote {
            try await change(
                Change(action: .demoteMember, effect: "\(other) as a learner") {
                    $0.roles[other] == .learner
                })
            try await promoteSecond(false)
        }
    }

    mutating func removeSecond(_ isInterrupted: Bool) async throws(Halt) {
        if !isInterrupted { try await removeStranger() }
        let (one, other) = (first.name, second.name)
        try await change(
            Change(action: .removeMember, effect: "\(one) without \(other)") {
                $0.roles[other] == nil && $0.roles[one] != nil
            }, isInterrupted)
    }

    /// A command about a node that never was a member must not affect any other.
    private mutating func removeStranger() async throws(Halt) {
        guard let address = FreeAddress.find() else { return }
        let stranger = CheckedNode(
            name: NodeID(unchecked: "check-3"), address: address, data: second.data)
        let (node, report) = try await leader()
        let trial = try await run(.removeMember, of: stranger, on: node, "of another node")
        let (next, later) = try await leader()
        let (before, after) = (Picture(node, report), Picture(next, later))
        if before == after { return }
        note(
            .broken, trial.hook,
            "for the node check-3, which is no member, it changed the members from \(before) to "
                + "\(after)", trial)
        throw Halt(reason: "removeMember has removed another node")
    }
}
