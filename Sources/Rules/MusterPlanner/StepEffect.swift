internal import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// Rule 5.3: has a step had its effect, and what does the journal record then?
///
/// An agent's word that a change of members has succeeded is not enough. The effect has to show in a view
/// that a majority has confirmed.
struct StepEffect: StepRule {
    let work: SeatWork

    init(_ work: SeatWork) { self.work = work }

    /// Whether the effect of the step was observed: in a confirmed view, or in the node's report
    /// about its own servers.
    ///
    /// - Parameter outstanding: the command. Views from before it was issued do not count. Nil if
    ///   none was issued.
    func isObserved(since outstanding: Outstanding?) -> Bool {
        switch step.name {
        case .clear: return hasNewBlankDisk
        case .seed:
            return outstanding.map { $0.succeeded != nil } ?? NewcomerData(work).isSufficient
        case .start:
            return isRunning(since: outstanding) && (outstanding != nil || !joinsOnlyByNewStart)
        case .stop: return outstanding?.succeeded != nil
        case .catchUp: return outstanding == nil && hasCaughtUp
        case .done: return false
        case .learner, .promote, .demote, .transfer, .remove, .takeBack: break
        }
        guard let seen = confirmedView(since: outstanding) else { return false }
        let member = seen.view.members.first { $0.member.node == node }?.member
        // The role is nil if the node is no member with this disk.
        let role = member?.isOn(store) ?? false ? member?.role : nil
        switch step.name {
        case .learner: return role != nil
        case .promote: return role == .voter
        case .demote: return role == .learner
        case .remove: return role == nil
        case .takeBack:
            let isOfVoter = step.voter && seat.instead != node || observed.isUselessVoter(seat)
            return role == nil || role == .voter && !isOfVoter
        default: return hasTransferred(seen, outstanding)
        }
    }

    /// The events that end the step and start the next one.
    func finishStep() -> Events {
        let next = SeatPlan(seat, observed, isStepDone: true).next
        let event = Event.step(.done(node, group, step.name, next: next == .done ? nil : next))
        return Events(event).then(group.map { newSize(of: $0) + newListing(of: $0) } ?? [])
    }

    // MARK: Effects

    /// Rule 6.15: where replicas are placed, a server goes on running when it has left its group. If only
    /// a start makes it a voter, it needs another start.
    private var joinsOnlyByNewStart: Bool {
        cluster.isPlaced && observed.view(of: node) == nil && capabilities.votesOnStart
    }

    /// A voter needs no stabilization, because no promotion depends on it.
    private var hasCaughtUp: Bool {
        guard let view = observed.view(of: node) else { return false }
        if view.member.role != .voter { return observed.refusalIfNotCaughtUp(node) == nil }
        return observed.takesPart(view) && observed.keepsUp(view) == true
    }

    private func hasTransferred(
        _ seen: GroupEvidence.Observation, _ outstanding: Outstanding?
    ) -> Bool {
        // A command in progress may come from an earlier wish of the seat, so the command says who is to lead.
        let isTarget = outstanding.map { $0.command.action == .transferLeadership(to: node) }
        if isTarget ?? (seat.want == .leader) { return seen.leader.node == node }
        guard seen.leader.node != node else { return false }
        return outstanding?.command.require.map { seen.term > $0.term } ?? true
    }

    private func confirmedView(since outstanding: Outstanding?) -> GroupEvidence.Observation? {
        guard let seen = observed.observation, seen.view.confirmed,
            seen.term >= observed.term, observed.refusalIfViewDiffersFromJournal == nil
        else { return nil }
        if let outstanding, seen.heard.appended <= outstanding.issued { return nil }
        return seen
    }

    private var hasNewBlankDisk: Bool {
        guard let known = nodes[node] else { return false }
        return known.identity.store != store && known.blank
    }

    private func isRunning(since outstanding: Outstanding?) -> Bool {
        if outstanding?.succeeded != nil { return true }
        if outstanding == nil, capabilities.sharesServer { return cluster.isServing(seat.who) }
        guard observed.isRunning(node), let own = observed.reports.own(node),
            let known = nodes[node]
        else { return false }
        // A report from before this step may also be from before the server was stopped. Only the first
        // step of a replacement trusts it, because nothing has stopped the successor.
        let isFirst = seat.instead != nil && step.since == terms.began
        let since = isFirst ? known.started : max(known.started, step.since)
        return own.heard.appended > (outstanding?.issued ?? since)
    }

    // MARK: What follows from a finished step

    /// A node that has caught up has the group on its disk. A service need not announce that again.
    private func newListing(of group: GroupID) -> [Event] {
        guard step.name == .catchUp, let known = nodes[node], known.identity.store == store,
            known.listed(group) == nil
        else { return [] }
        let applied = observed.reports.own(node)?.applied ?? observed.view(of: node)?.match
        let listed = ListedGroups(
            capabilities: observed.capabilities(), groups: [.init(group: group, applied: applied)])
        return [.node(.groupsAdded(known.identity, version: known.groupsVersion, listed))]
    }

    /// Rule 4.3: a new voter raises the wanted number of voters. A voter that leaves lowers it only if the
    /// terms of its seat say so.
    private func newSize(of group: GroupID) -> [Event] {
        guard cluster.learnsGroupSizes else { return [] }
        let desired = observed.recorded.desired
        switch step.name {
        case .promote, .learner:
            let count = UInt32(cluster.stayingVoters(observed.voters, of: group))
            return count > desired ? [.group(.desiredChanged(group, count))] : []
        case .remove, .demote:
            let wasVoter = seat.isExit && (step.voter || step.name == .demote)
            let count = UInt32(cluster.unreplacedVoters(observed.voters, of: group))
            guard terms.stepsThatShrinkGroup.contains(step.name), wasVoter, desired > max(1, count)
            else { return [] }
            // If the removal was only possible because of a successor, that voter is still wanted.
            let isMissing =
                Int(desired) <= cluster.minimumVoters(of: group)
                && !terms.overrides.contains(.belowFloor)
            return isMissing ? [] : [.group(.desiredChanged(group, desired - 1))]
        case .clear, .seed, .start, .catchUp, .transfer, .stop, .takeBack, .done: return []
        }
    }
}
