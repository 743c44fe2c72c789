internal import MusterModel

// What the program `observe` says about the nodes.

extension HookCheck {
    /// Runs `observe` once.
    ///
    /// - Throws: `Halt` if there is no such program, or if it may not be run.
    /// - Returns: the observation, or what is wrong with it.
    mutating func observe(
        _ node: CheckedNode
    ) async throws(Halt) -> (HookTrial, Result<NodeObservation, ExecutorProblem>) {
        if Task.isCancelled { throw Halt(reason: "the check was stopped") }
        if !used.contains("observe") { used.append("observe") }
        let trial: HookTrial?
        do throws(LocalProblem) {
            trial = try await bench.observe(node, among: members)
        } catch {
            note(.broken, "observe", error.description)
            throw Halt(reason: "observe cannot be run, and without it no effect can be seen")
        }
        guard let trial else {
            note(
                .missing, "observe",
                "there is no program observe and no program default in \(bench.hooks.path)")
            throw Halt(reason: "without observe, no effect can be seen")
        }
        guard case .succeeded = trial.verdict else {
            return (trial, .failure(.unavailable(trial.sentence)))
        }
        do throws(ExecutorProblem) {
            let text = ObservationText(text: trial.output)
            let stated = try text.read()
            if let problem = stated.problemIfServerIsNot(of: node.name)
                ?? stated.problemIfServerIsAnonymous
            {
                note(.broken, "observe", problem.sentence, trial)
            }
            if let id = stated.id {
                bench.ids[node.name] = [Inventory.MemberID(id, store: node.store)]
            }
            let seen = stated.observation(in: bench.surroundings(of: node, among: members))
            for member in text.unknownMembers() where ignored.insert(member).inserted {
                tell("observe prints a key that has no effect: \(member)")
            }
            return (trial, .success(seen))
        } catch {
            return (trial, .failure(error))
        }
    }

    /// A node without data must be blank, and its hooks must use the directory that they are given.
    mutating func lookAtBlankNode() async throws(Halt) {
        tell("observe, of a node without data")
        let (trial, result) = try await observe(second)
        switch result {
        case .failure(let problem):
            note(.broken, "observe", "of a node without data: it \(problem)", trial)
            throw Halt(reason: "without observe, no effect can be seen")
        case .success(let seen):
            if seen.blank && seen.groups.isEmpty && seen.list.isEmpty { return }
            note(
                .broken, "observe",
                "the directory MUSTER_DATA is empty, but it reports data: hooks must use the data in "
                    + "MUSTER_DATA and the server at MUSTER_OWN_ADDRESS", trial)
            throw Halt(
                reason: "these hooks would change a server that does not belong to the check")
        }
    }

    /// An agent that cannot observe a stopped server does not announce its node after a reboot.
    mutating func lookAtStoppedServer() async throws(Halt) {
        tell("observe, of a stopped server")
        let (trial, result) = try await observe(second)
        guard case .failure(let problem) = result else { return }
        note(.broken, "observe", "of a stopped server: it \(problem)", trial)
    }

    /// Waits until the observation of a node satisfies the condition.
    ///
    /// - Parameter lack: what is wrong with an observation; nil if nothing is.
    /// - Returns: nil if that does not happen, and what was wrong last.
    mutating func wait(
        _ node: CheckedNode, _ lack: (NodeObservation) -> String?
    ) async throws(Halt) -> (seen: NodeObservation?, lack: String, trial: HookTrial) {
        let start = ContinuousClock.now
        while true {
            let (trial, result) = try await observe(node)
            let problem: String
            switch result {
            case .success(let seen):
                guard let found = lack(seen) else { return (seen, "", trial) }
                problem = found
            case .failure(let error): problem = "it \(error)"
            }
            if .now - start > bench.patience { return (nil, problem, trial) }
            await bench.pause()
        }
    }

    // MARK: The leader

    /// The node that leads the group, and its report, when the agent would allow a change.
    mutating func leader() async throws(Halt) -> (node: CheckedNode, report: GroupReport) {
        let start = ContinuousClock.now
        var last: (lack: String, trial: HookTrial)?
        while true {
            for node in members {
                let (trial, result) = try await observe(node)
                switch result {
                case .failure(let error): last = ("it \(error)", trial)
                case .success(let seen):
                    let report = seen.groups.first { $0.group == group ?? $0.group }
                    let lack = lack(of: report, on: node, seen)
                    if let report, lack == nil {
                        compare(report, trial)
                        (group, reports[report.group]) = (report.group, report)
                        return (node, report)
                    }
                    // A follower says less than a leader.
                    if last == nil || report?.state == .leader || members.count == 1 {
                        last = (lack ?? "", trial)
                    }
                }
            }
            if .now - start > bench.patience { break }
            await bench.pause()
        }
        if let last {
            note(.broken, "observe", "of the only leader: \(last.lack)", last.trial)
        }
        throw Halt(reason: "no leader reports a view with which an agent may change the group")
    }

    /// Why an agent would not change the group with this report; nil if it would.
    private func lack(
        of report: GroupReport?, on node: CheckedNode, _ seen: NodeObservation
    ) -> String? {
        guard let report else { return "it reports no group" }
        if seen.blank { return "it reports a group, and that the node is blank" }
        if !seen.list.contains(where: { $0.group == report.group }) {
            return "the group \(report.group) is in groups, but not in list"
        }
        guard report.state == .leader else {
            return "the state of \(report.group) is \(report.state.rawValue), not leader"
        }
        guard report.leader == node.name else {
            return "the leader of \(report.group) is \(report.leader?.text ?? "missing"), but this "
                + "node, \(node.name), leads it"
        }
        guard let view = report.view else { return "the leader reports no view" }
        if !view.confirmed { return "the view is never confirmed" }
        if !view.changePermitted { return "the view never permits a change" }
        if view.pending { return "a change of the members is pending all the time" }
        guard let own = view.members.first(where: { $0.member.node == node.name }) else {
            return "the members of the view do not contain \(node.name)"
        }
        if own.contactAge == nil, !view.missing[.contactAge] {
            return "the member \(node.name) has no contactAge"
        }
        return own.match == nil && !view.missing[.match]
            ? "the member \(node.name) has no match" : nil
    }
}
