internal import MusterCore
internal import MusterFindings
internal import MusterJournal
package import MusterModel
internal import MusterState

extension RequestOutcome {
    /// What a manager would answer now.
    ///
    /// - Parameter namesCluster: whether suggested commands name the cluster.
    package static func dryRun(
        _ request: Request, _ state: ClusterState, _ evidence: Evidence, at moment: Timestamp,
        namesCluster: Bool
    ) -> RequestOutcome {
        var outcome = RequestOutcome(cluster: state.id, request: request, .possible, isDry: true)
        let events = decide(request, state, evidence, at: moment)
        _ = outcome.take(events, from: state, to: state, at: moment)
        if outcome.word != .rejected { outcome.word = .possible }
        outcome.namesCluster = namesCluster
        outcome.awaited = outcome.refusal.flatMap {
            state.wouldWaitForReports(after: $0, evidence: evidence, at: moment) ? $0 : nil
        }
        if outcome.word == .possible {
            outcome.add(
                MoveForecast(
                    request, events, state, evidence, at: moment,
                    named: namesCluster ? state.id : nil))
            outcome.obstacle = outcome.findObstacle(in: state, evidence)
            if outcome.obstacle != nil { outcome.word = .blocked }
        }
        outcome.background =
            Messages.oldData(request.action, state) ?? Messages.beforeRemoval(request.action, state)
        if let weaker = outcome.proofs.first(where: { !$0.missing.isEmpty }) {
            outcome.background =
                (outcome.background.map { $0 + "; " } ?? "") + weaker.missing.sentence
        }
        outcome.explain(state, evidence, at: moment)
        return outcome
    }

    /// Adds the findings about the node of the request, and about its successor.
    package mutating func addFindings(of snapshot: ClusterSnapshot) {
        var nodes = [request.action.node] + changes(in: snapshot.state).map(\.newcomer?.node)
        if case .replace(_, let successor) = request.action { nodes.append(successor) }
        let named = nodes.compactMap(\.self)
        guard !named.isEmpty, let evidence = snapshot.evidence else { return }
        let problems = ClusterProblems(
            of: snapshot.state, evidence, now: snapshot.now, isAlone: !namesCluster)
        diagnosis = (named, problems)
    }

    /// The changes that the request would start, or wait for.
    private func changes(in state: ClusterState) -> [Change] {
        let started = events.compactMap { event -> Change? in
            if case .change(.started(let change, _)) = event { change } else { nil }
        }
        guard started.isEmpty, joined != nil, let node = request.action.node else { return started }
        return [state.changes[node]].compactMap(\.self)
    }

    private func findObstacle(in state: ClusterState, _ evidence: Evidence) -> String? {
        let changes = changes(in: state)
        switch request.action.unnamed {
        case .add(let node, _, _, _) where changes.isEmpty && !isIdle:
            return JoinObstacle(ofAdmitted: node, in: state)?.sentence
        case .add, .replace, .approve, .retry:
            return changes.compactMap { JoinObstacle(of: $0, in: state, evidence) }.first?.sentence
        case .permit(let node, _):
            guard request.risks.isEmpty,
                case .reported(let problem) = StartRisk(of: node, in: state)
            else { return nil }
            return "only if the engine's own check agreed, and the agent reports: \(problem.text)"
        default: return nil
        }
    }

    private mutating func add(_ forecast: MoveForecast?) {
        guard let forecast else { return }
        self.forecast = forecast
        let proved = Set(proofs.map(\.group))
        proofs += forecast.proofs.filter { !proved.contains($0.group) }
        // The forecast lists the moves, and there may be a thousand.
        guard forecast.moves.count > 1 else { return }
        events.removeAll { event in
            switch event {
            case .move(.started): true
            default: event.setsSeats
            }
        }
    }

    /// Where the policy has a short removal delay, the managers accept one.
    static func decide(
        _ request: Request, _ state: ClusterState, _ evidence: Evidence, at moment: Timestamp
    ) -> [Event] {
        if let events = state.dryRunInList([request], at: moment) { return events }
        let input = Input(
            cluster: state.id, source: .dryRun, content: .request(request),
            correlation: request.id.text)
        let isShort = state.policy.map { $0.removalDelay < Policy.removalDelayMin } ?? false
        if !isShort, let refusal = input.shortDelayRefusal(state.requests) { return refusal }
        return state.decide(input, evidence: evidence, at: moment)
    }
}
