package import MusterModel

/// Rule 2.10: what the state says about the node from which a report comes.
package struct Speaker {
    let identity: NodeIdentity
    /// Whether it is a member, is being added, or members report it as a part of their engine.
    package let belongsToCluster: Bool
    /// Whether its report may make an unknown group known.
    let mayBringGroups: Bool
    /// The groups in which a majority has contradicted it.
    let overruledIn: [GroupID]
    /// The end of its last overruling; nil if there was none.
    let overruledUntil: Timestamp?

    /// Whether Muster ignores the node's claim about the leader of a group. It does so while the node is overruled
    /// there, and for claims from before the end of the last overruling, which a new reader of the log hears again.
    package func isOverruled(in group: GroupID, at said: Timestamp) -> Bool {
        overruledIn.contains(group) || overruledUntil.map { said < $0 } == true
    }
}

extension ClusterState {
    /// What the state says about the node from which a report comes.
    package func speaker(_ identity: NodeIdentity) -> Speaker {
        let node = identity.node
        let belongs = belongsToCluster(node)
        return Speaker(
            identity: identity, belongsToCluster: belongs,
            mayBringGroups: belongs || isAdmittedByPolicy(identity),
            overruledIn: nodes.look(node) { $0.overruledIn } ?? [],
            overruledUntil: nodes.look(node) { $0.overruledUntil } ?? nil)
    }

    /// Whether anything but its own word connects the node with the cluster. While a cluster has no
    /// members, nothing else can.
    package func belongsToCluster(_ node: NodeID) -> Bool {
        isMember(node) || changeOwner(involving: node) != nil
            || nodes.look(node) { $0.wasInDeletedGroup } == true
            || !hasMembers || isReportedByMember(node)
    }

    /// The deletion of its last group does not hand a cluster to whoever reports next.
    private var hasMembers: Bool {
        groups.hasValue { $0.configuration != nil }
            || nodes.hasValue { $0.isAdmitted || $0.wasInDeletedGroup && $0.liveness != .down }
    }

    /// Whether a member reports the node in a protected group, such as the metadata store of its engine.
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

    /// Whether only the node's own word could connect it with the group: the configuration lacks its
    /// disk, nobody adds it, and no member has named it as the leader.
    package func isStranger(_ node: NodeID, to group: GroupID) -> Bool {
        guard let identity = nodes.look(node, { $0.identity }) else { return false }
        return groups.look(group) { isStranger(identity, to: group, $0) } ?? false
    }

    func isStranger(_ who: NodeIdentity, to group: GroupID, _ known: borrowing GroupState) -> Bool {
        if known.configuration == nil || known.has(who.node, on: who.store) { return false }
        // After a person has accepted other data, the group has no leader until one of that data reports.
        guard let leader = known.leader else {
            return nodes.look(who.node) { $0.engine == engine || isMember(who.node) } != true
        }
        return leader != who.node && step(who.node, group)?.added != true
    }

    /// Whether a majority of the group has contradicted the reports of the node.
    package func isOverruled(_ node: NodeID, in group: GroupID) -> Bool {
        nodes.look(node) { $0.overruledIn.contains(group) } ?? false
    }
}
