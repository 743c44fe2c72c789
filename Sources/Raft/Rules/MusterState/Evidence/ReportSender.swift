package import MusterModel

/// Rule 2.10: what the state says about the node from which a report comes.
package struct ReportSender {
    let identity: NodeIdentity
    /// Whether the sender is a member, is being added, or is named by a member as part of the
    /// engine's cluster.
    package let belongsToCluster: Bool
    /// Whether Muster believes the sender when it reports a group that is not known yet.
    let mayIntroduceGroups: Bool
    /// The groups in which a majority has contradicted the sender's claim about the leader.
    let overruledIn: [GroupID]
    /// When the sender's last overruling ended; nil if none has ended.
    let overruledUntil: Timestamp?

    /// Whether the sender's claim about the group's leader is ignored, because a majority has
    /// contradicted the sender. Claims from before `overruledUntil` stay ignored when the log is
    /// read again.
    package func isOverruled(in group: GroupID, at appendedAt: Timestamp) -> Bool {
        overruledIn.contains(group) || overruledUntil.map { appendedAt < $0 } == true
    }
}

extension ClusterState {
    /// What the state says about the node from which a report comes.
    package func reportSender(_ identity: NodeIdentity) -> ReportSender {
        let node = identity.node
        let belongs = belongsToCluster(node)
        return ReportSender(
            identity: identity, belongsToCluster: belongs,
            mayIntroduceGroups: belongs || isAdmittedByPolicy(identity),
            overruledIn: nodes.look(node) { $0.overruledIn } ?? [],
            overruledUntil: nodes.look(node) { $0.overruledUntil } ?? nil)
    }

    /// Whether the node is known to belong to the cluster from a source other than its own reports.
    /// In a cluster without members, this is true for every node.
    package func belongsToCluster(_ node: NodeID) -> Bool {
        isMember(node) || nodeWithChange(involving: node) != nil
            || nodes.look(node) { $0.wasInDeletedGroup } == true
            || !hasMembers || isReportedByMember(node)
    }

    /// Whether the cluster has members. Members of a deleted group still count, so that an outsider
    /// cannot take over the cluster after its last group is deleted.
    private var hasMembers: Bool {
        groups.hasValue { $0.configuration != nil }
            || nodes.hasValue { $0.isAdmitted || $0.wasInDeletedGroup && $0.liveness != .down }
    }

    /// Whether a member reports the node in a protected group, such as the metadata store of its
    /// engine.
    private func isReportedByMember(_ node: NodeID) -> Bool {
        nodes.hasValue { other in
            other.inventory?.protected.contains { $0.isOn(node) } == true
                && isMember(other.identity.node)
        }
    }

    private func isAdmittedByPolicy(_ identity: NodeIdentity) -> Bool {
        guard let policy, tombstones[identity.store] == nil else { return false }
        return policy.joinPolicy == .open || policy.listed.contains(identity.node)
    }

    /// Whether the node is an outsider to the group: its disk is not in the configuration, no
    /// change is adding it, and it is not the recorded leader.
    package func isOutsider(_ node: NodeID, to group: GroupID) -> Bool {
        guard let identity = nodes.look(node, { $0.identity }) else { return false }
        return groups.look(group) { isOutsider(identity, to: group, $0) } ?? false
    }

    func isOutsider(_ who: NodeIdentity, to group: GroupID, _ groupState: borrowing GroupState)
        -> Bool
    {
        if groupState.configuration == nil || groupState.has(who.node, on: who.store) {
            return false
        }
        // The group has no recorded leader after an operator has adopted other data. Until it has
        // one, neither a cluster member nor a node with the adopted data is an outsider.
        guard let leader = groupState.leader else {
            return nodes.look(who.node) { $0.engine == engine || isMember(who.node) } != true
        }
        return leader != who.node && step(who.node, group)?.added != true
    }

    /// Whether a majority of the group has contradicted the reports of the node.
    package func isOverruled(_ node: NodeID, in group: GroupID) -> Bool {
        nodes.look(node) { $0.overruledIn.contains(group) } ?? false
    }
}
