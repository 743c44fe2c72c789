package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 7.13: when do the permits of a node end, before they expire?
///
/// It first records what the server does: each stop, and each run after a stop. A permit then ends if
/// its owner has no stop left to make, and the node is healthy by reports from after that moment. The
/// end of a permit proves nothing for the next one, which has its own `StopProof`.
package struct PermitWatch: RuleComponent {
    package let situation: Situation
    private let known: NodeState
    private let permits: Permits

    package init(_ situation: Situation, _ known: NodeState) {
        self.situation = situation
        self.known = known
        permits = known.permits ?? Permits()
    }

    private var node: NodeID { known.identity.node }
    private var sight: ServerSight { ServerSight(situation, known) }

    package var verdict: Verdict {
        if let conversion = known.grantOfOldPermit { return .act(Events(.node(conversion))) }
        guard let expiry = permits.all.map(\.interval.until).min() else { return .settled }
        if let event = unrecordedRunOrStop { return .act(Events(.node(event))) }
        return Events(permits.all.flatMap(progress)).map(Verdict.act)
            ?? .wait(Wait(.refusal(.held(node, known.hold?.until)), until: .time(expiry)))
    }

    /// What the server has done that the permits do not know yet; nil if nothing.
    var unrecordedRunOrStop: NodeEvent? {
        if permits.all.isEmpty { return nil }
        if let run = permits.run, run.store != known.identity.store { return .wentAway(node) }
        switch sight.server(after: permits.watchedSince) {
        case .unknown: return nil
        case .stopped: return permits.run == nil ? nil : .wentAway(node)
        case .running(let run):
            guard let before = permits.run else { return .serverSeen(node, run) }
            if before.hasEnded(before: run) { return .wentAway(node) }
            return before.serverStart == nil && run.serverStart != nil
                ? .serverSeen(node, run) : nil
        }
    }

    /// The events that bring a permit closer to its end.
    private func progress(of permit: Permit) -> [Event] {
        // Its owner may still stop the node.
        if permit.awaitsStop || permit.ending == .finished && permit.finish == nil { return [] }
        // It would never catch up, and the permit would keep it from being replaced.
        let hasLostDisk =
            known.regressed != nil || cluster.refusalIfMemberOnOtherDisk(known.identity) != nil
        if hasLostDisk && !sight.isAway { return permit.end(on: node, .diskLost) }
        guard let finish = permit.finish else {
            let isBack = runs(after: permit.interval.since) && hasCaughtUp(for: permit)
            return isBack ? permit.end(on: node, .back) : []
        }
        return settle(permit, finish)
    }

    private func settle(_ permit: Permit, _ finish: Permit.Finish) -> [Event] {
        let boot = sight.answer(after: finish.at)?.machine.start
        let hasBooted = !finish.needsBoot || boot != nil && boot != permit.machineStart
        let isRunning = hasBooted && runs(after: finish.at)
        guard let since = finish.steadySince else {
            guard isRunning, hasCaughtUp(for: permit) else { return [] }
            return finish.settling == .zero
                ? permit.end(on: node, .back) : [steady(permit, since: now)]
        }
        if isInterrupted(after: finish.at) { return [steady(permit, since: nil)] }
        let observed = sight.observed(after: finish.at) ?? .zero
        let hasSettled = isRunning && observed >= since + finish.settling
        return hasSettled && hasCaughtUp(for: permit) ? permit.end(on: node, .back) : []
    }

    private func steady(_ permit: Permit, since: Timestamp?) -> Event {
        var permit = permit
        permit.finish?.steadySince = since
        return .node(.permitChanged(node, permit, why: since == nil ? .unsteady : .steady))
    }

    /// Whether the server is seen running after that moment, on a machine that will stay up.
    private func runs(after moment: Timestamp) -> Bool {
        permits.run != nil && sight.server(after: moment).run != nil
            && !isInterrupted(after: moment)
    }

    /// Whether the node is away, cannot be observed, or is about to be shut down.
    private func isInterrupted(after moment: Timestamp) -> Bool {
        guard let answer = sight.answer(after: moment) else { return sight.isAway }
        return answer.machine.shutsDown || sight.server(after: moment).run == nil
    }

    /// Whether the node is healthy in all its groups. The reports must be newer than its last stop, and than the
    /// owner's request to finish.
    private func hasCaughtUp(for permit: Permit) -> Bool {
        let since = max(permit.lastStop ?? .zero, permit.finish?.at ?? .zero)
        if ProtectedCopies(situation).groups(on: node).contains(where: { $0.behind.contains(node) })
        {
            return false
        }
        return cluster.groups(of: node).allSatisfy { group in
            guard cluster.isVoter(node, in: group) else { return true }
            let observed = ObservedGroup(situation, group, subject: node)
            // Where groups come and go all the time, some are always too new to tell.
            let isNew = observed.recorded.wasFirstDecided(after: permit.granted)
            return isNew && observed.refusalIfViewIsUnusable?.code.mayEndWithLaterView == true
                || StopConditions(observed).isHealthyAgain(node, since: since)
        }
    }
}

extension Permit {
    /// The events that end it, and that answer the requests of its owner.
    package func end(on node: NodeID, _ why: Event.ReleaseReason) -> [Event] {
        let failure = why == .back ? nil : Refusal.permitEnded(node, why.rawValue)
        return [.node(.released(node, why: why, permit: id))]
            + (finish?.requests ?? []).map { .request(.completed($0, failure)) }
    }
}
