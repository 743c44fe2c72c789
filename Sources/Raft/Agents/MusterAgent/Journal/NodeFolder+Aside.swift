internal import MusterModel

/// Data of a removed member, which its node cannot use any more. It is kept until the node votes
/// again or the space is needed, because a removal may have been a mistake. If Muster has not
/// proved the removal, the data may have writes that no other disk has, and only a person deletes it.
extension NodeFolder {
    /// Below this, the space is needed.
    static let freePercentMin: UInt64 = 10

    /// Moves the server's files aside. Files that are there already stay.
    ///
    /// They stay on their file system, so that nothing is copied: in `muster-aside` of the data
    /// directory, or of the folder in it that is a mount point.
    ///
    /// - Returns: the new folders.
    func setAside(_ data: ServerData, isKept: Bool) throws(LocalProblem) -> [AsideFolder] {
        var moves: [String: [String]] = [:]
        for name in data.proved + data.companions {
            let old = path + "/" + name
            let first = path + "/" + name.prefix { $0 != "/" }
            let isHere = LocalFile.areOnOneMount(LocalFile.folder(of: old), path)
            moves[isHere ? path : first, default: []].append(old)
        }
        return try moves.sorted { $0.key < $1.key }.map { place, paths throws(LocalProblem) in
            try AsideFolder.make(in: place, moving: paths, of: mark, isKept: isKept)
        }
    }

    /// Gives one file of the server's data another name in its folder, unless a link leads to it.
    /// This creates no folder in the data directory, with which a Kafka broker would not start.
    package func setAside(only name: String) throws(LocalProblem) {
        guard try LocalFile.firstLink(in: path, towards: name) == nil else { return }
        try LocalFile.move("\(path)/\(name)", to: "\(path)/\(name).muster-aside")
    }

    /// Deletes the data that was moved aside if the node votes again, or if its space is needed, and
    /// reports the files that the agent never deletes.
    ///
    /// - Parameter observed: the identity at the time of the observation.
    package func tidy(_ seen: inout NodeObservation, of observed: Mark) {
        // A server that was started on the empty disk by mistake leads a group of its own.
        let isVoter = seen.groups.contains { group in
            group.state == .follower || group.state == .leader && group.view?.members.count ?? 0 > 1
        }
        var (strangers, kept) = ([String](), [String]())
        do throws(LocalProblem) {
            for aside in try asideFolders() {
                strangers += try aside.strangers().map { aside.path + "/" + $0 }
                guard let list = aside.list else { continue }
                if list.isKept {
                    if list.names.contains(where: { LocalFile.exists("\(aside.path)/\($0)") }) {
                        kept.append(aside.path)
                    }
                    continue
                }
                // The server whose data this is may have been observed just before its stop.
                let isNew = list.store != observed.identity.store || list.member != observed.member
                let votes = isVoter && isNew
                guard votes || Self.lacksSpace(aside.path) else { continue }
                try aside.remove()
                seen.remarks.append(
                    "the data that was moved aside is deleted, because "
                        + (votes ? "the node votes again" : "its space is needed"))
            }
        } catch {
            seen.remarks.append("the data that was moved aside cannot be deleted: \(error)")
        }
        if !strangers.isEmpty { seen.problems.append(Self.problem(strangers)) }
        if let first = kept.first { seen.problems.append(Self.problem(ofKept: first)) }
    }

    private func asideFolders() throws(LocalProblem) -> [AsideFolder] {
        var found = try AsideFolder.all(in: path)
        for name in try LocalFile.names(in: path) where disk != nil {
            // Folders of other users cannot be read, and have nothing of this agent.
            guard let status = try? LocalFile.status(of: path + "/" + name),
                status.kind == .folder, !LocalFile.areOnOneMount(path + "/" + name, path),
                Self.mark(in: path + "/" + name) == nil
            else { continue }
            // The same.
            found += (try? AsideFolder.all(in: path + "/" + name)) ?? []
        }
        return found
    }

    private static func lacksSpace(_ path: String) -> Bool {
        DiskSpace(of: path).map { $0.free < $0.total / 100 * freePercentMin } ?? false
    }

    private static func problem(ofKept folder: String) -> NodeProblem {
        NodeProblem(
            .other, kind: "oldDataKept", about: [folder],
            "its old data is kept as a precaution, because Muster has not proved that the other members have all its writes. "
                + "They usually do, unless somebody has forced a recovery",
            advice:
                "once you have checked that your applications find their newest data, delete the folder \(folder)"
        )
    }

    private static func problem(_ strangers: [String]) -> NodeProblem {
        let named = strangers.prefix(4).joined(separator: ", ")
        let more = strangers.count > 4 ? " and \(strangers.count - 4) more" : ""
        return NodeProblem(
            .other, kind: "strangeFilesAside", about: strangers,
            "files in \(AsideFolder.name) may belong to other programs, and the agent never "
                + "deletes them: \(named)\(more)",
            advice: "look at each one, and move it back or to another place")
    }
}
