package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rules 2.10 and 2.11: what becomes of a confirmed view that the state does not reflect?
///
/// | the view | the members | result |
/// |---|---|---|
/// | was deferred | do not contradict it any more, or one of them follows its node | it is recorded |
/// | stands for the deletion of its group | do not report the group any more | the group ends |
/// | comes from the known leader, and has other members | | it is recorded, although no fact has come |
/// | has a lower term or version than was reported | a majority follows it | it prevails |
/// | any | a majority follows another leader | its node is overruled |
/// | comes from outside of the configuration | | it is recorded as stray |
///
/// The last four rows need a view that has lasted for a lease. Reports that are merely late have ended by then.
///
/// For example, n1 leads in term 5, and the agent of n2 reports term 1000. The views of n1 stop counting at
/// once, because a later term may be true. n1 and n3 go on reporting term 5, so n2 is overruled a lease later.
/// That ends when n2 follows the known leader, when another member follows n2, or when n1 does not lead any more.
package struct Dissent: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events of the first view that has any.
    package var events: [Event] {
        evidence.firstUnheeded { !lastingEvents(for: $0).isEmpty }.map(lastingEvents(for:))
            ?? []
    }

    /// A view stays in the evidence after it was recorded. If it were recorded as stray although that would end at
    /// once, the two decisions would follow each other for ever.
    private func lastingEvents(for view: UnheededView) -> [Event] {
        events(for: view).filter { !StrayViews(situation).wouldEndAtOnce($0) }
    }

    /// The events that let the reports of an overruled node count again.
    package func endOfOverruling(of node: NodeID, in overruled: [GroupID]) -> [Event] {
        overruled.filter { isOver(for: node, in: $0) }.map { .group(.overrulingEnded($0, node)) }
    }

    private func isOver(for node: NodeID, in group: GroupID) -> Bool {
        guard let known = groups[group], known.has(node) else { return true }
        let poll = MemberPoll(situation, group)
        let isElected =
            known.leader == node
            ? poll.hasFollower(of: node, after: known.term) : poll.hasFollower(of: node)
        if isElected { return true }
        // The next leader may need this node as its witness.
        if let leader = known.leader, leader != node, !poll.stillLeads(leader) { return true }
        // Its later term has to leave the evidence first.
        let seen = evidence.group(group)
        return seen.termMax <= known.term
            && seen.allegiance(of: node)?.agrees(
                with: Allegiance(leader: known.leader, term: known.term))
                == true
    }

    private func events(for view: UnheededView) -> [Event] {
        let lease = policy.lease
        guard now - view.heard <= cluster.lifetime(of: view),
            nodes.current(view.observer) != nil
        else {
            return []
        }
        if view.isDeletion {
            situation.wake(at: now + policy.observationInterval)
            return GroupReports(situation).events(
                forDeletionOf: view.report.group, view.report.incarnation, by: view.observer,
                said: view.since)
        }
        let hasLasted = view.heard - view.since > lease
        if view.isDeferred || hasLasted && isOfKnownLeader(view),
            isNews(view, about: view.observer.node)
        {
            let report = GroupsReport(observer: view.observer, groups: [view.report])
            let recorded = GroupReports(situation).events(for: report, said: view.heard)
            if !recorded.isEmpty { return recorded }
        }
        guard hasLasted, let known = groups[view.report.group] else { return [] }
        var next = 0
        let speaker = cluster.speaker(view.observer)
        switch cluster.standing(of: view.report, by: speaker, view.heard, next: &next) {
        case .counts, .successor, .overruled: return judge(view, known)
        case .hearsay where cluster.isStranger(view.observer.node, to: view.report.group):
            return StrayViews(situation).record(view.report, by: view.observer)
        case .hearsay, .stray, .unvouched, .otherIncarnation: return []
        }
    }

    private func isOfKnownLeader(_ view: UnheededView) -> Bool {
        groups.look(view.report.group) {
            $0.leader == view.observer.node && $0.term == view.report.term
        } ?? false
    }

    private func judge(_ view: UnheededView, _ known: GroupState) -> [Event] {
        let (node, entry) = (view.observer.node, view.report)
        let poll = MemberPoll(situation, entry.group)
        if let leader = poll.leader(beside: node) {
            // The view of that leader corrects the state first.
            guard leader == known.leader, mayOverrule(node, in: entry.group),
                isNews(view, about: node)
            else { return [] }
            return [.group(.majorityPrevailed(entry.group, leader: leader, overruled: node))]
        }
        guard entry.incarnation ?? known.incarnation == known.incarnation,
            takesBackOwnTerm(view, known) || poll.hasMajority(for: node, in: entry.term)
        else { return [] }
        let corrections = corrections(by: view, known)
        // The state may have followed a later report of the same leader, which this manager has not heard yet.
        if !corrections.isEmpty && view.heard < cluster.at { return [] }
        let outranking = view.outrankedBy.flatMap { isNews(view, about: $0) ? $0 : nil }
        let wrong = entry.term < known.term || known.leader != node ? known.leader : outranking
        let overruled = wrong.flatMap { mayOverrule($0, in: entry.group) ? $0 : nil }
        // A later leader is recorded when its fact comes.
        if entry.term > known.term || corrections.isEmpty && overruled == nil { return [] }
        return [.group(.majorityPrevailed(entry.group, leader: node, overruled: overruled))]
            + corrections
    }

    /// The known leader needs no majority to take back a later term that it has reported itself. A server that was
    /// forced to go on alone also has an earlier term, so the view must still have all known voters.
    private func takesBackOwnTerm(_ view: UnheededView, _ known: GroupState) -> Bool {
        guard known.leader == view.observer.node else { return false }
        if view.report.term == known.term { return view.outrankedBy == known.leader }
        let listed = view.report.view?.members.map(\.member.node) ?? []
        return view.report.term < known.term && known.voters.allSatisfy(listed.contains)
    }

    private func mayOverrule(_ node: NodeID, in group: GroupID) -> Bool {
        nodes[node] != nil && !cluster.isOverruled(node, in: group)
    }

    /// Whether the view is from after the node's last overruling. An earlier one has had its effect. So each round
    /// of a claim, its overruling and the end of that needs a new report, and the decisions come to rest.
    private func isNews(_ view: UnheededView, about node: NodeID) -> Bool {
        nodes[node]?.overruledUntil.map { view.heard > $0 } ?? true
    }

    /// The events that correct the recorded leader, term or version to match the view.
    private func corrections(by view: UnheededView, _ known: GroupState) -> [Event] {
        let (node, entry) = (view.observer.node, view.report)
        var events: [Event] = []
        if known.leader != node || known.term != entry.term {
            events.append(.group(.leaderObserved(entry.group, leader: node, term: entry.term)))
        }
        guard let new = entry.view, let old = known.configuration, new.version < old.version,
            new.members.contains(where: { $0.member.role == .voter })
        else { return events }
        let members = new.members.map(\.member).sorted { $0.node < $1.node }
        let observed = GroupEvent.configurationObserved(
            entry.group, version: new.version, members: members, pending: new.pending)
        return events + [.group(observed)]
            + Drift(situation).events(in: entry.group, known, from: old.members, to: members)
    }
}
