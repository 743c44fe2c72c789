internal import MusterModel
internal import MusterWire

/// One numbered folder in `muster-aside`, with data of a server that its node cannot use any more.
///
/// The file `muster-moved` lists what the agent has moved here, and is durable before the first move.
/// Only these names are deleted later. Anything else may belong to other programs: earlier releases
/// moved whole directories and wrote no list, and people put files where they find space.
package struct AsideFolder: Sendable {
    let path: String
    /// Nil if the folder has no list that can be read.
    let list: List?

    /// What was moved, and whose data it was.
    struct List: Hashable, Sendable {
        var store: StoreID
        var member: String?
        var names: [String]
        /// Whether only a person may delete it.
        var isKept = false
    }

    package static let name = "muster-aside"
    private static let listName = "muster-moved"

    /// The folders in `muster-aside` of a directory. Links are left out.
    static func all(in folder: String) throws(LocalProblem) -> [AsideFolder] {
        let root = folder + "/" + name
        guard try LocalFile.status(of: root)?.kind == .folder else { return [] }
        var found: [AsideFolder] = []
        for name in try LocalFile.names(in: root) {
            let path = root + "/" + name
            guard try LocalFile.status(of: path)?.kind == .folder else { continue }
            // Without a list, nothing in the folder is deleted.
            let line = try? LocalFile.read(path + "/" + listName, max: 1 << 20)
            found.append(AsideFolder(path: path, list: line.flatMap { SummedLine.decode($0[...]) }))
        }
        return found
    }

    /// Moves files and folders into a new folder in `muster-aside` of a directory.
    ///
    /// - Parameter paths: absolute, on the file system of the directory, with different last names.
    static func make(
        in folder: String, moving paths: [String], of mark: NodeFolder.Mark, isKept: Bool
    ) throws(LocalProblem) -> AsideFolder {
        let root = folder + "/" + name
        try LocalFile.makeFolder(root)
        guard try LocalFile.status(of: root)?.kind == .folder else {
            throw LocalProblem("\(root) is a link or a file", .name)
        }
        let last = try LocalFile.names(in: root).compactMap { UInt32($0) }.max() ?? 0
        let path = "\(root)/\(UInt64(last) + 1)"
        try LocalFile.makeFolder(path)
        let names = paths.map { String($0.split(separator: "/").last ?? "") }
        let list = List(
            store: mark.identity.store, member: mark.member, names: names, isKept: isKept)
        let file = try LocalFile.replace(path + "/" + listName, with: SummedLine.encode(list))
        try LocalFile.keepNames(of: file.path)
        for (old, name) in zip(paths, names) {
            try LocalFile.move(old, to: path + "/" + name)
            try LocalFile.keepNames(of: old)
        }
        return AsideFolder(path: path, list: list)
    }

    /// The names in the folder that the agent did not put there.
    func strangers() throws(LocalProblem) -> [String] {
        let own = (list?.names ?? []) + [Self.listName, Self.listName + ".new"]
        return try LocalFile.names(in: path).filter { !own.contains($0) }
    }

    /// Deletes what the agent has moved here, and the folder if nothing else is in it.
    func remove() throws(LocalProblem) {
        guard let list else { return }
        for name in try LocalFile.names(in: path) where list.names.contains(name) {
            try LocalFile.remove(path + "/" + name)
        }
        try LocalFile.remove(path + "/" + Self.listName)
        LocalFile.removeIfEmpty(path)
        LocalFile.removeIfEmpty(LocalFile.folder(of: path))
    }
}

extension AsideFolder.List: WireObject {
    static var zero: Self { Self(store: .zero, names: []) }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("store", &store, "The store that the data belonged to.")
        try field("member", &member, "The engine's name for its member.")
        try field("names", &names, "The files and folders that the agent has moved here.")
        try field("kept", &isKept, default: false, "Whether only a person may delete them.")
    }
}
