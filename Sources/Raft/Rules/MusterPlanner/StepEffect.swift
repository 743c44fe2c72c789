internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 5.5: has a step had its effect, and what does the journal record then?
///
/// An agent's report that a change of members has succeeded is not enough. The effect has to show
/// in a view that a majority has confirmed.
struct StepEffect: PlannerComponent {
    let context: SeatContext

    init(_ context: SeatContext) { self.context = context }

    /// Whether the effect of the step was observed: in a confirmed view, or in the node's report
    /// about its own servers.
    ///
    /// - Parameter issuedCommand: the command. Views from before it was issued do not count. Nil if
    ///   none was issued.
    func isObserved(since issuedCommand: IssuedCommand?) -> Bool {
        switch step.name {
        case .clear: return hasNewBlankDisk
        case .seed:
            return issuedCommand.map { $0.succeeded != nil }
                ?? NewcomerData(context).needsNoSnapshot
        case .start:
            return hasServerStarted(since: issuedCommand)
                && (issuedCommand != nil || !needsRestartToJoin)
        case .stop: return issuedCommand?.succeeded != nil
        case .catchUp: return issuedCommand == nil && hasCaughtUp
        case .done: return false
        case .learner, .promote, .demote, .transfer, .remove, .takeBack: break
        }
        guard let leaderReport = confirmedView(after: issuedCommand?.issued) else { return false }
        let member = leaderReport.view.members.first { $0.member.node == node }?.member
        // The role is nil if the node is no member with this disk.
        let role = member?.isOn(store) ?? false ? member?.role : nil
        switch step.name {
        case .learner: return role != nil
        case .promote: return role == .voter
        case .demote: return role == .learner
        case .remove: return role == nil
        case .takeBack:
            let removesVoter =
                step.voter && seat.instead != node
                || observedGroup.isSurplusVoterWithoutData(seat)
            return role == nil || role == .voter && !removesVoter
        default: return hasTransferredLeadership(leaderReport, issuedCommand)
        }
    }

    /// The events that end the step and start the next one.
    func eventsFinishingStep() -> NonEmptyEvents {
        let next = SeatPlan(seat, observedGroup, isStepDone: true).nextStep
        let event = Event.step(.done(node, group, step.name, next: next == .done ? nil : next))
        return NonEmptyEvents(event).appending(
            group.map { eventsUpdatingTargetSize(of: $0) + eventsListingGroupOnNode($0) } ?? [])
    }

    // MARK: Effects

    /// Rule 6.15: whether a running server has to be started again, because its engine adds a voter
    /// only at startup. This happens with replica placement, where a server keeps running after it
    /// has left its group.
    private var needsRestartToJoin: Bool {
        cluster.isPlaced && observedGroup.view(of: node) == nil
            && capabilities.votesOnStart
    }

    /// Whether the member has caught up. A learner must have stayed caught up for the stabilization
    /// period; a voter need not, because no promotion follows.
    private var hasCaughtUp: Bool {
        guard let view = observedGroup.view(of: node) else { return false }
        if view.member.role != .voter { return observedGroup.refusalIfNotCaughtUp(node) == nil }
        return observedGroup.isParticipating(view) && observedGroup.isCaughtUp(view) == true
    }

    private func hasTransferredLeadership(
        _ leaderReport: GroupEvidence.Observation, _ issuedCommand: IssuedCommand?
    ) -> Bool {
        // Take the direction of the transfer from the command, because the seat's goal may have
        // changed since the command was issued.
        let isTarget = issuedCommand.map { $0.command.action == .transferLeadership(to: node) }
        if isTarget ?? (seat.want == .leader) { return leaderReport.leader.node == node }
        guard leaderReport.leader.node != node else { return false }
        return issuedCommand?.command.require.map { leaderReport.term > $0.term } ?? true
    }

    private var hasNewBlankDisk: Bool {
        guard let nodeState = nodes[node] else { return false }
        return nodeState.identity.store != store && nodeState.content.wasEmptyAtStart
    }

    private func hasServerStarted(since issuedCommand: IssuedCommand?) -> Bool {
        if issuedCommand?.succeeded != nil { return true }
        if issuedCommand == nil, capabilities.sharesServer {
            return cluster.hasRunningServer(seat.who)
        }
        guard observedGroup.isRunning(node),
            let selfReport = observedGroup.reports.selfReport(node),
            let nodeState = nodes[node]
        else { return false }
        // Ignore reports from before the command or, without a command, from before this step: the
        // server may have been stopped since. In the first step of a replacement, any report since
        // the node's start counts, because Muster has not stopped the successor.
        let isFirstStepOfReplacement = seat.instead != nil && step.since == options.changeStartTime
        let since =
            isFirstStepOfReplacement ? nodeState.started : max(nodeState.started, step.since)
        return selfReport.heard.appended > (issuedCommand?.issued ?? since)
    }

    // MARK: What follows from a finished step

    /// The event that adds the group to the node's list of hosted groups once the node has caught
    /// up, so that the node need not announce it.
    private func eventsListingGroupOnNode(_ group: GroupID) -> [Event] {
        guard step.name == .catchUp, let nodeState = nodes[node], nodeState.identity.store == store,
            nodeState.listed(group) == nil
        else { return [] }
        let applied =
            observedGroup.reports.selfReport(node)?.applied ?? observedGroup.view(of: node)?.match
        let listed = ListedGroups(
            capabilities: observedGroup.capabilities(),
            groups: [.init(group: group, applied: applied)])
        return [.node(.groupsAdded(nodeState.identity, version: nodeState.groupsVersion, listed))]
    }

    /// Rule 4.3: the event that adjusts the group's target size after a step; empty if the size
    /// stays. A new voter raises the target size if the staying voters now exceed it. A leaving
    /// voter lowers it only if the step is in `stepsThatShrinkGroup`.
    private func eventsUpdatingTargetSize(of group: GroupID) -> [Event] {
        guard !cluster.isPlaced else { return [] }
        let desired = observedGroup.recordedState.desired
        switch step.name {
        case .promote, .learner:
            let count = UInt32(cluster.countOfStayingVoters(observedGroup.voters, of: group))
            return count > desired ? [.group(.desiredChanged(group, count))] : []
        case .remove, .demote:
            let wasVoter = seat.isExit && (step.voter || step.name == .demote)
            let count = UInt32(cluster.countOfUnreplacedVoters(observedGroup.voters, of: group))
            guard options.stepsThatShrinkGroup.contains(step.name), wasVoter,
                desired > max(1, count)
            else { return [] }
            // Do not lower the target size below the minimum, unless an operator has allowed that.
            // The removed voter still has to be replaced.
            let wouldFallBelowMinimum =
                Int(desired) <= cluster.minimumVoters(of: group)
                && !options.overrides.contains(.belowFloor)
            return wouldFallBelowMinimum ? [] : [.group(.desiredChanged(group, desired - 1))]
        case .clear, .seed, .start, .catchUp, .transfer, .stop, .takeBack, .done: return []
        }
    }
}
