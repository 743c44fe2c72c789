package import MusterModel

extension ClusterState {
    /// A node with many groups sends their list in parts, ahead of its announcement. The state
    /// keeps such lists for at most this many nodes.
    static let earlyGroupListsMax = 1024

    /// The groups that the node has listed in advance of the announcement with this version.
    package func groupsSentAheadOfAnnouncement(of identity: NodeIdentity, version: UInt64)
        -> [NodeGroup]
    {
        guard let sentAhead = announced[identity.node], sentAhead.identity == identity,
            sentAhead.version == version
        else { return [] }
        return sentAhead.groups
    }

    /// Applies one part of a node's list of groups. If the part belongs to an announcement that has
    /// not arrived yet, the part is kept until then.
    mutating func applyListedGroups(
        _ added: ListedGroups, of identity: NodeIdentity, version: UInt64
    ) {
        let node = identity.node
        if let nodeState = nodes[node], nodeState.identity == identity,
            nodeState.groupsVersion == version
        {
            nodes.update(node) { $0.groups.apply(added) }
            return
        }
        let sentAhead = groupsSentAheadOfAnnouncement(of: identity, version: version)
        if announced[node] == nil, announced.count == Self.earlyGroupListsMax {
            announced[announced.keys[0]] = nil
        }
        announced[node] = AnnouncedGroups(identity: identity, version: version, groups: sentAhead)
        announced.update(node) { $0.groups.apply(added) }
    }

    /// Adds the groups that a node has listed in advance to its state, now that its announcement
    /// has arrived.
    mutating func mergeGroupsSentAheadOfAnnouncement(into node: NodeID) {
        guard announced[node] != nil, let nodeState = nodes[node] else { return }
        let sentAhead = groupsSentAheadOfAnnouncement(
            of: nodeState.identity, version: nodeState.groupsVersion)
        nodes.update(node) { $0.groups.merge(sentAhead) }
        announced[node] = nil
    }
}
