package import MusterModel
package import MusterWire
internal import Synchronization

/// The agent's files in the data directory of the node, which identify the node on this disk.
///
/// `muster-node` contains the store (128 random bits, bound to the engine's name for the member as
/// soon as it exists) and the number of starts. `muster-journal` is the local journal.
/// `muster-lock` is locked by the current process. Because the files are in the data directory, a
/// lost disk leads to a new store.
package final class NodeFolder: Sendable {
    /// The absolute path without symbolic links.
    package let path: String
    /// Nil if only hooks or the node's own service know its data.
    let disk: EngineDisk?
    private let state: Mutex<(mark: Mark, reason: String?)>
    private let lock: Mutex<LocalFile>

    package var mark: Mark { state.withLock { $0.mark } }

    /// Why the node began with a new store; nil if it continues with its earlier one.
    package var reasonForNewStore: String? { state.withLock { $0.reason } }

    /// The identity of the node on this disk.
    package struct Mark: Hashable, Sendable {
        package var cluster: ClusterID
        package var identity: NodeIdentity
        /// The engine's name for the member; nil before it exists.
        package var member: String?
        /// The engine cluster that the data belongs to; nil before it is known.
        package var engine: String?
        /// Whether this directory has contained the member's data. If it is empty later, the disk
        /// was emptied or replaced.
        package var hasData = false
    }

    private static let markName = "muster-node"
    private static let journalName = "muster-journal"
    private static let lockName = "muster-lock"

    /// The identity in a folder; nil if there is none, or if it cannot be read.
    package static func mark(in path: String) -> Mark? {
        let bytes = try? LocalFile.read(path + "/" + markName, max: 64 * 1024)
        return bytes.flatMap { SummedLine.decode($0[...]) }
    }

    /// Locks the folder, creating it if necessary, and durably counts a new start.
    ///
    /// - Parameters:
    ///   - unused: an identity of another node that was created by mistake and never used; it is
    ///     replaced by a new one.
    ///   - known: the identity that the cluster has for the node; nil if there is none.
    ///   - disk: what the engine keeps in the folder; nil if the agent does not know it.
    /// - Throws: an error if the folder is in use, belongs to another node or has a damaged marker
    ///   file. The marker is never guessed: with a wrong store or start, messages of a dead node
    ///   could be accepted.
    package init(
        _ path: String, cluster: ClusterID, node: NodeID, replacing unused: Mark? = nil,
        known: NodeIdentity? = nil, disk: EngineDisk? = nil
    ) throws(LocalProblem) {
        try LocalFile.makeFolder(path)
        let path = try LocalFile.resolve(path)
        self.path = path
        self.disk = disk
        lock = Mutex(try Self.lock(path))
        state = Mutex(try Self.identify(path, cluster, node, replacing: unused, known, disk))
        try write(mark)
    }

    deinit { release() }

    package var journalPath: String { path + "/" + Self.journalName }

    /// Releases the folder immediately. It must not be used afterwards.
    package func release() { lock.withLock { $0.unlock() } }

    /// Whether the agent's own files are gone, because the folder was emptied or replaced, or another
    /// file system is there now. `begin` takes the folder again.
    var isDisplaced: Bool { lock.withLock { $0.isDisplaced } }

    /// The files of the node's server. Without an engine, every file may be data and none is proved.
    package func serverData() throws(LocalProblem) -> ServerData {
        try Self.serverData(path, mark, disk)
    }

    /// Whether the node's server has no data here. The files of others do not count.
    package func holdsNoData() throws(LocalProblem) -> Bool { try serverData().isBlank }

    /// The same for a folder that may not be locked. False if it cannot be read.
    package static func holdsNoData(_ path: String, of mark: Mark, _ disk: EngineDisk?) -> Bool {
        (try? serverData(path, mark, disk).isBlank) ?? false
    }

    static func serverData(
        _ path: String, _ mark: Mark, _ disk: EngineDisk?
    ) throws(LocalProblem) -> ServerData {
        if let disk { return try disk.data(path, mark) }
        var data = ServerData()
        let names = try LocalFile.names(in: path)
        if let name = names.first(where: { !$0.hasPrefix("muster-") && $0 != "lost+found" }) {
            data.doubts = ["\(path)/\(name) may be data"]
        }
        return data
    }

    private static func lock(_ path: String) throws(LocalProblem) -> LocalFile {
        let file = try LocalFile.open(path + "/" + lockName)
        guard file.lock() else {
            throw LocalProblem(
                "\(path) is in use by another agent: one node has one agent", .identity)
        }
        return file
    }

    /// The identity of the next start by the folder's marker, with the reason if it is a new store.
    private static func identify(
        _ path: String, _ cluster: ClusterID, _ node: NodeID, replacing unused: Mark?,
        _ known: NodeIdentity?, _ disk: EngineDisk?
    ) throws(LocalProblem) -> (mark: Mark, reason: String?) {
        let name = path + "/" + markName
        guard let bytes = try LocalFile.read(name, max: 64 * 1024) else {
            return try unmarked(path, cluster, node, known, disk)
        }
        guard let mark: Mark = SummedLine.decode(bytes[...]) else {
            throw LocalProblem(
                "\(name) is damaged: restore it with the data beside it, or give the node an "
                    + "empty directory", .identity)
        }
        if mark == unused {
            let reason =
                "\(path) contained an identity that was never used, of the node "
                + "\(mark.identity.node) of the cluster \(mark.cluster)"
            let identity = try fresh(node, after: known?.store, path, disk)
            return (Mark(cluster: cluster, identity: identity), reason)
        }
        guard mark.cluster == cluster, mark.identity.node == node else {
            throw LocalProblem(
                "\(path) belongs to the node \(mark.identity.node) of the cluster "
                    + "\(mark.cluster), not to \(node) of \(cluster); correct the wrong "
                    + "name, or give the node another directory", .identity)
        }
        return try next(mark, path, disk)
    }

    /// The id of an engine's cluster as the engine's own tools print it.
    func printed(cluster: String) -> String { disk?.printedCluster(cluster) ?? cluster }

    /// Durably binds the store to the engine's names for its member and its cluster.
    ///
    /// - Parameter known: the identity at the time when they were observed; nothing is done if it
    ///   has changed since.
    /// - Throws: an error if it is bound to others.
    package func bind(
        member: String?, engine: String?, since known: Mark? = nil
    ) throws(LocalProblem) {
        let mark = mark
        if let known, known != mark { return }
        if let known = mark.engine, let engine, known != engine {
            throw LocalProblem(
                "the server holds data of the cluster \(printed(cluster: engine)), and \(path) is bound to "
                    + printed(cluster: known),
                .identity)
        }
        if let known = mark.member, let member, known != member {
            throw LocalProblem(
                "the server is the member \(member), and the disk in \(path) is bound to \(known)",
                .identity)
        }
        let new = Mark(
            cluster: mark.cluster, identity: mark.identity, member: mark.member ?? member,
            engine: mark.engine ?? engine, hasData: mark.hasData)
        if new != mark { try write(new) }
    }

    /// Durably binds the store to another cluster of the engine, or to another member there. The name
    /// of the member may be set later.
    package func rebindStore(to engine: String?, as member: String? = nil) throws(LocalProblem) {
        let old = mark
        try write(
            Mark(cluster: old.cluster, identity: old.identity, member: member, engine: engine))
    }

    /// Durably replaces what is known of the engine, unless somebody else has done so.
    package func correct(_ known: Mark, to new: Mark) throws(LocalProblem) {
        if mark == known { try write(new) }
    }

    /// Lets the next start follow that one, because the disk was set back and has lost its count.
    func skip(to start: Incarnation) {
        state.withLock { $0.mark.identity.start = max($0.mark.identity.start, start) }
    }

    /// Durably begins another start.
    package func begin() throws(LocalProblem) {
        let (next, reason) = isDisplaced ? try takeAgain() : try Self.next(mark, path, disk)
        try write(next)
        state.withLock { $0.reason = reason }
    }

    /// Locks the folder that is at the path now, and finds the identity of the next start.
    private func takeAgain() throws(LocalProblem) -> (mark: Mark, reason: String?) {
        let old = mark
        try LocalFile.makeFolder(path)
        let file = try Self.lock(path)
        lock.withLock { $0 = file }
        // Only the agent's files are gone, for example after a restore into a new directory.
        if Self.mark(in: path) == nil, try !holdsNoData() {
            return try Self.next(old, path, disk)
        }
        var found = try Self.identify(
            path, old.cluster, old.identity.node, replacing: nil, old.identity, disk)
        if found.mark.identity.store == old.identity.store {
            found.mark.identity.start = max(found.mark.identity.start, old.identity.start.next)
        }
        return found
    }

    /// Durably creates a new store.
    package func renew() throws(LocalProblem) -> NodeIdentity {
        let old = mark
        let identity = try Self.fresh(old.identity.node, after: old.identity.store, path, disk)
        try write(Mark(cluster: old.cluster, identity: identity))
        return identity
    }

    private func write(_ mark: Mark) throws(LocalProblem) {
        let file = try LocalFile.replace(path + "/" + Self.markName, with: SummedLine.encode(mark))
        try LocalFile.keepNames(of: file.path)
        state.withLock { $0.mark = mark }
    }
}

extension NodeFolder.Mark: WireObject {
    package static var zero: Self { Self(cluster: .zero, identity: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("cluster", &cluster, "The cluster of the node.")
        try identity.visit(&field)
        try field("member", &member, "The engine's name for the member.")
        try field("engine", &engine, "The engine cluster that the data belongs to.")
        try field(
            "hasData", &hasData, default: false,
            "Whether the directory has contained the data of the member.")
    }
}
