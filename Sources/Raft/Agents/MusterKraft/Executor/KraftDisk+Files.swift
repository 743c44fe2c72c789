package import MusterAgent
internal import MusterModel

// Which files in a log directory are the controller's.

extension KraftDisk {
    /// How the agent recognizes the disk and the data of a controller.
    package static let marks = EngineDisk(
        data: { path, _ throws(LocalProblem) in try data(in: path) },
        stores: .init(isKept: KraftStore.isKept, next: KraftStore.next))

    /// The folder of the metadata log.
    static let logName = "__cluster_metadata-0"

    /// A broker writes these into each of its log directories when it starts.
    private static let brokerNames = [
        "recovery-point-offset-checkpoint", "log-start-offset-checkpoint",
        "replication-offset-checkpoint",
    ]
    private static let rolesName = "/muster-roles"
    private static let combined = Array("broker,controller\n".utf8)

    static func log(in path: String) -> String { path + "/" + logName }

    /// Whether the directory was formatted with `--initial-controllers` or `--standalone`, as far as
    /// its first snapshot still exists.
    static func hasInitialVoters(_ path: String) -> Bool {
        LocalFile.exists(firstSnapshot(in: path))
    }

    /// Whether the format names this disk as a voter, and no controller has run on it yet. Its controller would
    /// vote without data, or lead a quorum of its own.
    func isFormattedAsFounder(in path: String) throws(LocalProblem) -> Bool {
        guard Self.hasInitialVoters(path),
            try !LocalFile.names(in: Self.log(in: path)).contains(where: { $0.hasSuffix(".log") })
        else { return false }
        let id = [directory.high, directory.low].flatMap { word in
            (0..<8).reversed().map { UInt8(truncatingIfNeeded: word >> (8 * $0)) }
        }
        // Kafka does not compress this snapshot, so it has the directory id of each voter as it is.
        return try LocalFile.content(of: Self.firstSnapshot(in: path), max: 1 << 20).contains(id)
    }

    private static func firstSnapshot(in path: String) -> String {
        log(in: path) + "/00000000000000000000-0000000000.checkpoint"
    }

    /// Keeps whether the running server is also a broker. If its partitions are in other
    /// directories, nothing else says so while it is stopped.
    static func note(isBroker: Bool, in path: String) throws(LocalProblem) {
        if try wasBroker(path) == isBroker { return }
        let roles = isBroker ? combined : Array("controller\n".utf8)
        try LocalFile.keepNames(of: LocalFile.replace(path + rolesName, with: roles).path)
    }

    /// Whether a broker uses the directory, or needs it to start.
    static func isOfBroker(_ path: String) throws(LocalProblem) -> Bool {
        if try wasBroker(path) { return true }
        return try LocalFile.names(in: path).contains { name in
            brokerNames.contains(name) || isPartition(name, in: path)
        }
    }

    private static func wasBroker(_ path: String) throws(LocalProblem) -> Bool {
        guard LocalFile.exists(path + rolesName) else { return false }
        return try LocalFile.content(of: path + rolesName, max: 1024) == combined
    }

    /// Whether it is a folder with a log of Kafka.
    private static func isPartition(_ name: String, in path: String) -> Bool {
        guard name != logName, name.contains("-"), !name.hasPrefix("muster-aside"),
            LocalFile.exists("\(path)/\(name)/.")
        else { return false }
        // One that cannot be read may be such a folder.
        let names = try? LocalFile.names(in: "\(path)/\(name)")
        return names?.contains { file in
            file == "partition.metadata"
                || file.hasSuffix(".log") && file.prefix(20).allSatisfy(\.isNumber)
        } ?? true
    }

    /// The metadata log, and the files of the format. A broker needs both, so nothing is proved then.
    private static func data(in path: String) throws(LocalProblem) -> ServerData {
        var data = ServerData()
        if try isOfBroker(path) {
            data.doubts = ["the server of \(path) is also a broker"]
            return data
        }
        try data.add(logName, in: path)
        for name in ["meta.properties", "bootstrap.checkpoint", ".lock"] {
            try data.addCompanion(name, in: path)
        }
        return data
    }
}
