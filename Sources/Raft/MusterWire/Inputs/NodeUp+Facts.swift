package import MusterModel

// A node may have more groups than fit into one input.

extension NodeUp {
    /// The announcement as facts that fit into one input each. If the groups do not fit with the
    /// node, they come first.
    package var facts: [Fact] {
        if json().count <= Self.bytesMax { return [.nodeUp(self)] }
        var node = self
        node.groups = []
        return facts(adding: groups) + [.nodeUp(node)]
    }

    /// Facts that add groups to the list of this announcement.
    package func facts(adding added: [NodeGroup]) -> [Fact] {
        let byCapabilities = Dictionary(grouping: added, by: \.capabilities).values
        // The order does not depend on the hashes of this process.
        let lists = byCapabilities.map { $0.sorted { $0.group < $1.group } }
            .sorted { $0[0].group < $1[0].group }
        return lists.flatMap(ListedGroups.parts).map {
            .nodeGroups(identity, version: groupsVersion, $0)
        }
    }

    /// Facts that take groups out of the list of this announcement.
    package func facts(removing gone: [NodeGroup]) -> [Fact] {
        guard let capabilities = gone.first?.capabilities else { return [] }
        return ListedGroups.parts(of: gone).map { part in
            var list = ListedGroups(capabilities: capabilities, groups: [])
            list.gone = part.groups.map(\.group)
            return .nodeGroups(identity, version: groupsVersion, list)
        }
    }

    /// What an input has room for beside its attributes.
    fileprivate static let bytesMax = CloudEvent.inputBytesMax - 4096
}

extension ListedGroups {
    /// Splits groups with the same capabilities into parts that fit into one input each.
    fileprivate static func parts(of groups: [NodeGroup]) -> [ListedGroups] {
        var parts: [ListedGroups] = []
        var room = 0
        for group in groups {
            let entry = Entry(group: group.group, applied: group.applied, last: group.last)
            let size = entry.json(capacity: 128).count + 1
            if size > room {
                parts.append(ListedGroups(capabilities: group.capabilities, groups: []))
                room = NodeUp.bytesMax
            }
            parts[parts.count - 1].groups.append(entry)
            room -= size
        }
        return parts
    }
}
