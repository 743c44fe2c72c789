internal import MusterModel

/// Is what services read whole, and in order? It applies once everything is published.
package enum VersionJudge {
    /// Checks that the versions first appear in their order, and that no version or command has two meanings.
    package static func judgeCommands(_ list: PublishedList) throws(ListBreach) {
        var meanings: [String: String] = [:]
        for command in list.commands {
            for key in ["command \(command.id)"] + (command.version.map { ["version \($0)"] } ?? [])
            {
                if let other = meanings.updateValue(command.meaning, forKey: key),
                    other != command.meaning
                {
                    throw ListBreach(.versions, "\(key) is both \(other) and \(command.meaning)")
                }
            }
        }
        var newest: UInt64 = 0
        for version in list.commands.compactMap(\.version) where version > newest {
            guard version == newest + 1 else {
                throw ListBreach(.versions, "version \(version) comes before \(newest + 1)")
            }
            newest = version
        }
        var members: Set<String> = []
        for change in list.announcements {
            let changes =
                change.action == "addMember"
                ? members.insert(change.node).inserted : members.remove(change.node) != nil
            guard changes else { throw ListBreach(.versions, "\(change.meaning) changes nothing") }
        }
    }

    /// Checks that each record of a node is true at its version, and that the newest ones give the last list.
    package static func judgeMembers(_ list: PublishedList) throws(ListBreach) {
        let last = list.announcements.last?.version ?? 0
        guard list.version == last else {
            throw ListBreach(
                .versions, "members ends at version \(list.version), and commands at \(last)")
        }
        let announced = (0...last).map(list.announcedMembers)
        for record in list.nodeRecords
        where record.memberSince != announced[Int(record.version)][record.node] {
            throw ListBreach(
                .versions,
                "\(record.node) is not \"\(record.meaning)\" at version \(record.version)")
        }
        let members = list.members.map(\.node)
        let expected = announced[Int(last)].sorted { $0.value < $1.value }.map(\.key)
        guard members == expected else {
            throw ListBreach(.versions, "members has \(members), and commands has \(expected)")
        }
    }

    /// Checks that no record of a node follows a newer one.
    ///
    /// A log has no conditional append. So an old record can still land while two managers overlap, or after
    /// its append was reported as failed. Readers drop it by its `seq`, and the newest one has to follow again,
    /// because a compacted topic keeps only the last.
    static func judgeProgress(of history: ClusterHistory) throws(ListBreach) {
        var newest: [String: PublishedNode] = [:]
        for record in history.published.nodeRecords {
            let known = newest[record.node] ?? record
            if record.seq >= known.seq, record.version >= known.version {
                newest[record.node] = record
                continue
            }
            let window = history.window(endingAt: record.appended)
            guard record.seq < known.seq, history.overlaps.contains(where: window.overlaps) else {
                throw history.breach(
                    .versions, at: record.appended,
                    "the record of \(record.node) goes back from seq \(known.seq) to \(record.seq)")
            }
        }
        let last = Dictionary(history.published.nodeRecords.map { ($0.node, $0.seq) }) { $1 }
        for (node, seq) in last.sorted(by: <)
        where seq != newest[node]?.seq && !history.published.forgotten.contains(node) {
            throw history.breach(
                .versions, at: history.end, "the last record of \(node) is outdated")
        }
    }
}
