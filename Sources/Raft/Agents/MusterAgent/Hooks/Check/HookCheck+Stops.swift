internal import MusterModel

// The optional program `checkStop`: the check asks it about stops whose answer is known.
extension HookCheck {
    /// All servers run, so the program has to answer. With three voters it has to agree.
    mutating func askAboutHarmlessStops() async throws(Halt) {
        let (node, _) = try await leader()
        let canSpare = members.count > 2
        for (action, asked) in [(nil, second), (Command.Action.removeMember, node)] {
            let start = ContinuousClock.now
            // The second node may still be catching up.
            while let (trial, answer) = try await ask(action, of: second, on: asked) {
                let veto = answer?.veto(accepting: AcceptedRisks(overridesProtection: true))
                guard let veto, canSpare else { break }
                if .now - start > bench.patience {
                    let sentence = "it forbids a stop although all servers run: \(veto)"
                    note(.broken, StopCheck.name, sentence, trial)
                    break
                }
                await bench.pause()
            }
        }
    }

    /// A server that is down is no reason to refuse.
    mutating func askAboutStoppedServer() async throws(Halt) {
        guard let (trial, answer) = try await ask(.prepareNode, of: second, on: second),
            let veto = answer?.veto(accepting: AcceptedRisks())
        else { return }
        note(
            .broken, StopCheck.name,
            "for a server that has left its group and is stopped, it must end with 69 or 0, but it "
                + "refuses: \(veto)", trial)
    }

    /// Runs the program, and notes a run that is no answer.
    ///
    /// - Parameter action: the command that makes the server go; nil for a restart.
    /// - Returns: nil if there is no such program.
    private mutating func ask(
        _ action: Command.Action?, of subject: CheckedNode, on node: CheckedNode
    ) async throws(Halt) -> (HookTrial, EngineCheck?)? {
        if Task.isCancelled { throw Halt(reason: "the check was stopped") }
        let occasion = action.map { "before \($0.name)" } ?? "before a restart"
        var trial: HookTrial?
        do throws(LocalProblem) {
            guard let program = try bench.hooks.file(StopCheck.name) else { return nil }
            tell("\(StopCheck.name), \(occasion)")
            if !used.contains(StopCheck.name) { used.append(StopCheck.name) }
            let run = await bench.checkStop(
                program, action, in: report, of: subject, on: node, members: members)
            trial = run
            let answer = try StopCheck.answer(
                run.end, output: run.output, errors: run.errors, limit: run.limit)
            return (run, answer)
        } catch {
            let sentence = trial == nil ? error.description : "\(occasion): it \(error)"
            note(.broken, StopCheck.name, sentence, trial)
            return trial.map { ($0, nil) }
        }
    }
}
