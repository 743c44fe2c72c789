internal import MusterModel

// Rule 4.1. A member *takes part* if its leader reaches it and nothing speaks against it. Proofs and
// views both begin with that. A proof asks for more: the member's agent must be heard, and held and
// damped members do not count.

extension GroupContext {
    /// How long a report shows what a group or a server does.
    var reportAgeMax: Duration { max(policy.observationAgeMax, policy.lease) }

    /// Whether a proof may count the member.
    func isHealthy(_ view: MemberView) -> Bool { isReliable(view) && keepsUp(view) == true }

    /// The same, without regard to its entries.
    func isReliable(_ view: MemberView) -> Bool {
        let node = view.member.node
        let mayCount = nodes.look(node) { known in
            // Its server may still run, but no change may count on that.
            if known.stopAnnounced && mover != nil { return false }
            if node == subject { return true }
            return !known.isHeld(at: now) && (reliesOnDamped || !known.flaps.isDamped(at: now))
        }
        return mayCount == true && isHeard(node) && takesPart(view)
    }

    /// Whether the leader of the newest view reaches the member, and nothing speaks against it.
    func takesPart(_ view: MemberView) -> Bool {
        guard let observation, !isRefuted(view.member) else { return false }
        if observation.leader.node == view.member.node {
            return observation.view.confirmed || DeliberateBug.unconfirmedViewTrusted.isOn
        }
        return view.contactAge.map { $0 <= policy.lease } ?? false
    }

    /// Whether the member has what was committed at the leader's previous view; nil if unknown.
    func keepsUp(_ view: MemberView) -> Bool? {
        if observation?.leader.node == view.member.node { return true }
        if let isCurrent = view.isCurrent {
            return observation?.commitBefore == nil ? nil : isCurrent
        }
        guard let match = view.match ?? seen.own(view.member.node)?.applied,
            let commit = observation?.commitBefore
        else { return nil }
        return match >= commit
    }

    /// Rule 6.6: whether a successor votes without the data, beside the voter that it was to replace.
    func isUselessVoter(_ seat: Seat) -> Bool {
        guard seat.instead != seat.node, cluster.isVoter(seat.node, in: group),
            let old = seat.instead, cluster.isVoter(old, in: group)
        else { return false }
        return view(of: seat.node).flatMap(keepsUp) != true
    }

    /// Whether anything current speaks against the member, whatever its leader says: a leader notices
    /// a failure only after a while, and some never.
    private func isRefuted(_ member: Member) -> Bool {
        let group = group
        let isBarred = nodes.look(member.node) { known in
            if !member.isOn(known.identity.store) || decider.identityBar(known) != nil {
                return true
            }
            if known.strays.contains(where: { $0.group == group }) { return true }
            return known.problems.contains { $0.code.isAgainstServer && $0.group ?? group == group }
        }
        guard let isBarred else { return false }
        return isBarred || isOut(member.node) && !DeliberateBug.stoppedServerCounted.isOn
    }

    /// Whether its agent says that its server has stopped, or has no leader.
    private func isOut(_ node: NodeID) -> Bool {
        let state = ownState(node)
        return state == .stopped || state == .candidate
    }

    /// What the node's agent has recently said of its server; nil if it is silent.
    func ownState(_ node: NodeID) -> ServerState? { recentOwnReport(of: node)?.state }

    /// The report in which it has said that.
    func recentOwnReport(of node: NodeID) -> MemberEvidence.OwnReport? {
        guard let own = seen.own(node), now - own.heard.appended <= reportAgeMax,
            nodes.look(node, { $0.identity.store }) == own.identity.store
        else { return nil }
        return own
    }
}
