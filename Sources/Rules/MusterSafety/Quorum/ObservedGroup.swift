package import MusterModel
package import MusterState
package import MusterVerdicts

/// What is known about one group at this moment: its members, its leader, and which voters are healthy.
///
/// There are two sources. The journal has the *recorded* configuration. The evidence has the newest *view*
/// of a leader, and what each member's own agent says. A proof needs both to agree.
///
/// A member can be in three grades (rule 4.1). Each includes the one before:
///
/// | grade | meaning |
/// |---|---|
/// | takes part | the leader reaches it, and nothing speaks against it |
/// | reliable | also, its agent is heard, and it is neither held nor damped |
/// | healthy | also, it has all entries that were committed at the leader's previous view |
///
/// Proofs count healthy voters. People are shown those that take part and are not known to lag.
///
/// It is a class, because several conditions need the same lists, which are computed once.
package final class ObservedGroup: RuleComponent {
    package let situation: Situation
    package let id: GroupID
    /// What the journal has about the group.
    package let recorded: GroupState
    /// What agents have reported about the group.
    package let reports: GroupEvidenceReader
    /// The node whose change asks. The command in progress for its own seat does not block it.
    private let asker: NodeID?
    /// The node that a proof is about. A held or damped node counts only in proofs about itself.
    private let subject: NodeID?
    /// Whether damped nodes also count in proofs about others.
    private let reliesOnDamped: Bool

    package init(
        _ situation: Situation, _ id: GroupID, askedBy asker: NodeID? = nil, subject: NodeID? = nil,
        reliesOnDamped: Bool = false
    ) {
        self.situation = situation
        self.id = id
        self.asker = asker
        self.subject = subject
        self.reliesOnDamped = reliesOnDamped
        recorded = situation.cluster.groups[id] ?? GroupState()
        reports = situation.evidence.group(id)
    }

    // MARK: Members and leader

    /// The newest view of a leader; nil before the first.
    package private(set) lazy var observation = reports.view
    /// The members of the newest view. Before the first view, they are those of the recorded configuration.
    private(set) lazy var members: [MemberView] =
        observation?.view.members
        ?? (recorded.configuration?.members ?? []).map {
            MemberView(member: $0, match: nil, contactAge: nil)
        }

    package private(set) lazy var voters = names { $0.member.role == .voter }
    package private(set) lazy var learners = names { $0.member.role == .learner }
    package private(set) lazy var healthyVoters = names {
        $0.member.role == .voter && isHealthy($0)
    }

    /// The leader of the newest view, if its node has not restarted since. A learner never leads: an
    /// agent that says so asks the server of another node.
    package private(set) lazy var leader: NodeIdentity? = {
        guard let leader = observation?.leader else { return nil }
        let isCurrent = nodes.look(leader.node) {
            $0.identity.store == leader.store && $0.identity.start <= leader.start
                && $0.conflict == nil
        }
        return isCurrent == true && view(of: leader.node)?.member.role != .learner ? leader : nil
    }()

    /// The highest known term.
    package var term: Term { max(recorded.term, reports.termMax) }

    /// The seats that changes want in this group.
    package var wantedSeats: ArraySlice<Seat> { seats.of(id) }

    /// What the engine cannot tell about its members.
    package var missingEvidence: MissingEvidence { observation?.view.missing ?? MissingEvidence() }

    /// The capabilities of the engine. The agent of the newcomer is asked if no member's agent has said them.
    package func capabilities(for newcomer: NodeID? = nil) -> Capabilities {
        situation.capabilities(of: id, for: newcomer)
    }

    /// What the leader says about the node; nil if it is no member.
    package func view(of node: NodeID) -> MemberView? { members.first { $0.member.node == node } }

    /// Whether the newest view has the node as a voter.
    package func isVoter(_ node: NodeID?) -> Bool { node.flatMap(view)?.member.role == .voter }

    private func names(where isWanted: (MemberView) -> Bool) -> [NodeID] {
        var found: [NodeID] = []
        found.reserveCapacity(members.count)
        for view in members where isWanted(view) { found.append(view.member.node) }
        return found
    }

    // MARK: What members say about themselves

    /// How long a report shows what a group or a server does.
    var reportAgeMax: Duration { max(policy.observationAgeMax, policy.lease) }

    /// Whether the last report of the node's current agent says that its server of the group runs.
    package func isRunning(_ node: NodeID) -> Bool {
        guard let own = reports.own(node) else { return false }
        return own.state != .stopped && nodes.isCurrent(own.identity)
    }

    /// What the node's agent has recently said of its server; nil if it is silent.
    package func ownState(_ node: NodeID) -> ServerState? { recentOwnReport(of: node)?.state }

    /// The recent report of the node's agent about its server; nil if it is silent.
    package func recentOwnReport(of node: NodeID) -> MemberEvidence.OwnReport? {
        guard let own = reports.own(node), now - own.heard.appended <= reportAgeMax,
            nodes.look(node, { $0.identity.store }) == own.identity.store
        else { return nil }
        return own
    }

    // MARK: Health

    /// Whether a proof may count the member.
    package func isHealthy(_ view: MemberView) -> Bool { isReliable(view) && keepsUp(view) == true }

    /// Whether a proof could count the member if it had all entries.
    func isReliable(_ view: MemberView) -> Bool {
        let node = view.member.node
        let mayCount = nodes.look(node) { known in
            // The server of an agent that has said farewell may still run, but no change may rely on it.
            if known.stopAnnounced && asker != nil { return false }
            if node == subject { return true }
            return !known.isHeld(at: now) && (reliesOnDamped || !known.flaps.isDamped(at: now))
        }
        return mayCount == true && situation.isHeard(node) && takesPart(view)
    }

    /// Whether the leader of the newest view reaches the member, and nothing speaks against the member.
    package func takesPart(_ view: MemberView) -> Bool {
        guard let observation, !isKnownToFail(view.member) else { return false }
        if observation.leader.node == view.member.node {
            return observation.view.confirmed || DeliberateBug.unconfirmedViewTrusted.isOn
        }
        return view.contactAge.map { $0 <= policy.lease } ?? false
    }

    /// Whether the member has what was committed at the leader's previous view; nil if that is unknown.
    package func keepsUp(_ view: MemberView) -> Bool? {
        if observation?.leader.node == view.member.node { return true }
        if let isCurrent = view.isCurrent {
            return observation?.commitBefore == nil ? nil : isCurrent
        }
        guard let match = view.match ?? reports.own(view.member.node)?.applied,
            let commit = observation?.commitBefore
        else { return nil }
        return match >= commit
    }

    /// Rule 4.4: the refusal unless the member had all committed entries in every view during the
    /// policy's `stabilization`.
    package func refusalIfNotCaughtUp(_ node: NodeID) -> Refusal? {
        let since = reports.member(node)?.caughtUpSince
        let stable = since.map { now - $0 } ?? .zero
        if let since, situation.hasCome(since + policy.stabilization) { return nil }
        let match: LogIndex? = view(of: node)?.match ?? reports.own(node)?.applied
        let commit: LogIndex? = observation?.commitBefore
        return .notCaughtUp(
            in: id, node, match ?? LogIndex(0), commit ?? LogIndex(0), stable, policy.stabilization)
    }

    /// Whether the member's own node shows that it does not work. A leader notices a failure only after
    /// a while, and some leaders never do.
    private func isKnownToFail(_ member: Member) -> Bool {
        let group = id
        let isBroken = nodes.look(member.node) { known in
            if !member.isOn(known.identity.store) { return true }
            if cluster.refusalIfIdentityIsInvalid(known) != nil { return true }
            if known.strays.contains(where: { $0.group == group }) { return true }
            return known.problems.contains { $0.code.isAgainstServer && $0.group ?? group == group }
        }
        guard let isBroken else { return false }
        return isBroken
            || isStoppedOrLeaderless(member.node) && !DeliberateBug.stoppedServerCounted.isOn
    }

    private func isStoppedOrLeaderless(_ node: NodeID) -> Bool {
        let state = ownState(node)
        return state == .stopped || state == .candidate
    }

    /// Whether the disk of a member was lost, or has lost acknowledged entries.
    ///
    /// - Parameter store: the disk that the group has for the member; nil if the view does not name it.
    func hasLostData(_ node: NodeID, on store: StoreID?) -> Bool {
        guard let known = nodes[node] else { return false }
        let isOnAnotherDisk = store != nil && store != known.identity.store
        return isOnAnotherDisk || known.regressed != nil
    }

    /// Whether a member has lost its data, or neither the manager nor the leader can reach it.
    package func isDead(_ node: NodeID) -> Bool {
        let view = view(of: node)
        if hasLostData(node, on: view?.member.store) { return true }
        guard nodes[node]?.liveness == .down else { return false }
        return view?.contactAge.map { $0 > policy.lease } ?? true
    }

    /// The voters whose servers run with the data of the present cluster, with or without a leader.
    package var runningVoters: [NodeID] {
        members.filter { view in
            let node = view.member.node
            guard view.member.role == .voter, let known = nodes[node], known.conflict == nil,
                view.member.isOn(known.identity.store), situation.isHeard(node), isRunning(node),
                let own = reports.own(node), now - own.heard.appended <= policy.lease
            else { return false }
            return cluster.refusalIfForeignData(known) == nil && !cluster.hasOnlyEarlierData(known)
        }.map(\.member.node)
    }

    // MARK: Changes in progress

    /// Rule 6.15: whether the seat has started a server that may make itself a voter at any moment.
    ///
    /// A seat whose next start is refused does not count, so that the changes which would allow that
    /// start can go first.
    package func isAddingItself(_ seat: Seat) -> Bool {
        seat.step.added && (seat.step.name == .start || seat.step.name == .learner)
            && !seat.step.hasFailed
            && !recorded.has(seat.node)
            && capabilities(for: seat.node).votesOnStart
            // A hold does not keep a server that runs from adding itself.
            && (seat.step.blocked == nil
                || seat.step.name == .learner && seat.step.blocked?.code == .held)
    }

    /// Rule 6.6: whether the seat is a successor that votes without having the data, while the voter that
    /// it was to replace is still a member.
    package func isUselessVoter(_ seat: Seat) -> Bool {
        guard seat.instead != seat.node, cluster.isVoter(seat.node, in: id),
            let old = seat.instead, cluster.isVoter(old, in: id)
        else { return false }
        return view(of: seat.node).flatMap(keepsUp) != true
    }

    /// The refusal if the seat of another node than the asker may change the members at any moment.
    package var refusalIfChangeIsInFlight: Refusal? {
        for seat in wantedSeats where seat.node != asker {
            if isAddingItself(seat) {
                return .changeInFlight(
                    in: id, seat.node, now - seat.step.since, "startMember \(seat.node)")
            }
            guard let outstanding = seat.step.outstanding, outstanding.command.require != nil else {
                continue
            }
            let age = now - outstanding.issued
            let what = "\(outstanding.command.action.name) \(seat.node)"
            if case .inDoubt = seat.step.phase {
                return .inDoubt(in: id, seat.node, age, "\(what) (\(outstanding.id))")
            }
            return .changeInFlight(in: id, seat.node, age, what)
        }
        return nil
    }

    // MARK: Whether anything can be proved

    /// Rules 2.2 to 2.4: why nothing can be proved for this group now; nil if the newest view is usable.
    package var refusalIfViewIsUnusable: Refusal? {
        guard let observation, observation.term >= term else {
            return refusalIfVoterHasForeignData ?? refusalForMissingLeader
        }
        let age = now - observation.heard.appended
        if age > policy.observationAgeMax {
            return refusalIfVoterHasForeignData ?? .stale(in: id, age, policy.observationAgeMax)
        }
        if !observation.view.confirmed && !DeliberateBug.unconfirmedViewTrusted.isOn {
            return .unconfirmed(in: id, observation.leader.node)
        }
        // The members are not asked about the first view of a term: they may not have reported since the
        // election, and that view proves nothing in any case.
        if observation.commitBefore != nil,
            MemberPoll(situation, id).leader(beside: observation.leader.node) != nil
        {
            return .unconfirmed(in: id, observation.leader.node)
        }
        if leader == nil {
            return nodes[observation.leader.node]?.conflict ?? refusalForMissingLeader
        }
        if let refusal = refusalIfChangeIsInFlight { return refusal }
        if let closed = recorded.closedAt, observation.view.version <= closed {
            return .closed(in: id, "\(closed)")
        }
        if let refusal = refusalIfViewDiffersFromJournal { return refusal }
        if observation.view.pending {
            return .changeInFlight(in: id, nil, nil, "a configuration not committed yet")
        }
        if !observation.view.changePermitted {
            return capabilities().reconciles
                ? .reconciled(in: id) : .changeNotPermitted(in: id, term)
        }
        return refusalIfTermIsTooNew
    }

    /// The refusal because there is no view of a current leader.
    package var refusalForMissingLeader: Refusal { .noLeader(in: id, term) }

    /// The refusal if the newest view is the first of its term. That view shows which voters the leader
    /// reaches, but not which of them keep up. Nil if the majority does not depend on that.
    var refusalIfTermIsTooNew: Refusal? {
        guard let observation, observation.commitBefore == nil else { return nil }
        let needed = Proof.quorum(of: voters.count)
        let reached = members.count { $0.member.role == .voter && isReliable($0) }
        guard healthyVoters.count < needed, reached >= needed else { return nil }
        return .newTerm(in: id, observation.leader.node, observation.term)
    }

    /// The refusal if so many voters have lost their data that the others are no majority. No change is
    /// safe then.
    package var refusalIfQuorumIsLost: Refusal? {
        let voters = self.voters
        let needed = Proof.quorum(of: voters.count)
        let rest = members.filter {
            $0.member.role == .voter && !hasLostData($0.member.node, on: $0.member.store)
        }
        if voters.isEmpty || rest.count >= needed { return nil }
        // After a restore, the group is still known with the disks from before.
        if cluster.isUnseenSinceAcceptance { return nil }
        return .quorumLost(in: id, rest.map(\.member.node), rest.count, voters.count, needed)
    }

    /// The refusal if the newest view has other members than the recorded configuration.
    package var refusalIfViewDiffersFromJournal: Refusal? {
        guard let view = observation?.view, let known = recorded.configuration else {
            return refusalForMissingLeader
        }
        if let disputed = recorded.disputed, view.version <= disputed {
            return .disputed(in: id, "\(disputed)")
        }
        if known.agrees(with: view.members.map(\.member)) { return nil }
        let why = view.version == known.version ? Refusal.disputed : Refusal.closed
        return why(in: id, "\(known.version)")
    }

    /// The refusal if a voter has the data of another cluster, for example after a restore, and no
    /// majority runs with the data of this cluster.
    private var refusalIfVoterHasForeignData: Refusal? {
        if runningVoters.count >= Proof.quorum(of: voters.count) { return nil }
        var found = voters.lazy.compactMap { [cluster] voter in
            cluster.nodes[voter].flatMap {
                $0.liveness == .up ? cluster.refusalIfForeignData($0) : nil
            }
        }.first
        found?.group = id
        return found
    }
}
