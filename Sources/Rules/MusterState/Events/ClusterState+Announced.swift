package import MusterModel

extension ClusterState {
    /// The maximum number of nodes whose lists of groups wait for an announcement.
    static let announcedMax = 1024

    /// The groups that the node has stated for an announcement with that version.
    package func announced(by identity: NodeIdentity, version: UInt64) -> [NodeGroup] {
        guard let known = announced[identity.node], known.identity == identity,
            known.version == version
        else { return [] }
        return known.groups
    }

    /// Changes the list of the node, or remembers groups for the announcement that follows.
    mutating func note(_ added: ListedGroups, of identity: NodeIdentity, version: UInt64) {
        let node = identity.node
        if let known = nodes[node], known.identity == identity, known.groupsVersion == version {
            nodes.update(node) { $0.groups.apply(added) }
            return
        }
        let known = announced(by: identity, version: version)
        if announced[node] == nil, announced.count == Self.announcedMax {
            announced[announced.keys[0]] = nil
        }
        announced[node] = AnnouncedGroups(identity: identity, version: version, groups: known)
        announced.update(node) { $0.groups.apply(added) }
    }

    /// Completes the list of a node that has just announced itself.
    mutating func addAnnounced(to node: NodeID) {
        guard announced[node] != nil, let known = nodes[node] else { return }
        let more = announced(by: known.identity, version: known.groupsVersion)
        nodes.update(node) { $0.groups.merge(more) }
        announced[node] = nil
    }
}
