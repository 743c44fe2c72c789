package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rule 6.12: which node may take the place of a member?
///
/// The successor is usually another node. In a replacement *in place*, the successor is the same
/// node with a new or cleared disk.
///
/// For example, n3 is dead, and the spare nodes n4 and n5 are up. n4 is held for maintenance, so n5
/// becomes the successor.
package struct SuccessorAdmission: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The best other node to replace a member; nil if there is none. The preferences are, in this
    /// order:
    ///
    /// 1. The node can start its server, and its settings fit.
    /// 2. No group's majority would depend on the node's zone.
    /// 3. The node is already a learner of the member's groups.
    /// 4. The node has the lowest name.
    ///
    /// - Parameter byRequest: whether to include nodes that the policy does not let join
    ///   automatically.
    package func bestSuccessor(for node: NodeID, byRequest: Bool = false) -> NodeID? {
        let fit = candidates(for: node, byRequest: byRequest).filter { name in
            guard let nodeState = nodes[name] else { return false }
            return refusalIfHeldOrFlapping(name, for: node) == nil
                && refusalIfUnfit(nodeState, for: node) == nil
        }
        let ableToStart = fit.filter {
            nodes.problemPreventingStart(of: $0, insteadOf: node) == nil
                && nodes[$0].flatMap { NewcomerFitness(situation).refusal(of: $0) } == nil
        }
        let eligible = ableToStart.isEmpty ? fit : ableToStart
        let zoneSafe = eligible.filter { !wouldMakeQuorumDependOnZone($0, insteadOf: node) }
        let best = zoneSafe.isEmpty ? eligible : zoneSafe
        return best.first { nodes[$0]?.role == .replica } ?? best.first
    }

    /// The nodes that are recorded as up, and whose role allows them to replace `node`. Heartbeats
    /// are not checked.
    package func candidates(for node: NodeID, byRequest: Bool = false) -> [NodeID] {
        guard situation.hasPolicy else { return [] }
        let wanted = groupsNeedingSuccessor(for: node)
        return nodes.filter { name, nodeState in
            if name == node || !nodeState.agent.isHeard { return false }
            switch nodeState.role {
            case .readonly: return false
            case .replica: return wanted.allSatisfy { groups[$0]?.member(name)?.role == .learner }
            case .voter:
                let mayJoin =
                    byRequest || changes[name]?.kind == .join
                    || JoinAdmission(situation).mayJoinAutomatically(name)
                return mayJoin && !wanted.contains { cluster.isVoter(name, in: $0) }
            }
        }.map(\.key)
    }

    /// The refusal if the successor is held for maintenance or is flapping. A request can override
    /// this refusal.
    package func refusalIfHeldOrFlapping(_ successor: NodeID, for node: NodeID) -> Refusal? {
        if successor == node { return nil }
        return automation.refusalIfHeld(successor) ?? automation.refusalIfFlapping(successor)
    }

    /// Why the successor cannot replace the node, even by request; nil if it can.
    package func refusalIfUnfit(_ successor: NodeState, for node: NodeID) -> Refusal? {
        let name = successor.identity.node
        let isInPlace = name == node
        if !successor.agent.isHeard || !situation.hasRecentHeartbeat(name)
            || successor.stopAnnounced
        {
            return .nodeDown(name)
        }
        if successor.role == .readonly && !isInPlace { return .readonlyNodeCannotVote(name) }
        if successor.leaving { return .busy([name], nil, nil, Change.Kind.leave.rawValue) }
        if let tombstone = tombstones[successor.identity.store], !isInPlace {
            return .tombstoned(name, tombstone.reason.rawValue)
        }
        if let conflict = successor.conflict { return conflict }
        if isInPlace {
            return cluster.disk(of: successor).isEmpty ? nil : refusalToClearDisk(successor)
        }
        if let refusal = JoinAdmission(situation).refusalIfNodeIsUnfit(successor) { return refusal }
        let wanted = cluster.groups(of: node)
        if let group = wanted.first(where: { cluster.isVoter(name, in: $0) }) {
            return .alreadyMember(in: group, name)
        }
        guard let owner = cluster.nodeWithChange(involving: name), owner != node,
            let change = changes[owner]
        else { return nil }
        // If the successor is already joining, the replacement can take that join over, provided
        // that the join covers only groups of the old member.
        let canTakeOver =
            change.kind == .join && change.store == successor.identity.store
            && seats.of(.change(owner)).allSatisfy { seat in
                seat.group.map { wanted.contains($0) && seat.want != .givenUp } ?? seat.isDone
            }
        return canTakeOver ? nil : .busy(name, with: change, at: now)
    }

    /// Why the node's disk may not be cleared so that the node can rejoin; nil if it may. This
    /// protects data that the quorum proofs do not cover, such as that of unreported groups.
    private func refusalToClearDisk(_ nodeState: NodeState) -> Refusal? {
        let node = nodeState.identity.node
        switch cluster.disk(of: nodeState) {
        case .lostEntries: return nil
        case .lost, .shortLog, .other, .removed: break
        case .foreign, .empty, .works:
            let isRemoved = tombstones[nodeState.identity.store] != nil
            if nodeState.serverFailure == nil && !isRemoved { return .alreadyMember(node) }
        }
        if let foreign = cluster.refusalIfForeignData(nodeState)
            ?? DataAdoption(cluster).refusalIfExcludedByAdoption(nodeState)
        {
            return foreign
        }
        if !nodeState.strays.isEmpty { return .storeWithData(node) }
        return DiskDependents(cluster).unconfirmedGroups(of: node).first.map {
            .maybeMember(in: $0, node)
        }
    }

    /// Whether, after the replacement, a failure of the successor's zone would cost some group its
    /// majority.
    private func wouldMakeQuorumDependOnZone(_ successor: NodeID, insteadOf node: NodeID) -> Bool {
        guard let zone = nodes[successor]?.zone else { return false }
        return groupsNeedingSuccessor(for: node).contains { group in
            let others = (groups[group]?.voters ?? []).filter { $0 != node }
            return cluster.zoneCriticalForQuorum(of: others + [successor]) == zone
        }
    }

    /// The groups in which the node votes, or voted until its replacement removed it.
    private func groupsNeedingSuccessor(for node: NodeID) -> [GroupID] {
        groups.compactMap { group, state in
            if cluster.isVoter(node, in: group) { return group }
            let hasLeft =
                changes[node]?.kind == .replace && seats[node, group]?.step.removed == true
            return hasLeft && state.voters.count < Int(state.desired) ? group : nil
        }
    }
}

extension Refusal {
    /// The refusal to make a readonly node a voter.
    package static func readonlyNodeCannotVote(_ node: NodeID) -> Refusal {
        Refusal.unsupported(node, "a readonly node never votes")
    }
}
