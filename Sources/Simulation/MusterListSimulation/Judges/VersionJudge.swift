/// Do the two topics tell one whole story? It applies once everything is published.
package enum VersionJudge {
    /// Checks that the versions are complete, and that no version or command has two meanings.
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
        var members: Set<String> = []
        for (version, change) in zip(UInt64(1)..., list.announcements) {
            guard change.version == version else {
                throw ListBreach(.versions, "version \(version) is missing")
            }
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
                .agreement, "members ends at version \(list.version), and commands at \(last)")
        }
        let announced = (0...last).map(list.announcedMembers)
        for record in list.nodeRecords
        where record.memberSince != announced[Int(record.version)][record.node] {
            throw ListBreach(
                .agreement,
                "\(record.node) is not \"\(record.meaning)\" at version \(record.version)")
        }
        let members = list.members.map(\.node)
        let expected = announced[Int(last)].sorted { $0.value < $1.value }.map(\.key)
        guard members == expected else {
            throw ListBreach(.agreement, "members has \(members), and commands has \(expected)")
        }
    }
}
