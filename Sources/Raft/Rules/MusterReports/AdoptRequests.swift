package import MusterModel
internal import MusterSafety
internal import MusterState
package import MusterVerdicts

/// Rules 1.5, 1.10 and 2.8: what does `muster adopt` accept as the wanted state?
///
/// If the request names no node, each group's present number of voters becomes its target size. If
/// it names a node, Muster accepts the first thing in this table that the node has:
///
/// | the node has | accepted unless |
/// |---|---|
/// | the data of another cluster, such as a restored backup | a majority still runs with the present data |
/// | a leader's view that diverges from the recorded members | the known group has a confirmed leader |
/// | a disk that had lost entries | it has not caught up, or it can be replaced instead |
package struct AdoptRequests: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The events that carry out `muster adopt`, with or without a node.
    package func events(adopting node: NodeID?) throws(RefusalError) -> [Event] {
        var events: [Event] = []
        if let node, let dataIdentity = try differingDataIdentity(of: node) {
            events.append(.cluster(.identified(dataIdentity)))
        } else if let node, nodes[node]?.strays.isEmpty == false {
            return try StrayViews(situation).eventsAcceptingAllViews(of: node)
        } else if let node, mayAcceptShorterLog(of: node) {
            return [.node(.logAccepted(node))]
        }
        for (group, state) in groups
        where state.configuration != nil && !cluster.isPlaced {
            let voters = UInt32(clamping: state.voters.count)
            if voters != state.desired { events.append(.group(.desiredChanged(group, voters))) }
        }
        return events
    }

    /// Whether an operator may accept a node that had lost log entries, instead of replacing it.
    /// The node must have caught up in all groups in which it votes. In addition, either only a
    /// leader has reported the loss, or a group has too few other voters for a replacement.
    package func mayAcceptShorterLog(of node: NodeID) -> Bool {
        guard let nodeState = nodes[node], case .lostEntries = cluster.disk(of: nodeState) else {
            return false
        }
        let groupsOfNode = cluster.groups(of: node).filter { cluster.isVoter(node, in: $0) }
            .map { ObservedGroup(situation, $0) }
        let cannotBeReplacedAutomatically =
            cluster.refusalIfOnlyLeaderReportsLoss(nodeState) != nil
            || groupsOfNode.contains { $0.refusalIfQuorumIsLost != nil }
        return cannotBeReplacedAutomatically
            && groupsOfNode.allSatisfy { GroupAvailability($0).hasRegainedEntries(nodeState) }
    }

    /// The identity of the node's data, if it differs from that of the cluster; nil otherwise.
    /// Throws if the data may not be adopted.
    private func differingDataIdentity(of node: NodeID) throws(RefusalError) -> EngineIdentity? {
        guard let nodeState = nodes[node],
            cluster.isMember(node) || DataAdoption(cluster).wasExcludedByAdoption(nodeState)
                || !nodeState.strays.isEmpty
                || DataAdoption(cluster).hasNoGroupsAndNoLiveData
                    && cluster.refusalIfForeignData(nodeState) != nil
        else { throw RefusalError(.notMember(node)) }
        guard let dataIdentity = nodeState.engine else {
            if cluster.isMember(node) || !nodeState.strays.isEmpty { return nil }
            let reason = "its agent has not reported the identity of its data; restart the agent"
            throw RefusalError(.unsupported(node, reason))
        }
        if dataIdentity == cluster.engine { return nil }
        let proofs = groups.keys.compactMap {
            proofOfRunningMajority(in: $0, against: node, dataIdentity)
        }
        // Refuse if a majority still runs with the present data, unless this request undoes an
        // earlier adoption and brings back enough nodes. The running nodes that would return must
        // be at least as many as the running voters of the first group with such a majority.
        let returning = nodes.values.count {
            $0.engine == dataIdentity && DataAdoption(cluster).wasExcludedByAdoption($0)
                && isUpWithRecentHeartbeat($0)
        }
        if let first = proofs.first, let refusal = first.refusal, returning < first.healthy.count {
            throw RefusalError(refusal, proofs)
        }
        return dataIdentity
    }

    /// A proof that refuses the adoption, because a majority of the group still runs with the
    /// present data. Nil if no such majority runs.
    private func proofOfRunningMajority(
        in id: GroupID, against node: NodeID, _ dataIdentity: EngineIdentity
    ) -> Proof? {
        let group = ObservedGroup(situation, id)
        let running = group.runningVoters
        var proof = ChangeConditions(group).proofWithCountsOnly(for: .start, of: node)
        if running.isEmpty || running.count < Int(proof.needed) { return nil }
        proof.healthy = running
        proof.healthyAfter = UInt32(running.count)
        proof.refusal = Refusal.foreignToMajority(
            in: id, node, running, dataIdentity.recoveryEpoch, proof.voters.count,
            dataIdentity.cluster)
        return proof
    }

    private func isUpWithRecentHeartbeat(_ nodeState: NodeState) -> Bool {
        nodeState.agent.isHeard && now - nodeState.lastHeard(evidence) <= policy.lease
    }
}
