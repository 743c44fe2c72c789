internal import MusterCore
internal import MusterModel
internal import MusterState

/// Compares what a node has published with what docs/raft/reference/protocol.md asks for.
struct PublisherReview {
    let node: NodeID
    let state: ClusterState
    let evidence: Evidence
    let now: Timestamp

    /// A node may have thousands of groups, and makes the same mistake in each.
    private static let groupsMax = 3

    var mistakes: [PublisherMistake] {
        guard let known = state.nodes[node] else { return unannounced }
        // The journal of a list of members says why an event had no effect.
        if state.hasMemberList { return [] }
        let groups = Set(
            state.groups(of: node) + evidence.groups.keys.filter { ownReport($0) != nil })
        let ofGroups = groups.sorted().lazy.map { mistakes(in: $0, known) }.filter { !$0.isEmpty }
        return heartbeats(known) + announcement(known) + ofGroups.prefix(Self.groupsMax).joined()
            + commands(known)
    }

    private func isRecent(_ heard: Evidence.Heard) -> Bool {
        now - heard.appended <= max(state.lease, (state.policy ?? Policy()).observationAgeMax)
    }

    private func ownReport(_ group: GroupID) -> MemberEvidence.OwnReport? {
        evidence.groups[group]?.members[node]?.own.flatMap { isRecent($0.heard) ? $0 : nil }
    }

    // MARK: The node

    private var unannounced: [PublisherMistake] {
        guard let heard = evidence.nodes[node], isRecent(heard.heard) else { return [] }
        return [
            PublisherMistake(
                "nodeUp",
                "heartbeats come from this node, but no nodeUp has come on the topic events",
                "Muster does not know the node, and ignores its messages")
        ]
    }

    private func heartbeats(_ known: NodeState) -> [PublisherMistake] {
        guard !known.stopAnnounced, now - known.started > state.lease else { return [] }
        let heard = evidence.nodes[node]
        let last = heard.map { ($0.identity.store, $0.identity.start, $0.boot, $0.heard) }
        let rival = heard?.rival.map { ($0.store, $0.start, $0.boot, $0.heard) }
        for case let (store, start, boot, moment)? in [last, rival] where isRecent(moment) {
            if let (mistake, consequence) = difference(store, start, boot, from: known) {
                return [PublisherMistake("heartbeat", mistake, consequence)]
            }
        }
        // Without evidence, the time at which it went down tells whether anything followed its nodeUp.
        let wasAloneWithNodeUp =
            known.agent == .down
            && known.livenessSince - known.started < state.lease * Policy.downLeases + .seconds(1)
        let hasNeverBeaten =
            heard.map { $0.heard.position.partition.topic != .heartbeats } ?? wasAloneWithNodeUp
        let isAlive = evidence.groups.keys.contains { ownReport($0) != nil }
        guard hasNeverBeaten || isAlive && heard.map({ isRecent($0.heard) }) != true else {
            return []
        }
        return [
            PublisherMistake(
                "heartbeat", "none has come on the topic heartbeats within a lease",
                "the node counts as suspect, then as down, and may be removed")
        ]
    }

    /// How a heartbeat differs from the accepted announcement, and the consequence; nil if it does not.
    private func difference(
        _ store: StoreID, _ start: Incarnation, _ boot: BootID, from known: NodeState
    )
        -> (String, String)?
    {
        let unheard = "they do not count, so the node may be removed"
        if store != known.identity.store {
            return (
                "some have the `store` \(store), but no nodeUp of that disk was accepted",
                unheard + "; send nodeUp again when the earlier disk has been silent for a lease"
            )
        }
        if start > known.identity.start {
            return (
                "some have the `start` \(start), but the last nodeUp has \(known.identity.start)",
                "commands go to the start of the nodeUp, and reports of that start are ignored"
            )
        }
        if start < known.identity.start {
            return ("some have the earlier `start` \(start)", unheard)
        }
        return boot == known.boot
            ? nil
            : (
                "some have the `boot` \(boot), which the last nodeUp has not; each process has to raise `start`",
                unheard
            )
    }

    private func announcement(_ known: NodeState) -> [PublisherMistake] {
        guard let group = state.groupWithUnknownMemberDisk(of: node),
            ownReport(group)?.applied != nil
        else { return [] }
        return [
            PublisherMistake(
                "nodeUp",
                "it has blank: true and no groups, but the server has data of \(group.text)",
                "Muster takes the disk for lost, and advises to remove the member")
        ]
    }

    // MARK: Its groups

    private func mistakes(in group: GroupID, _ known: NodeState) -> [PublisherMistake] {
        guard let own = ownReport(group) else { return missingReport(about: group, known) }
        if state.groups[group] == nil, !known.groups.isEmpty, known.listed(group) == nil {
            return [
                PublisherMistake(
                    "nodeUp", "its groups lack \(group.text), about which the node reports",
                    "Muster takes the group for deleted, and ignores these reports")
            ]
        }
        guard own.state == .leader else { return [] }
        guard let seen = evidence.groups[group]?.view, seen.leader.node == node,
            isRecent(seen.heard)
        else {
            return [
                PublisherMistake(
                    "groupObserved", "the node leads \(group.text), but its reports have no view",
                    "Muster does not know who is healthy, and changes nothing in the group")
            ]
        }
        return mistakes(in: seen, of: group).map { PublisherMistake("groupObserved", $0, $1) }
    }

    /// An agent that cannot observe its server says so itself.
    private func missingReport(about group: GroupID, _ known: NodeState) -> [PublisherMistake] {
        guard known.agent == .works, known.problems.isEmpty,
            now - known.started > state.lease,
            known.listed(group) != nil || !known.content.wasEmptyAtStart,
            let heard = evidence.nodes[node], heard.identity == known.identity,
            !heard.answersQuestions
        else { return [] }
        return [
            PublisherMistake(
                "groupObserved",
                "none about \(group.text) has come lately with the `store` and `start` of the last nodeUp",
                "Muster does not know whether the server runs; if it leads, the group is not changed"
            )
        ]
    }

    private func mistakes(in seen: GroupEvidence.Observation, of group: GroupID) -> [(
        String, String
    )] {
        let (view, name) = (seen.view, "the view of \(group.text)")
        var found: [(String, String)] = []
        if !view.confirmed {
            found.append(
                ("\(name) is not confirmed", "no proof rests on it, so the group is not changed"))
        }
        let known = state.groups[group]
        let isInJournal =
            known?.configuration?.agrees(with: view.members.map(\.member)) == true
            && known?.leader == node && known?.term == seen.term
        if !isInJournal, seen.heard.position.partition.topic == .heartbeats {
            found.append(
                (
                    "\(name) has a leader, a term or members that have come only on the topic heartbeats",
                    "a change counts only on the topic events, so Muster waits for it"
                ))
        }
        let added = view.members.map(\.member).filter {
            $0.store == nil && state.nodes[$0.node]?.content.wasEmptyAtStart == true
        }
        if !added.isEmpty {
            found.append(
                (
                    "\(name) has no `store` for \(Messages.brief(added.map(\.node.text)))",
                    "after a lost disk, a person has to remove such a member and add it again"
                ))
        }
        if !view.missing.isEmpty {
            found.append(
                (
                    "\(name) lacks \(view.missing.names)",
                    "proofs are weaker: \(view.missing.sentence)"
                ))
        }
        return found
    }

    // MARK: Its commands

    private func commands(_ known: NodeState) -> [PublisherMistake] {
        let late = state.seats.all.compactMap(\.step.outstanding).filter { outstanding in
            let isOwn = outstanding.command.executor.node == node
            let isAnswered = outstanding.succeeded != nil
            let since =
                outstanding.succeeded
                ?? min(outstanding.issued + state.lease * 3, outstanding.command.notAfter)
            // A copy takes long, and tells of its progress in heartbeats.
            if case .syncGroup = outstanding.command.action, !isAnswered { return false }
            return isOwn && known.agent.isHeard
                && now > since + (isAnswered ? state.lease : .zero)
        }
        return late.prefix(Self.groupsMax).map { outstanding in
            PublisherMistake(
                outstanding.succeeded == nil
                    ? "commandSucceeded"
                    : outstanding.command.action == .prepareNode ? "nodeUp" : "groupObserved",
                AwaitedMessage(state: state).sentence(for: outstanding),
                "the change of \(outstanding.command.node.text) does not go on")
        }
    }
}
