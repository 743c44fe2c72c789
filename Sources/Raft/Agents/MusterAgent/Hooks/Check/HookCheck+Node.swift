internal import Glibc
internal import MusterModel
internal import MusterRuntime

// Commands for a node's own server and disk.

extension HookCheck {
    private static let groupsMax = 4

    /// Starts a new group, or uses the one that the first node leads already.
    mutating func beginGroup() async throws(Halt) {
        if !isRunning {
            let action = Command.Action.startMember(index: nil, minTerm: nil, votedFor: nil)
            do throws(Halt) {
                // A founder may wait for the others.
                let others = cofounders.map { [bench, members] node in
                    // The run for the first node reports why the program may not be run.
                    Task {
                        try? await bench.run(
                            action, as: "startFirst", in: nil, of: node, on: node, members: members)
                    }
                }
                let trial = try await succeed(action, as: "startFirst", of: first, on: first)
                for other in others {
                    guard let failed = await other.value, failed.verdict != .succeeded, trial != nil
                    else { continue }
                    note(.broken, failed.hook, "it \(failed.sentence)", failed)
                }
                guard let trial else {
                    throw Halt(reason: "startFirst does not succeed, so there is no group")
                }
                await lookAtServer(of: first, trial)
            } catch {
                throw Halt(
                    reason: "\(error.reason). To check everything, write the program startFirst, "
                        + "which starts a new group with one member, or name a running node that "
                        + "may be changed: --change-running, --node, --data and --address")
            }
        }
        // Each founder tells its id.
        for node in cofounders { _ = try await observe(node) }
        let (node, report) = try await leaderOfFounders()
        let (_, result) = try await observe(node)
        groups = [report.group]
        if case .success(let seen) = result {
            // The check cannot reach the leader of a group that another node of a running cluster leads.
            let others = seen.groups.filter {
                $0.group != report.group && (!isRunning || $0.state == .leader)
            }
            groups += others.prefix(Self.groupsMax - 1).map(\.group)
            able = seen.list.first { $0.group == report.group }?.capabilities ?? able
        }
        if able.startsAfterAdd && able.learnersMax == 0 && (report.view?.members.count ?? 0) < 3 {
            throw Halt(
                reason:
                    "an engine without learners that starts members after they were added needs "
                    + "a group of three voters for this check: give --founders 3")
        }
        try await observeTwice(node)
    }

    /// Founders that each lead a group of their own would let correct hooks fail later.
    private mutating func leaderOfFounders() async throws(Halt) -> (CheckedNode, GroupReport) {
        let start = ContinuousClock.now
        repeat {
            let (node, report) = try await leader()
            if cofounders.isEmpty || report.view?.members.count != 1 { return (node, report) }
            // The next report may be about another group, so the two must not be compared.
            (group, reports) = (nil, [:])
            await bench.pause()
        } while .now - start < bench.patience
        note(
            .broken, "startFirst",
            "the founders have not formed one group: start each server with all of MUSTER_MEMBERS")
        throw Halt(reason: "startFirst does not form the group")
    }

    /// An agent may run `observe` while another one runs.
    private mutating func observeTwice(_ node: CheckedNode) async throws(Halt) {
        tell("observe, twice at the same time")
        let (bench, members) = (bench, members)
        // The other run has the same error if the program may not be run.
        let other = Task { try? await bench.observe(node, among: members) }
        let (trial, result) = try await observe(node)
        let second = await other.value
        if case .failure(let error) = result {
            note(.broken, "observe", "while another one runs: it \(error)", trial)
        } else if let second, second.verdict != .succeeded {
            note(.broken, "observe", "while another one runs: it \(second.sentence)", second)
        }
    }

    // MARK: In

    mutating func join(_ isInterrupted: Bool) async throws(Halt) {
        for each in groups {
            group = each
            try await joinGroup(isInterrupted)
        }
        group = groups.first
    }

    /// A new agent ends the programs of unfinished commands, and observes before it knows any member.
    mutating func restartAgent() async throws(Halt) {
        tell("observe, after a restart of the agent")
        _ = await HookLeftovers.end(in: second.data) { _ in true }
        // An error was noted at the first observation.
        if let trial = try? await bench.observe(second, among: []), trial.verdict != .succeeded {
            note(
                .broken, "observe",
                "without MUSTER_MEMBERS, as after a start of the agent: it \(trial.sentence)", trial
            )
        }
        let (seen, lack, trial) = try await wait(second) { [groups] seen in
            let running = seen.groups.filter { $0.state != .stopped }.map(\.group)
            return groups.first { !running.contains($0) }.map { "the server of \($0) does not run" }
        }
        if seen != nil { return }
        note(
            .broken, "startMember",
            "after the join of all groups and a restart of the agent, \(lack)", trial)
        throw Halt(reason: "the second node does not stay in its groups")
    }

    private mutating func joinGroup(_ isInterrupted: Bool) async throws(Halt) {
        if able.startsAfterAdd {
            try await addSecond(isInterrupted)
            try await startSecond(isInterrupted)
        } else {
            if able.seed == .external { try await copyData(isInterrupted) }
            try await startSecond(isInterrupted)
            try await lookForOwnVote()
            if !able.votesOnStart { try await addSecond(isInterrupted) }
        }
        if able.learnersMax > 0 { try await promoteSecond(isInterrupted) }
    }

    private mutating func copyData(_ isInterrupted: Bool) async throws(Halt) {
        let action = Command.Action.syncGroup(source: try await leader().node.name, scope: .full)
        if isInterrupted {
            _ = try await run(action, of: second, on: second, "killed halfway", isKilled: true)
        }
        let trial = try await run(action, of: second, on: second)
        if trial.end == .abandoned {
            note(
                .broken, "syncGroup",
                "it reported progress for \(bench.limit * 2), although the group has hardly any data",
                trial)
        } else if trial.verdict != .succeeded {
            note(.broken, "syncGroup", "it \(trial.sentence)", trial)
        } else {
            _ = try await succeed(action, of: second, on: second, "again")
            return
        }
        throw Halt(reason: "without a copy of the data, the second node cannot join")
    }

    private mutating func startSecond(_ isInterrupted: Bool) async throws(Halt) {
        if able.sharesServer, self.group != groups.first { return }
        let (node, report) = try await leader()
        let action = Command.Action.startMember(
            index: nil, minTerm: report.term, votedFor: node.name)
        if isInterrupted {
            _ = try await run(action, of: second, on: second, "killed halfway", isKilled: true)
        }
        guard let trial = try await succeed(action, of: second, on: second) else {
            throw Halt(reason: "without startMember, the second node cannot join")
        }
        let (group, isShared) = (report.group, able.sharesServer)
        let (seen, lack, last) = try await wait(second) { seen in
            guard let report = seen.groups.first(where: { $0.group == group }) else {
                return isShared && !seen.blank ? nil : "observe does not report the group"
            }
            return report.state == .stopped ? "observe reports that the server is stopped" : nil
        }
        if seen == nil {
            note(.broken, "startMember", "it ended with 0, but \(lack)", last)
            throw Halt(reason: "startMember starts no server")
        }
        await lookAtServer(of: second, trial)
        if isInterrupted { return }
        let before = bench.processes(of: second)
        guard let again = try await succeed(action, of: second, on: second, "again") else { return }
        await bench.pause()
        let after = bench.processes(of: second)
        if after.count > before.count {
            note(
                .broken, "startMember",
                "the second run is not harmless: \(before.count) processes ran, and now \(after.count)",
                again)
        }
    }

    /// A server must not depend on the hook that has started it.
    private mutating func lookAtServer(of node: CheckedNode, _ trial: HookTrial) async {
        for process in bench.processes(of: node) {
            // The agent gives each hook its own process group, but not its own session.
            if getsid(process) == getsid(0) {
                note(
                    .broken, trial.hook,
                    "the server would be ended with its hook, because it belongs to the hook's "
                        + "process group: start it with setsid or with a service manager", trial)
            }
            for stream in [1, 2] {
                if isDeadPipe("/proc/\(process)/fd/\(stream)") {
                    note(
                        .broken, trial.hook,
                        "the server would be ended when it writes a line, because it writes to the "
                            + "output of its hook: let it write to a file", trial)
                }
            }
        }
    }

    /// Whether nobody reads from the pipe. It cannot be opened for writing then.
    private func isDeadPipe(_ path: String) -> Bool {
        var name = [CChar](repeating: 0, count: 64)
        guard readlink(path, &name, name.count - 1) > 0,
            name.starts(with: "pipe:".utf8CString.dropLast())
        else { return false }
        let file = open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC)
        if file >= 0 {
            close(file)
            return false
        }
        return errno == ENXIO
    }

    // MARK: Out

    /// A command can arrive when the node has become a member again. Then it must not do harm.
    mutating func refuseMember() async throws(Halt) {
        for action in [Command.Action.stopMember, .prepareNode] {
            let hadData = hasData(second)
            let processes = bench.processes(of: second)
            let trial = try await run(action, of: second, on: second, "too late, for a member")
            let isHarmed =
                hadData != hasData(second)
                || bench.processes(of: second).count < processes.count
            if isHarmed || trial.verdict == .succeeded {
                let harm = isHarmed ? "it stopped the server or deleted data" : "it ended with 0"
                note(
                    .broken, action.name,
                    "\(harm), although the node is a member of the group: it must ask the leader, "
                        + "and end with 78", trial)
                throw Halt(reason: "\(action.name) has harmed a member of the group")
            }
            if trial.verdict != .failed(isRetryable: false) {
                note(
                    .broken, action.name,
                    "for a member, it must end with 78, but it \(trial.sentence)",
                    trial)
            }
        }
    }

    private func names(in node: CheckedNode) -> [String] {
        // A hook may have deleted the directory.
        (try? LocalFile.names(in: node.data)) ?? []
    }

    private func hasData(_ node: CheckedNode) -> Bool {
        names(in: node).contains { !$0.hasPrefix("muster-") }
    }

    mutating func leave(_ isInterrupted: Bool) async throws(Halt) {
        for each in groups.reversed() {
            group = each
            try await removeSecond(isInterrupted)
        }
        isSecondIn = false
        for action in [Command.Action.stopMember, .prepareNode] {
            if isInterrupted {
                _ = try await run(action, of: second, on: second, "killed halfway", isKilled: true)
            }
            guard let trial = try await succeed(action, of: second, on: second) else {
                throw Halt(reason: "\(action.name) does not succeed")
            }
            if case .stopMember = action {
                await lookForServer(trial)
                try await lookAtStoppedServer()
                if !isInterrupted { try await askAboutStoppedServer() }
            } else {
                try await lookForData(trial)
            }
            if !isInterrupted { _ = try await succeed(action, of: second, on: second, "again") }
        }
        try await lookAtBlankNode()
        // The agent gives a cleared disk a new identity.
        second.renew()
    }

    private mutating func lookForServer(_ trial: HookTrial) async {
        let start = ContinuousClock.now
        // It may have closed its port a moment before its end.
        while !bench.processes(of: second).isEmpty, .now - start < bench.patience {
            await bench.pause()
        }
        if bench.processes(of: second).isEmpty { return }
        note(.broken, "stopMember", "it ended with 0, but the server still runs", trial)
    }

    /// The directory may keep other files, so `observe` says whether data is left.
    private mutating func lookForData(_ trial: HookTrial) async throws(Halt) {
        let names = names(in: second)
        if case .success(let seen) = try await observe(second).1, !seen.blank {
            note(
                .broken, "prepareNode",
                "it ended with 0, but it left data behind: observe does not report a blank node",
                trial)
            throw Halt(reason: "prepareNode does not clear the node")
        }
        let lost = HookBench.agentFiles.filter { !names.contains($0) }
        if !lost.isEmpty {
            note(
                .broken, "prepareNode",
                "it deleted files of the agent: \(lost.joined(separator: ", "))", trial)
        }
    }
}
