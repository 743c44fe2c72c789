/// What a service has read about one cluster from the topics `commands` and `members`.
package struct PublishedList: Sendable {
    /// In the order of the log, with repetitions.
    package var commands: [PublishedCommand] = []
    /// In the order of the log, with outdated records.
    package var nodeRecords: [PublishedNode] = []
    /// The nodes whose last record is a tombstone.
    package var forgotten: Set<String> = []

    package init() {}

    /// The first record of each command.
    package var distinctCommands: [PublishedCommand] {
        var seen: Set<String> = []
        return commands.filter { seen.insert($0.id).inserted }
    }

    /// The first record of each version, in the order of the versions.
    package var announcements: [PublishedCommand] {
        var seen: Set<UInt64?> = [nil]
        return commands.filter { seen.insert($0.version).inserted }
            .sorted { $0.version ?? 0 < $1.version ?? 0 }
    }

    /// The record with the highest `seq` of each node.
    package var nodes: [String: PublishedNode] {
        Dictionary(nodeRecords.map { ($0.node, $0) }) { $1.seq >= $0.seq ? $1 : $0 }
    }

    /// The members according to the topic `members`, in their order.
    package var members: [PublishedNode] {
        nodes.values.filter { $0.memberSince != nil }
            .sorted { ($0.memberSince ?? 0, $0.node) < ($1.memberSince ?? 0, $1.node) }
    }

    /// The version according to the topic `members`.
    package var version: UInt64 { nodeRecords.map(\.version).max() ?? 0 }

    /// The members at a version according to the topic `commands`, each with the version of its addition.
    func announcedMembers(at version: UInt64) -> [String: UInt64] {
        var members: [String: UInt64] = [:]
        for change in announcements where change.version ?? 0 <= version {
            members[change.node] = change.action == "addMember" ? change.version : nil
        }
        return members
    }
}
