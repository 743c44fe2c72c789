package import MusterAgent
internal import MusterModel

/// The data of the node's own etcd: the folder `member`, and the segments of a separate log.
///
/// `--data` is etcd's data directory or the folder above it. That folder may have the data of other
/// servers, and copies with the same ids. So a folder `member` is the server's only if
///
/// 1. the agent has seen the server run in it (see `EtcdPlace`), or
/// 2. it is directly in `--data`, which the user has thereby named as the server's directory, or
/// 3. it is in a folder with one of the usual names, and has the ids of the node's member or no data.
///
/// If 2 and 3 find several, none is proved. Nor is data that a running server uses, or data of
/// another cluster than the store is bound to.
package struct EtcdDisk: Sendable {
    /// Where the server has or had its data; nil if that is not known.
    private(set) var place: EtcdPlace?
    private(set) var data = ServerData()
    /// Whose data is at that place; nil if there is none, or if it cannot be read.
    private(set) var owner: EtcdLog.Owner?
    /// Whether there is only what a server leaves that was started on an empty disk and never received
    /// any data. Its member needs a new start like one with an empty disk.
    private(set) var isUnused = false

    /// How the agent recognizes the data of etcd.
    package static let engine = EngineDisk(
        data: { path, mark throws(LocalProblem) in try EtcdDisk(in: path, of: mark).data },
        printedCluster: { hex(ofCluster: $0) })

    /// The id of a cluster as etcd prints it. Muster stores it as a decimal number.
    static func hex(ofCluster stored: String) -> String {
        UInt64(stored).map { String($0, radix: 16) } ?? stored
    }

    /// - Throws: an error if the data directory itself cannot be read.
    init(in path: String, of mark: NodeFolder.Mark) throws(LocalProblem) {
        _ = try LocalFile.names(in: path)
        let noted = EtcdPlace(notedIn: path)
        if let noted, Self.hasMember(path, noted) {
            take(noted, in: path, of: mark)
            return
        }
        let all = EtcdData(in: path)
        // The server may have been moved to another folder since it was seen.
        if let found = mark.owner.flatMap(all.place(inUseBy:)) ?? noted {
            take(found, in: path, of: mark)
        } else {
            search(path, mark, own: mark.owner.map(all.logFolders(of:)) ?? [])
        }
    }

    /// The directory in which the next server is to keep its data.
    func directory(in path: String) -> String {
        let prepared = ["etcd", "default"].first { LocalFile.exists("\(path)/\($0)/.") }
        let folder = place?.folder ?? prepared ?? ""
        return folder.isEmpty ? path : path + "/" + folder
    }

    /// Looks for the data of a server that was never seen running.
    ///
    /// - Parameter own: the folders with a log of the node's member.
    private mutating func search(_ path: String, _ mark: NodeFolder.Mark, own: [String]) {
        let node = mark.identity.node.text
        let names = ["", "etcd", "default", "default.etcd", node + ".etcd", node]
        let usual = names.map { EtcdPlace(folder: $0) }.filter { Self.hasMember(path, $0) }
        if let found = usual.first(where: { own == [$0.logFolder] }) {
            return take(found, in: path, of: mark)
        }
        if own.isEmpty, usual.count == 1, usual[0].folder.isEmpty || Self.isUnused(path, usual[0]) {
            return take(usual[0], in: path, of: mark)
        }
        data.doubts = (usual.map(\.member) + own).map { folder in
            "\(path)/\(folder) is not proved to be the data of this node's etcd"
        }
    }

    private mutating func take(_ found: EtcdPlace, in path: String, of mark: NodeFolder.Mark) {
        place = found
        let member = "\(path)/\(found.member)"
        let log = EtcdLog(in: "\(path)/\(found.logFolder)")
        do throws(LocalProblem) {
            if Self.hasMember(path, found) {
                _ = try LocalFile.names(in: member)
                try data.add(found.member, in: path)
            }
            if let folder = found.log {
                for name in log?.segments ?? [] { try data.add(folder + "/" + name, in: path) }
            }
        } catch {
            data.doubts.append(error.description)
        }
        owner = log?.owner
        isUnused = !data.isBlank && Self.isUnused(path, found)
        // A small database without a log may have its log in an unknown place.
        data.isOfFailedStart =
            isUnused && (owner != nil || Self.lacks(mark.member, inDatabaseOf: member))
        if log?.isInUse == true { data.doubts.append("a running etcd uses \(member)") }
        if let owner, let engine = mark.engine, engine != "\(owner.cluster)", !isUnused {
            data.doubts.append(
                "\(member) has data of another cluster, \(String(owner.cluster, radix: 16))")
        }
    }

    /// Whether etcd's folder `member` is there. One that the agent may not read may be there.
    private static func hasMember(_ path: String, _ place: EtcdPlace) -> Bool {
        let member = "\(path)/\(place.member)"
        do throws(LocalProblem) {
            guard let status = try LocalFile.status(of: member), status.kind != .other,
                LocalFile.exists(member)
            else { return false }
            return try LocalFile.names(in: member).contains { $0 == "snap" || $0 == "wal" }
        } catch {
            return true
        }
    }

    /// Whether the log has no entry, the database is as etcd creates it, and there is no snapshot.
    private static func isUnused(_ path: String, _ place: EtcdPlace) -> Bool {
        let snap = "\(path)/\(place.member)/snap"
        // What cannot be read may be data.
        guard EtcdLog(in: "\(path)/\(place.logFolder)")?.hasEntries != true,
            (try? LocalFile.names(in: snap)) == ["db"],
            let start = try? LocalFile.read(snap + "/db", first: emptyDatabaseMax + 1)
        else { return false }
        return start.count <= emptyDatabaseMax || usesOnlyFirstPages(start)
    }

    /// Later releases of bbolt reserve 16 MiB at once. Each of its two first pages has the number of pages in use.
    private static func usesOnlyFirstPages(_ start: [UInt8]) -> Bool {
        func number(at offset: Int, bytes: Int) -> UInt64 {
            start.dropFirst(offset).prefix(bytes).reversed().reduce(0) { $0 << 8 | UInt64($1) }
        }
        let pageSize = number(at: 24, bytes: 4)
        return pageSize > 0
            && [0, Int(pageSize)].allSatisfy { page in
                let (magic, pagesInUse) = (
                    number(at: page + 16, bytes: 4), number(at: page + 56, bytes: 8)
                )
                return magic == 0xED0C_DAED && pagesInUse <= UInt64(emptyDatabaseMax) / pageSize
            }
    }

    /// Whether a small database has no trace of that member. etcd stores members by their hexadecimal ids.
    private static func lacks(_ id: String?, inDatabaseOf member: String) -> Bool {
        // What cannot be read may be data.
        guard let id, let bytes = try? LocalFile.read(member + "/snap/db", first: emptyDatabaseMax)
        else { return false }
        return bytes.firstRange(of: id.utf8) == nil
    }

    private static let emptyDatabaseMax = 32 * 1024
}

extension NodeFolder.Mark {
    /// The etcd member that the store is bound to; nil if there is none.
    var owner: EtcdLog.Owner? {
        guard let cluster = engine.flatMap({ UInt64($0) }),
            let member = member.flatMap({ UInt64($0, radix: 16) })
        else { return nil }
        return EtcdLog.Owner(cluster: cluster, member: member)
    }
}
