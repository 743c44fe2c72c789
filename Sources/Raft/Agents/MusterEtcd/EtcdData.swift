internal import MusterAgent
internal import MusterModel

/// The data of all etcd servers in the data directory of a node and in the folders directly in it:
/// of the node's own server, of neighbours, and copies.
struct EtcdData: Hashable, Sendable {
    private let path: String
    /// The logs by their folder, relative to the node's data directory.
    private var logs: [String: EtcdLog] = [:]
    /// The folders in which `member` exists; empty for the directory itself.
    private var folders: [String] = []

    typealias Owner = EtcdLog.Owner

    private static let foldersMax = 1024

    /// What the agent may not read, or has set aside, is left out.
    init(in path: String) {
        self.path = path
        let inside = ((try? LocalFile.names(in: path)) ?? []).filter { $0 != AsideFolder.name }
        for folder in [""] + inside.prefix(Self.foldersMax) {
            let place = EtcdPlace(folder: folder)
            if LocalFile.exists("\(path)/\(place.member)/snap") { folders.append(folder) }
            logs[place.logFolder] = EtcdLog(in: "\(path)/\(place.logFolder)")
            if !folder.isEmpty { logs[folder] = EtcdLog(in: "\(path)/\(folder)") }
        }
    }

    /// The members whose data a running etcd uses.
    var runningOwners: [Owner] { logs.values.filter { $0.isInUse == true }.compactMap(\.owner) }

    /// The paths of the folders with a database and its snapshots.
    var snapshotFolders: [String] { folders.map { "\(path)/\(EtcdPlace(folder: $0).member)/snap" } }

    /// The members whose data is here. Copies count too.
    var owners: Set<Owner> { Set(logs.values.compactMap(\.owner)) }

    /// Where the running server of this member has its data; nil if that is not proved.
    func place(inUseBy owner: Owner) -> EtcdPlace? {
        guard let log = logs.first(where: { $0.value.owner == owner && $0.value.isInUse })?.key
        else { return nil }
        let places = folders.map { EtcdPlace(folder: $0) }
        if let place = places.first(where: { $0.logFolder == log }) { return place }
        // The log is a folder of its own. Then `member` has none, and does not name its owner. A
        // running server locks its database too.
        let bare = places.filter {
            logs[$0.logFolder] == nil && LocalFile.isLockedAsWhole("\(path)/\($0.member)/snap/db")
        }
        return bare.count == 1 ? EtcdPlace(folder: bare[0].folder, log: log) : nil
    }

    /// The folders with a log of this member, used or not.
    func logFolders(of owner: Owner) -> [String] {
        logs.filter { $0.value.owner == owner }.keys.sorted()
    }
}
