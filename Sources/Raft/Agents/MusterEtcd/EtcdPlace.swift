internal import MusterAgent
internal import MusterWire

/// Where the node's etcd keeps its data, as the agent has seen it while the server ran. The file
/// `muster-etcd-place` remembers it, also when the data is gone.
struct EtcdPlace: Hashable, Sendable {
    /// The folder in the node's data directory that contains `member`; empty for the directory itself.
    var folder: String
    /// The folder of `--wal-dir` in the node's data directory; nil if the log is in `member`.
    var log: String?

    /// The path of etcd's folder `member`, relative to the node's data directory.
    var member: String { folder.isEmpty ? "member" : folder + "/member" }
    var logFolder: String { log ?? member + "/wal" }
}

extension EtcdPlace {
    private static let name = "muster-etcd-place"

    /// Nil if there is no file, or if it is damaged.
    init?(notedIn path: String) {
        // The place is then found as before the server's first observation.
        guard let line = try? LocalFile.read(path + "/" + Self.name, max: 4096),
            let place: Self = SummedLine.decode(line[...])
        else { return nil }
        self = place
    }

    /// Durably remembers the place.
    func note(in path: String) throws(LocalProblem) {
        if Self(notedIn: path) == self { return }
        let file = try LocalFile.replace(path + "/" + Self.name, with: SummedLine.encode(self))
        try LocalFile.keepNames(of: file.path)
    }
}

extension EtcdPlace: WireObject {
    static var zero: Self { Self(folder: "") }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("folder", &folder, "The folder with `member`.")
        try field("log", &log, "The folder of a separate write-ahead log.")
    }
}
