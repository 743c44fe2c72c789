internal import MusterModel

/// A group at one moment, with everything that a proof needs. What several conditions need is
/// computed once.
final class GroupContext {
    let decider: Decider
    let group: GroupID
    let register: GroupState
    let seen: GroupEvidenceReader
    /// The node that asks. The command in progress for its seat does not block it.
    let mover: NodeID?
    /// The node that the proof is about. Held and damped nodes count only in proofs about
    /// themselves.
    let subject: NodeID?
    /// Whether damped nodes count in proofs about others as well.
    let reliesOnDamped: Bool

    init(
        _ decider: Decider, _ group: GroupID, mover: NodeID?, subject: NodeID? = nil,
        reliesOnDamped: Bool = false
    ) {
        self.decider = decider
        self.group = group
        self.mover = mover
        self.subject = subject
        self.reliesOnDamped = reliesOnDamped
        register = decider.groups[group] ?? GroupState()
        seen = decider.evidence.group(group)
    }

    var cluster: ClusterState { decider.cluster }
    var nodes: SortedMap<NodeID, NodeState> { decider.nodes }
    var evidence: EvidenceReader { decider.evidence }
    var policy: Policy { @inline(__always) _read { yield decider.limits } }
    var now: Timestamp { decider.now }
    /// The seats of the group.
    var seats: ArraySlice<Seat> { decider.seats.of(group) }

    /// The newest view of a leader; nil before the first.
    private(set) lazy var observation = seen.view
    /// The members of the newest view; before the first one, those of the stored configuration.
    private(set) lazy var members: [MemberView] =
        observation?.view.members
        ?? (register.configuration?.members ?? []).map {
            MemberView(member: $0, match: nil, contactAge: nil)
        }

    private(set) lazy var voters = nodes { $0.member.role == .voter }
    private(set) lazy var learners = nodes { $0.member.role == .learner }
    private(set) lazy var healthyVoters = nodes { $0.member.role == .voter && isHealthy($0) }

    private func nodes(where isWanted: (MemberView) -> Bool) -> [NodeID] {
        var found: [NodeID] = []
        found.reserveCapacity(members.count)
        for view in members where isWanted(view) { found.append(view.member.node) }
        return found
    }

    func view(of node: NodeID) -> MemberView? { members.first { $0.member.node == node } }

    /// The leader of the newest view, if its node has not restarted since. A learner never leads: its
    /// agent asks the server of another node.
    private(set) lazy var leader: NodeIdentity? = {
        guard let leader = observation?.leader else { return nil }
        let isCurrent = nodes.look(leader.node) {
            $0.identity.store == leader.store && $0.identity.start <= leader.start
                && $0.conflict == nil
        }
        return isCurrent == true && view(of: leader.node)?.member.role != .learner ? leader : nil
    }()

    /// Whether the current start of the node was heard within the lease.
    func isHeard(_ node: NodeID) -> Bool {
        guard let known = nodes.look(node, { $0.identity }) else { return false }
        return evidence.look(node) {
            $0.identity.store == known.store && $0.identity.start >= known.start
                && now - $0.heard.appended <= policy.lease
        } ?? false
    }

    /// Whether the node's agent reports that the group's server runs.
    func isRunning(_ node: NodeID) -> Bool {
        guard let own = seen.own(node) else { return false }
        return own.state != .stopped && nodes.isCurrent(own.identity)
    }

    /// The refusal for the first view of a term: it shows which voters the leader reaches, but not
    /// which of them keep up. Nil if the result does not depend on that.
    var tooEarly: Refusal? {
        guard let observation, observation.commitBefore == nil else { return nil }
        let needed = Proof.quorum(of: voters.count)
        let reached = members.count { $0.member.role == .voter && isReliable($0) }
        guard healthyVoters.count < needed, reached >= needed else { return nil }
        return .newTerm(in: group, observation.leader.node, observation.term)
    }

    /// The highest known term.
    var term: Term { max(register.term, seen.termMax) }

    /// The refusal because there is no view of a current leader.
    var noLeader: Refusal { Refusal.noLeader(in: group, term) }

    /// Rules 2.2 to 2.4: why nothing can be proved for this group now; nil if the newest view is
    /// usable.
    var unusable: Refusal? {
        guard let observation, observation.term >= term else {
            return foreignMember ?? noLeader
        }
        let age = now - observation.heard.appended
        if age > policy.observationAgeMax {
            return foreignMember ?? Refusal.stale(in: group, age, policy.observationAgeMax)
        }
        if !observation.view.confirmed && !DeliberateBug.unconfirmedViewTrusted.isOn {
            return .unconfirmed(in: group, observation.leader.node)
        }
        // The first view of a term proves nothing yet, and the members may not have reported since the election.
        if observation.commitBefore != nil,
            MemberPoll(decider, group).leader(beside: observation.leader.node) != nil
        {
            return .unconfirmed(in: group, observation.leader.node)
        }
        if leader == nil {
            return nodes[observation.leader.node]?.conflict ?? noLeader
        }
        if let busy { return busy }
        if let closed = register.closedAt, observation.view.version <= closed {
            return .closed(in: group, "\(closed)")
        }
        if let disagreement { return disagreement }
        if observation.view.pending {
            return .changeInFlight(in: group, nil, nil, "a configuration not committed yet")
        }
        if !observation.view.changePermitted {
            return decider.capabilities(of: group).reconciles
                ? .reconciled(in: group) : .changeNotPermitted(in: group, term)
        }
        return tooEarly
    }

    /// Rule 6.15: whether a server was started that may become a voter at any moment. If
    /// another start is refused, the changes that would allow it go first.
    func isAddingItself(_ seat: Seat) -> Bool {
        seat.step.added && (seat.step.name == .start || seat.step.name == .learner)
            && !seat.step.hasFailed
            && !register.has(seat.node)
            && decider.capabilities(of: group, for: seat.node).votesOnStart
            // A hold does not keep a server that runs from adding itself.
            && (seat.step.blocked == nil
                || seat.step.name == .learner && seat.step.blocked?.code == .held)
    }

    /// What the engine cannot tell.
    var missing: MissingEvidence { observation?.view.missing ?? MissingEvidence() }

    /// The refusal if the command for another seat has no outcome yet.
    var busy: Refusal? {
        for seat in seats where seat.node != mover {
            if isAddingItself(seat) {
                return .changeInFlight(
                    in: group, seat.node, now - seat.step.since, "startMember \(seat.node)")
            }
            guard let outstanding = seat.step.outstanding, outstanding.command.require != nil else {
                continue
            }
            let age = now - outstanding.issued
            let what = "\(outstanding.command.action.name) \(seat.node)"
            if case .inDoubt = seat.step.phase {
                return .inDoubt(in: group, seat.node, age, "\(what) (\(outstanding.id))")
            }
            return .changeInFlight(in: group, seat.node, age, what)
        }
        return nil
    }
}
