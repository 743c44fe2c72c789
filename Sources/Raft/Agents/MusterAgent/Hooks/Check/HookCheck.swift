internal import MusterModel

/// Checks whether the hooks of a folder keep their promises.
///
/// The check plays the part of a manager and of two agents. A first node starts new groups. A
/// second one joins them, leads the first of them, and leaves them. Each command is run again after it has succeeded.
/// Then the second node joins and leaves once more, and each command is killed halfway first. After
/// each run, the program `observe` shows the effect. At the end, servers are stopped to see whether
/// `observe` notices it.
package struct HookCheck: Sendable {
    var bench: HookBench
    /// Called before each run, with the command and what is special about the run.
    let tell: @Sendable (String) -> Void
    package internal(set) var findings: [HookFinding] = []

    /// The node that starts the group, or whose server runs already.
    let first: CheckedNode
    /// The nodes that start the group together with the first one.
    var cofounders: [CheckedNode] = []
    /// The values of `observe` that the check has put to a test.
    var tested: Set<StatedValue> = []
    /// The node that joins and leaves.
    var second: CheckedNode
    /// Whether the server of the first node runs already.
    let isRunning: Bool
    /// The groups that the second node joins; empty before there is one.
    var groups: [GroupID] = []
    /// The group that the next commands are about; nil before there is one.
    var group: GroupID?
    /// The last report of each group's leader.
    var reports: [GroupID: GroupReport] = [:]
    var report: GroupReport? { group.flatMap { reports[$0] } }
    var able = Capabilities()
    var isSecondIn = false
    /// How long each hook took when nothing disturbed it.
    var times: [String: Duration] = [:]
    /// The hooks that were run, in order.
    var used: [String] = []
    /// The unknown members of observations that were told.
    var ignored: Set<String> = []

    /// Why the check cannot continue, as a sentence.
    struct Halt: Error {
        let reason: String
    }

    /// - Parameters:
    ///   - folder: an empty folder for the data of the nodes.
    ///   - limit: the time limit of a program.
    ///   - running: a node whose server runs, as the leader of its group; nil to start a new group.
    ///   - founders: the number of nodes that start a new group.
    ///   - ports: how many ports in a row each server gets.
    /// - Throws: why the check cannot begin.
    package init(
        hooks: HookFolder, folder: String, limit: Duration, running: CheckedNode? = nil,
        founders: Int = 1, ports: Int = 2,
        tell: @escaping @Sendable (String) -> Void = { _ in }
    ) throws(LocalProblem) {
        bench = HookBench(hooks: hooks, folder: folder, limit: limit, ports: ports)
        if let running { first = running } else { first = try bench.makeNode("check-1") }
        second = try bench.makeNode("check-2")
        isRunning = running != nil
        self.tell = tell
        for number in 1..<(isRunning ? 1 : founders) {
            cofounders.append(try bench.makeNode("check-1-\(number + 1)"))
        }
    }

    /// Whether every hook that the store needs was run and keeps its promises.
    package var isReady: Bool { findings.allSatisfy { $0.verdict == .ready } }

    /// Runs all hooks, and ends the processes that they have left.
    package mutating func run() async {
        var reason: String?
        do throws(Halt) {
            try await lookAtBlankNode()
            try await beginGroup()
            for isInterrupted in [false, true] {
                try await join(isInterrupted)
                if !isInterrupted {
                    try await restartAgent()
                    try await changeRoles()
                    try await askAboutHarmlessStops()
                    try await refuseMember()
                }
                try await leave(isInterrupted)
            }
            try await testEvidence()
        } catch {
            reason = error.reason
        }
        await bench.end()
        conclude(reason)
    }

    private mutating func conclude(_ reason: String?) {
        for hook in needed where !findings.contains(where: { $0.hook == hook }) {
            if let reason {
                let isSaid = findings.contains { $0.sentence == reason }
                findings.append(
                    HookFinding(
                        hook: hook, verdict: .notChecked,
                        sentence: isSaid ? "for the same reason" : reason))
            } else if used.contains(hook) {
                findings.append(
                    HookFinding(hook: hook, verdict: .ready, sentence: "keeps its promises"))
            }
        }
        if let reason, !findings.contains(where: { $0.sentence == reason }) {
            findings.append(HookFinding(hook: "all", verdict: .notChecked, sentence: reason))
        }
    }

    /// The hooks that this store needs, in the order of their use.
    private var needed: [String] {
        var names = ["observe"] + (able.votesOnStart ? [] : ["addMember"]) + ["startMember"]
        if able.seed == .external && !able.startsAfterAdd { names.append("syncGroup") }
        if able.learnersMax > 0 { names.append("promoteMember") }
        if able.demote { names.append("demoteMember") }
        if able.transfer { names.append("transferLeadership") }
        if used.contains(StopCheck.name) { names.append(StopCheck.name) }
        return names + ["removeMember", "stopMember", "prepareNode"]
    }

    // MARK: Results

    mutating func note(
        _ verdict: HookFinding.Readiness, _ hook: String, _ sentence: String,
        _ trial: HookTrial? = nil
    ) {
        let isKnown = findings.contains { $0.hook == hook && $0.sentence == sentence }
        if isKnown { return }
        findings.append(
            HookFinding(hook: hook, verdict: verdict, sentence: sentence, trial: trial))
    }

    // MARK: Runs

    var members: [CheckedNode] { [first] + cofounders + (isSecondIn ? [second] : []) }

    /// Runs the program for a command.
    ///
    /// - Parameters:
    ///   - how: what is special about this run.
    ///   - isKilled: whether it is killed after half of its usual time.
    /// - Throws: an error if there is no such program, or if it may not be run.
    mutating func run(
        _ action: Command.Action, as hook: String? = nil, of subject: CheckedNode,
        on node: CheckedNode, _ how: String = "", isKilled: Bool = false
    ) async throws(Halt) -> HookTrial {
        let name = hook ?? action.name
        tell(how.isEmpty ? name : "\(name), \(how)")
        if !used.contains(name) { used.append(name) }
        if Task.isCancelled { throw Halt(reason: "the check was stopped") }
        let isForWholeNode = action == .stopMember || action == .prepareNode
        let result: HookTrial?
        do throws(LocalProblem) {
            result = try await bench.run(
                action, as: hook, in: hook == nil && !isForWholeNode ? report : nil, of: subject,
                on: node,
                members: members, killedAfter: isKilled ? (times[name] ?? .zero) / 2 : nil)
        } catch {
            note(.broken, name, error.description)
            throw Halt(reason: "\(name) cannot be run")
        }
        guard let trial = result, trial.verdict != .unsupported else {
            let sentence =
                result.map { "answers that the engine does not support it: it \($0.sentence)" }
                ?? "there is no program \(name) and no program default in \(bench.hooks.path)"
            if hook == nil { note(.missing, name, sentence, result) }
            throw Halt(reason: "the engine has no \(name)")
        }
        if !isKilled, times[name] == nil { times[name] = trial.duration }
        return trial
    }

    /// Runs a command until it succeeds, like a manager, which repeats a command that failed
    /// without effect.
    ///
    /// - Returns: the last run; nil if it did not succeed. This is noted.
    mutating func succeed(
        _ action: Command.Action, as hook: String? = nil, of subject: CheckedNode,
        on node: CheckedNode, _ how: String = ""
    ) async throws(Halt) -> HookTrial? {
        let start = ContinuousClock.now
        while true {
            let trial = try await run(action, as: hook, of: subject, on: node, how)
            if trial.verdict == .succeeded { return trial }
            if trial.verdict == .failed(isRetryable: true), .now - start < bench.patience {
                await bench.pause()
                continue
            }
            let occasion = how.isEmpty ? "" : "\(how): "
            note(.broken, trial.hook, "\(occasion)it \(trial.sentence)", trial)
            return nil
        }
    }
}
