package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 6.12: which node may take the place of a member?
///
/// The successor is another node, or the member's own node with a new or cleared disk. The second is a
/// replacement *in place*.
package struct SuccessorAdmission: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The best other node to replace a member; nil if there is none. In this order, it prefers a node that
    /// can start its server, one whose zone gets no majority of the voters, a replica that is a learner of
    /// the member's groups already, and the lowest name.
    ///
    /// - Parameter byRequest: whether nodes count that join only by request.
    package func best(for node: NodeID, byRequest: Bool = false) -> NodeID? {
        let fit = candidates(for: node, byRequest: byRequest).filter { name in
            guard let known = nodes[name] else { return false }
            return refusalIfUnreliable(name, for: node) == nil
                && refusalIfUnfit(known, for: node) == nil
        }
        let starting = fit.filter { nodes.problemAtStart(of: $0, insteadOf: node) == nil }
        let able = starting.isEmpty ? fit : starting
        let spread = able.filter { !wouldMakeZoneIndispensable($0, insteadOf: node) }
        let best = spread.isEmpty ? able : spread
        return best.first { nodes[$0]?.role == .replica } ?? best.first
    }

    /// The other nodes that are up and have a suitable role, without regard to the evidence.
    package func candidates(for node: NodeID, byRequest: Bool = false) -> [NodeID] {
        guard situation.isManaged else { return [] }
        let wanted = groupsToFill(for: node)
        return nodes.filter { name, known in
            if name == node || known.liveness != .up { return false }
            switch known.role {
            case .readonly: return false
            case .replica: return wanted.allSatisfy { groups[$0]?.member(name)?.role == .learner }
            case .voter:
                let mayJoin =
                    byRequest || changes[name]?.kind == .join
                    || JoinAdmission(situation).isInvited(name)
                return mayJoin && !wanted.contains { cluster.isVoter(name, in: $0) }
            }
        }.map(\.key)
    }

    /// The refusal if another node is held or damped. A request can override it.
    package func refusalIfUnreliable(_ successor: NodeID, for node: NodeID) -> Refusal? {
        if successor == node { return nil }
        return automation.refusalIfHeld(successor) ?? automation.refusalIfDamped(successor)
    }

    /// Why the successor cannot replace the node, even by request; nil if it can.
    package func refusalIfUnfit(_ successor: NodeState, for node: NodeID) -> Refusal? {
        let name = successor.identity.node
        let isInPlace = name == node
        if successor.liveness != .up || !situation.isHeard(name) || successor.stopAnnounced {
            return .nodeDown(name)
        }
        if successor.role == .readonly && !isInPlace { return .readonly(name) }
        if successor.leaving { return .busy([name], nil, nil, Change.Kind.leave.rawValue) }
        if let tombstone = tombstones[successor.identity.store], !isInPlace {
            return .tombstoned(name, tombstone.reason.rawValue)
        }
        if let conflict = successor.conflict { return conflict }
        if isInPlace { return cluster.isStillBlank(successor) ? nil : refusalToClear(successor) }
        if let refusal = JoinAdmission(situation).refusalIfNodeIsUnfit(successor) { return refusal }
        let wanted = cluster.groups(of: node)
        if let group = wanted.first(where: { cluster.isVoter(name, in: $0) }) {
            return .alreadyMember(in: group, name)
        }
        guard let owner = cluster.changeOwner(involving: name), owner != node,
            let change = changes[owner]
        else { return nil }
        // The replacement takes over a join that only wants the successor in the same groups.
        let canTakeOver =
            change.kind == .join && change.store == successor.identity.store
            && seats.of(.change(owner)).allSatisfy { seat in
                seat.group.map { wanted.contains($0) && seat.want != .givenUp } ?? seat.isDone
            }
        return canTakeOver ? nil : .busy(name, with: change, at: now)
    }

    /// Why a replacement in place may not clear the node's disk; nil if it may. The proofs of its groups
    /// show that the others have the same data, but not for a group that nobody else knows.
    private func refusalToClear(_ known: NodeState) -> Refusal? {
        let node = known.identity.node
        if cluster.hasLostEntries(known) { return nil }
        if !cluster.hasUselessData(known) { return .alreadyMember(node) }
        if let foreign = cluster.refusalIfForeignData(known) ?? cluster.refusalIfEarlierData(known)
        {
            return foreign
        }
        if !known.strays.isEmpty { return .storeWithData(node) }
        return cluster.unconfirmedGroups(of: node).first.map { .maybeMember(in: $0, node) }
    }

    /// Whether a group would lose its majority with the successor's zone, if the successor voted instead
    /// of the node.
    private func wouldMakeZoneIndispensable(_ successor: NodeID, insteadOf node: NodeID) -> Bool {
        guard let zone = nodes[successor]?.zone else { return false }
        return groupsToFill(for: node).contains { group in
            let others = (groups[group]?.voters ?? []).filter { $0 != node }
            return cluster.indispensableZone(of: others + [successor]) == zone
        }
    }

    /// The groups in which the node votes, or voted until its replacement removed it.
    private func groupsToFill(for node: NodeID) -> [GroupID] {
        groups.compactMap { group, state in
            if cluster.isVoter(node, in: group) { return group }
            let hasLeft =
                changes[node]?.kind == .replace && seats[node, group]?.step.removed == true
            return hasLeft && state.voters.count < Int(state.desired) ? group : nil
        }
    }
}

extension Refusal {
    /// The refusal because a readonly node is to vote.
    package static func readonly(_ node: NodeID) -> Refusal {
        Refusal.unsupported(node, "a readonly node never votes")
    }
}
