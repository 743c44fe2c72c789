package import MusterModel

/// The name of a store inside a folder of the server. It is lost exactly when that folder is, so it
/// tells data that was copied to another disk from data that the server has fetched again.
///
/// It is an empty folder, `muster-store-ID`. Kafka ignores folders beside its log, but does not
/// start if it may not read a file there.
package struct StoreStamp {
    private let folder: String
    private let name: String

    private static let prefix = "muster-store-"

    package init(_ store: StoreID, in folder: String) {
        self.folder = folder
        name = Self.prefix + "\(store)"
    }

    /// Whether the folder has this stamp.
    package func exists() throws(LocalProblem) -> Bool {
        try LocalFile.status(of: folder + "/" + name) != nil
    }

    /// Durably replaces the stamp of the folder.
    ///
    /// - Returns: false if the folder does not exist, or is a link.
    func write() throws(LocalProblem) -> Bool {
        guard try LocalFile.status(of: folder)?.kind == .folder else { return false }
        try LocalFile.makeFolder(name, in: folder)
        for other in try LocalFile.names(in: folder)
        where other.hasPrefix(Self.prefix) && other != name {
            LocalFile.removeIfEmpty(folder + "/" + other)
        }
        try LocalFile.keepNames(of: folder + "/" + name)
        return true
    }
}
