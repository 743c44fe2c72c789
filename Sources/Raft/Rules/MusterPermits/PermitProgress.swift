package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 7.13: when does a permit to stop a node end, other than by expiry?
///
/// ```
///  granted ──► its owner has finished ──► healthy in all groups ──► settled ──► ended
/// ```
///
/// A permit ends only if its owner will not stop the node again, and reports from after the last
/// stop show the node as healthy.
///
/// For example, Ann restarts n2 and finishes her permit. The leader reports that n2 has caught up, and
/// its server does not stop for 30 seconds. The permit ends, and quorum proofs count n2 again.
package struct PermitProgress: RuleComponent {
    package let situation: Situation
    private let nodeState: NodeState
    private let permits: Permits

    package init(_ situation: Situation, _ nodeState: NodeState) {
        self.situation = situation
        self.nodeState = nodeState
        permits = nodeState.permits ?? Permits()
    }

    private var node: NodeID { nodeState.identity.node }
    private var server: ServerObservation { ServerObservation(situation, nodeState) }

    package var verdict: Verdict {
        if let conversion = nodeState.eventConvertingLegacyPermit {
            return .act(NonEmptyEvents(.node(conversion)))
        }
        guard let expiry = permits.all.map(\.claim.until).min() else { return .settled }
        if let event = eventForUnrecordedStartOrStop { return .act(NonEmptyEvents(.node(event))) }
        return NonEmptyEvents(permits.all.flatMap(eventsAdvancingPermit)).map(Verdict.act)
            ?? .wait(Wait(.refusal(.held(node, nodeState.hold?.until)), until: .time(expiry)))
    }

    /// The event that records a start or stop of the node's server; nil if the recorded state is
    /// current.
    var eventForUnrecordedStartOrStop: NodeEvent? {
        if permits.all.isEmpty { return nil }
        if let run = permits.run, run.store != nodeState.identity.store { return .wentAway(node) }
        switch server.state(after: permits.watchedSince) {
        case .unknown: return nil
        case .stopped: return permits.run == nil ? nil : .wentAway(node)
        case .running(let run):
            guard let before = permits.run else { return .serverSeen(node, run) }
            if before.hasEnded(before: run) { return .wentAway(node) }
            return before.serverStart == nil && run.serverStart != nil
                ? .serverSeen(node, run) : nil
        }
    }

    /// The events that end the permit, or record progress towards its end.
    private func eventsAdvancingPermit(_ permit: Permit) -> [Event] {
        // Keep the permit while its owner may still stop the node.
        guard let finish = permit.finish else { return [] }
        // End the permit if the node has lost its data. The node would never catch up, and the
        // permit would block its replacement.
        switch cluster.disk(of: nodeState) {
        case .lost, .lostEntries, .shortLog, .other:
            if nodeState.agent == .works { return permit.eventsToEnd(on: node, .diskLost) }
        case .foreign, .removed, .empty, .works: break
        }
        return eventsWhileStabilizing(permit, finish)
    }

    /// The events for a permit whose owner has finished. The settling time begins when the node has
    /// caught up, and is reset if the node stops again. After that time, the permit ends.
    private func eventsWhileStabilizing(_ permit: Permit, _ finish: Permit.Finish) -> [Event] {
        let boot = server.stopAnswer(after: finish.at)?.machine.start
        let hasBooted = !finish.needsBoot || boot != nil && boot != permit.machineStart
        let isRunning = hasBooted && isSeenRunning(after: finish.at)
        guard let since = finish.steadySince else {
            guard isRunning, hasCaughtUp(for: permit) else { return [] }
            return finish.settling == .zero
                ? permit.eventsToEnd(on: node, .back)
                : [eventRecordingStability(permit, since: now)]
        }
        if isStoppedOrShuttingDown(after: finish.at) {
            return [eventRecordingStability(permit, since: nil)]
        }
        let observed = server.observationTime(after: finish.at) ?? .zero
        let hasSettled = isRunning && observed >= since + finish.settling
        return hasSettled && hasCaughtUp(for: permit) ? permit.eventsToEnd(on: node, .back) : []
    }

    private func eventRecordingStability(_ permit: Permit, since: Timestamp?) -> Event {
        var permit = permit
        permit.finish?.steadySince = since
        return .node(.permitChanged(node, permit, why: since == nil ? .unsteady : .steady))
    }

    /// Whether a report from after `moment` shows the server running, on a machine that is not
    /// shutting down.
    private func isSeenRunning(after moment: Timestamp) -> Bool {
        permits.run != nil && server.state(after: moment).runningProcess != nil
            && !isStoppedOrShuttingDown(after: moment)
    }

    /// Whether the agent's answer after `moment` shows that the machine is shutting down, or fails
    /// to show a running server. Without such an answer, the result is true only if the agent is
    /// unavailable.
    private func isStoppedOrShuttingDown(after moment: Timestamp) -> Bool {
        guard let answer = server.stopAnswer(after: moment) else {
            return nodeState.agent != .works
        }
        return answer.machine.shutsDown || server.state(after: moment).runningProcess == nil
    }

    /// Whether the node is healthy in all groups in which it votes, and lags in no protected group.
    /// The leaders must have reached the node after both its last stop and the owner's request to
    /// finish.
    private func hasCaughtUp(for permit: Permit) -> Bool {
        let since = max(permit.lastStop ?? .zero, permit.finish?.at ?? .zero)
        if ProtectedCopies(situation).groups(on: node).contains(where: { $0.behind.contains(node) })
        {
            return false
        }
        return cluster.groups(of: node).allSatisfy { group in
            guard cluster.isVoter(node, in: group) else { return true }
            let observed = ObservedGroup(situation, group, nodeBeingChanged: node)
            // Ignore a group that was created after the permit and has no usable report yet.
            // Otherwise frequent new groups could keep the permit open forever.
            let isNew = observed.recordedState.wasFirstRecorded(after: permit.granted)
            return isNew && observed.refusalIfViewIsUnusable?.code.mayClearWithNextReport == true
                || StopConditions(observed).isHealthyAgain(node, since: since)
        }
    }
}

extension Permit {
    /// The events that end this permit and answer the requests that wait for its end.
    package func eventsToEnd(on node: NodeID, _ why: Event.ReleaseReason) -> [Event] {
        let failure = why == .back ? nil : Refusal.permitEnded(node, why.rawValue)
        return [.node(.released(node, why: why, permit: id))]
            + (finish?.requests ?? []).map { .request(.completed($0, failure)) }
    }
}
