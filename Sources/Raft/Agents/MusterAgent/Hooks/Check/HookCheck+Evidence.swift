internal import Glibc
internal import MusterModel

// Finds invented evidence: the check changes the world, and watches whether the values of `observe` follow.
extension HookCheck {
    /// A value on which proofs rest.
    enum StatedValue: String, CaseIterable {
        case confirmed, term, version, commit, match, contactAge

        /// What its test needs.
        fileprivate var need: String {
            switch self {
            case .confirmed, .commit: "servers that the hooks have started as their own processes"
            case .term: "a transfer of the leadership, or --founders 3"
            case .version: "a change of the members"
            case .match, .contactAge:
                "a view while a server is stopped, and for match also writes meanwhile: --founders 3, and servers that the hooks have started as their own processes"
            }
        }
    }

    /// How long a server is stopped before the leader is asked.
    private static let silence = Duration.seconds(3)

    /// What the engine's evidence is worth; nil without any view.
    package var guarantees: String? {
        report?.view.map {
            $0.missing.isEmpty
                ? "all, as far as its values are true" : "weaker: " + $0.missing.sentence
        }
    }

    /// The values that `observe` prints, and that the check could not put to a test.
    package var unchecked: [String] {
        guard let view = report?.view else { return [] }
        let absent = view.missing.values.map(\.rawValue)
        let open = StatedValue.allCases.filter {
            !tested.contains($0) && !absent.contains($0.rawValue)
        }
        let never =
            ["changePermitted"].filter { !absent.contains($0) } + [
                "pending", "current", "protected",
            ]
        return open.map { "\($0.rawValue) was not checked; that needs \($0.need)" }
            + ["never checked: " + never.joined(separator: ", ")]
    }

    private mutating func judge(
        _ claim: StatedValue, isInvented: Bool, _ sentence: String, _ trial: HookTrial
    ) {
        tested.insert(claim)
        guard isInvented else { return }
        let advice =
            claim == .confirmed
            ? "ask a majority each time" : "leave it out if the engine cannot tell"
        note(.broken, "observe", "\(claim.rawValue) is not true: \(sentence); \(advice)", trial)
    }

    /// Compares the report of a leader with the previous one.
    mutating func compare(_ new: GroupReport, _ trial: HookTrial) {
        guard let old = report, let before = old.view, let view = new.view else { return }
        if old.leader != new.leader, !view.missing[.term] {
            judge(
                .term, isInvented: new.term <= old.term, "it has not grown with another leader",
                trial)
        }
        if before.members.map(\.member.role) != view.members.map(\.member.role),
            !view.missing[.version]
        {
            judge(
                .version, isInvented: view.version <= before.version,
                "it has not grown with other members", trial)
        }
    }

    /// A start adds a voter exactly if the capabilities say so.
    mutating func lookForOwnVote() async throws(Halt) {
        let end =
            ContinuousClock.now
            + (able.votesOnStart ? bench.patience : times["addMember"] == nil ? .seconds(2) : .zero)
        repeat {
            _ = try await observe(second)
            let (node, report) = try await leader()
            isSecondIn = Picture(node, report).roles[second.name] == .voter
            if !isSecondIn, .now < end { await bench.pause() }
        } while !isSecondIn && .now < end
        if isSecondIn == able.votesOnStart { return }
        note(
            .broken, "startMember",
            isSecondIn
                ? "it has added a voter, which Muster has not proved; report the capability votesOnStart"
                : "it has added no voter, although the capability votesOnStart says so")
        throw Halt(reason: "startMember does not do what the capabilities say")
    }

    /// Stops a follower, then all followers, and then the leader. A group that was there before is spared.
    mutating func testEvidence() async throws(Halt) {
        guard !isRunning, !bench.processes(of: first).isEmpty else { return }
        if cofounders.isEmpty { try await join(false) }
        let (node, _) = try await leader()
        let followers = members.filter { $0 != node }
        guard let victim = followers.first else { return }
        tell("observe, while a follower is stopped")
        signal(SIGSTOP, [victim])
        try await watch(victim, from: node)
        tell("observe, without a majority")
        signal(SIGSTOP, followers)
        let (trial, alone) = try await view(
            of: node, after: followers.count > 1 ? Self.silence : .zero)
        judge(
            .confirmed, isInvented: alone?.confirmed == true, "all other servers were stopped",
            trial)
        let later = alone == nil ? nil : try await view(of: node, after: Self.silence / 3).1
        judge(
            .commit, isInvented: later != nil && later?.commit != alone?.commit,
            "it has grown without a majority", trial)
        signal(SIGCONT, followers)
        guard followers.count > 1, !tested.contains(.term), report?.view?.missing[.term] == false
        else { return }
        // A server that has not rejoined yet could delay the next election for longer than the check waits.
        for member in members {
            _ = try await wait(member) { seen in
                seen.groups.contains { $0.state == .candidate } ? "it has no leader" : nil
            }
        }
        tell("observe, after the leader was killed")
        signal(SIGKILL, [try await leader().node])
        _ = try await leader()
    }

    private mutating func watch(_ stopped: CheckedNode, from leader: CheckedNode) async throws(Halt)
    {
        let (_, early) = try await view(of: leader, after: Self.silence / 3)
        let (trial, late) = try await view(of: leader, after: Self.silence * 2 / 3)
        guard let member = late?.members.first(where: { $0.member.node == stopped.name }) else {
            return
        }
        judge(
            .contactAge, isInvented: member.contactAge.map { $0 < Self.silence / 2 } ?? false,
            "it has not grown while a server was stopped", trial)
        // Without writes, no index moves.
        guard let early, early.commit != late?.commit else { return }
        let before = early.members.first { $0.member.node == stopped.name }?.match
        judge(
            .match, isInvented: before.map { $0 < member.match ?? $0 } ?? false,
            "it has grown while the server was stopped", trial)
    }

    private mutating func view(of node: CheckedNode, after delay: Duration) async throws(Halt) -> (
        HookTrial, LeaderView?
    ) {
        // The next observation notices a cancellation.
        try? await Task.sleep(for: delay)
        let (trial, result) = try await observe(node)
        guard case .success(let seen) = result else { return (trial, nil) }
        return (trial, seen.groups.first { $0.group == report?.group }?.view)
    }

    private func signal(_ number: Int32, _ nodes: [CheckedNode]) {
        for process in nodes.flatMap(bench.processes) { kill(process, number) }
    }
}
