internal import MusterModel

extension StepMachine {
    /// Whether the effect of the step was observed: in a confirmed view, or in the node's report
    /// about its own servers.
    ///
    /// - Parameter outstanding: the command. Views from before it was issued do not count. Nil if
    ///   none was issued.
    func hasEffect(since outstanding: Outstanding?) -> Bool {
        switch step.name {
        case .clear: return isPrepared
        case .seed: return outstanding.map { $0.succeeded != nil } ?? needsNoCopy
        case .start:
            return isRunning(since: outstanding) && (outstanding != nil || !joinsOnlyByStart)
        case .stop: return outstanding?.succeeded != nil
        case .catchUp: return outstanding == nil && hasCaughtUp
        case .done: return false
        case .learner, .promote, .demote, .transfer, .remove, .takeBack: break
        }
        guard let seen = confirmedView(since: outstanding) else { return false }
        let member = seen.view.members.first { $0.member.node == node }?.member
        // Nil: it is no member with this store.
        let role = member?.isOn(store) ?? false ? member?.role : nil
        switch step.name {
        case .learner: return role != nil
        case .promote: return role == .voter
        case .demote: return role == .learner
        case .remove:
            return role == nil
        case .takeBack:
            let isOfVoter = step.voter && seat.instead != node || context.isUselessVoter(seat)
            return role == nil || role == .voter && !isOfVoter
        default: return hasTransferred(seen, outstanding)
        }
    }

    /// Rule 6.15: where replicas are placed, a server goes on running when it has left its group. If it is
    /// the start that adds a voter, it needs another one.
    private var joinsOnlyByStart: Bool {
        cluster.isPlaced && context.view(of: node) == nil
            && decider.capabilities(of: context.group, for: node).votesOnStart
    }

    /// A voter needs no stabilization, because no promotion depends on it.
    private var hasCaughtUp: Bool {
        guard let view = context.view(of: node) else { return false }
        if view.member.role != .voter { return context.notCaughtUp(node) == nil }
        return context.takesPart(view) && context.keepsUp(view) == true
    }

    private func hasTransferred(
        _ seen: GroupEvidence.Observation, _ outstanding: Outstanding?
    ) -> Bool {
        // A command in progress may be from an earlier wish.
        let isTarget = outstanding.map { $0.command.action == .transferLeadership(to: node) }
        if isTarget ?? (seat.want == .leader) { return seen.leader.node == node }
        guard seen.leader.node != node else { return false }
        return outstanding?.command.require.map { seen.term > $0.term } ?? true
    }

    private func confirmedView(since outstanding: Outstanding?) -> GroupEvidence.Observation? {
        guard let seen = context.observation, seen.view.confirmed,
            seen.term >= context.term, context.disagreement == nil
        else { return nil }
        if let outstanding, seen.heard.appended <= outstanding.issued { return nil }
        return seen
    }

    private var isPrepared: Bool {
        guard let known = cluster.nodes[node] else { return false }
        return known.identity.store != store && known.blank
    }

    private func isRunning(since outstanding: Outstanding?) -> Bool {
        if outstanding?.succeeded != nil { return true }
        if outstanding == nil, decider.capabilities(of: context.group, for: node).sharesServer {
            return cluster.isServing(seat.who)
        }
        guard context.isRunning(node), let own = context.seen.own(node),
            let known = cluster.nodes[node]
        else { return false }
        // An older report may be from before the server was stopped, by an earlier attempt of this
        // change or by another one.
        let isFirst = seat.instead != nil && step.since == change.began
        let since = isFirst ? known.started : max(known.started, step.since)
        return own.heard.appended > (outstanding?.issued ?? since)
    }

    /// The last entry of the group on the node's disk; nil if there is none.
    var dataIndex: LogIndex? {
        guard let group, let known = cluster.nodes[node] else { return nil }
        let listed = known.listed(group)?.applied
        guard case .synced(let index)? = known.sync[group] else { return listed }
        return listed.map { max($0, index) } ?? index
    }

    /// Whether the leader's log continues where the node's data ends.
    var bridges: Bool {
        guard let index = dataIndex else { return false }
        guard let first = context.observation?.view.firstIndex else { return true }
        return index.next >= first
    }

    /// Whether the data that the node has already is enough. A node that votes at once gets no second
    /// chance, so the oldest tenth of the log does not count for it: that may be gone in a moment.
    private var needsNoCopy: Bool {
        guard decider.capabilities(of: context.group, for: node).learnersMax == 0,
            let index = dataIndex, let view = context.observation?.view, let first = view.firstIndex
        else { return bridges }
        let margin = view.commit.value.saturating(minus: first.value) / 10
        return index.next.value >= first.value + margin
    }

    /// Ends the step and starts the next one.
    func done() -> Events {
        let next = SeatPlan(seat, context, isStepDone: true).next
        let event = Event.step(.done(node, group, step.name, next: next == .done ? nil : next))
        return Events(event).then(group.map { desiredAfter(step.name, $0) + listing(of: $0) } ?? [])
    }

    /// A node that has caught up has the group on its disk. A service need not announce that again.
    private func listing(of group: GroupID) -> [Event] {
        guard step.name == .catchUp, let known = cluster.nodes[node], known.identity.store == store,
            known.listed(group) == nil
        else { return [] }
        let applied = context.seen.own(node)?.applied ?? context.view(of: node)?.match
        let listed = ListedGroups(
            capabilities: decider.capabilities(of: group),
            groups: [.init(group: group, applied: applied)])
        return [.node(.groupsAdded(known.identity, version: known.groupsVersion, listed))]
    }

    /// Rule 4.3: joins and promotions raise the wanted number of voters. Removals and demotions by
    /// a person lower it. Automation never lowers it, and replacements do not change it.
    private func desiredAfter(_ name: Step.Name, _ group: GroupID) -> [Event] {
        if cluster.isPlaced { return [] }
        let desired = context.register.desired
        switch name {
        case .promote, .learner:
            let count = UInt32(cluster.stayingVoters(context.voters, of: group))
            return count > desired ? [.group(.desiredChanged(group, count))] : []
        case .remove, .demote:
            let isByPerson = change.reason == .request || change.reason == .leave
            let isVoter = seat.isExit && (step.voter && change.kind.isRemoval || name == .demote)
            let count = UInt32(cluster.lastingVoters(context.voters, of: group))
            guard isByPerson, isVoter, desired > max(1, count) else { return [] }
            // If the removal was only possible because of a successor, that voter is still wanted.
            let isMissing =
                Int(desired) <= cluster.floor(of: group) && !change.overrides.contains(.belowFloor)
            return isMissing ? [] : [.group(.desiredChanged(group, desired - 1))]
        case .clear, .seed, .start, .catchUp, .transfer, .stop, .takeBack, .done: return []
        }
    }
}
