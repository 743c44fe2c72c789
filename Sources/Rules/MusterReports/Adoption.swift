package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rules 1.5, 1.10 and 2.8: what does `muster adopt` accept as the wanted state?
///
/// Without a node, it accepts the present number of voters of each group. With a node, it first accepts
/// one thing that Muster has refused to believe about that node:
///
/// | the node has | accepted unless |
/// |---|---|
/// | the data of another cluster, such as a restored backup | a majority still runs with the present data |
/// | a stray view | the known group has a confirmed leader |
/// | a disk that had lost entries | it has not caught up, or it can be replaced instead |
package struct Adoption: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events of the request.
    package func events(adopting node: NodeID?) throws(Obstacle) -> [Event] {
        var events: [Event] = []
        if let node, let own = try otherIdentity(of: node) {
            events.append(.cluster(.identified(own)))
        } else if let node, nodes[node]?.strays.isEmpty == false {
            return try StrayViews(situation).acceptAll(of: node)
        } else if let node, mayAcceptShorterLog(of: node) {
            return [.node(.logAccepted(node))]
        }
        for (group, state) in groups where state.configuration != nil && cluster.learnsGroupSizes {
            let voters = UInt32(clamping: state.voters.count)
            if voters != state.desired { events.append(.group(.desiredChanged(group, voters))) }
        }
        return events
    }

    /// Whether a request may let a disk count again that had lost entries. That is so if only a leader
    /// has reported the loss, or if a group has too few other voters to replace the disk. The node must
    /// have caught up with a confirmed leader wherever it votes.
    package func mayAcceptShorterLog(of node: NodeID) -> Bool {
        guard let known = nodes[node], cluster.hasLostEntries(known) else { return false }
        let own = cluster.groups(of: node).filter { cluster.isVoter(node, in: $0) }
            .map { ObservedGroup(situation, $0) }
        let isNoReplacementDue =
            cluster.refusalIfOnlyLeaderReportsLoss(known) != nil
            || own.contains { $0.refusalIfQuorumIsLost != nil }
        return isNoReplacementDue && own.allSatisfy { GroupOperation($0).hasRegainedEntries(known) }
    }

    /// The identity of the node's data; nil if the cluster has that identity already.
    private func otherIdentity(of node: NodeID) throws(Obstacle) -> EngineIdentity? {
        guard let known = nodes[node],
            cluster.isMember(node) || cluster.isLeftBehind(known) || !known.strays.isEmpty
                || cluster.hasNoGroupsAndNoLiveData && cluster.refusalIfForeignData(known) != nil
        else {
            throw Obstacle(.notMember(node))
        }
        guard let own = known.engine else {
            if cluster.isMember(node) || !known.strays.isEmpty { return nil }
            let reason = "its agent has not reported the identity of its data; restart the agent"
            throw Obstacle(.unsupported(node, reason))
        }
        if own == cluster.engine { return nil }
        let proofs = groups.keys.compactMap { proofOfRunningMajority(in: $0, against: node, own) }
        // The nodes that the last such request has left behind can take the cluster back.
        let returning = nodes.values.count {
            $0.engine == own && cluster.isLeftBehind($0) && isUpAndHeard($0)
        }
        if let first = proofs.first, let refusal = first.refusal, returning < first.healthy.count {
            throw Obstacle(refusal, proofs)
        }
        return own
    }

    /// The proof that the group works with the data of the present cluster; nil if it does not.
    private func proofOfRunningMajority(
        in id: GroupID, against node: NodeID, _ own: EngineIdentity
    ) -> Proof? {
        let group = ObservedGroup(situation, id)
        let running = group.runningVoters
        var proof = ChangeConditions(group).numbers(for: .start, of: node)
        if running.isEmpty || running.count < Int(proof.needed) { return nil }
        proof.healthy = running
        proof.healthyAfter = UInt32(running.count)
        proof.refusal = Refusal.foreignToMajority(
            in: id, node, running, own.recoveryEpoch, proof.voters.count, own.cluster)
        return proof
    }

    private func isUpAndHeard(_ known: NodeState) -> Bool {
        known.liveness == .up && now - known.lastHeard(evidence) <= policy.lease
    }
}
