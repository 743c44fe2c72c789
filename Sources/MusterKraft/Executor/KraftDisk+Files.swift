package import MusterAgent

extension KraftDisk {
    /// How the agent recognizes the disk and the data of a controller.
    package static let marks = EngineDisk(
        data: { path, _ throws(LocalProblem) in try data(in: path) },
        store: { path throws(LocalProblem) in try KraftDisk(in: path)?.directory })

    private static let metadataLog = "__cluster_metadata-0"

    /// The metadata log, and the files of the format. A broker's partitions in the same directory
    /// need both, so nothing is proved then.
    private static func data(in path: String) throws(LocalProblem) -> ServerData {
        var data = ServerData()
        try data.add(metadataLog, in: path)
        for name in ["meta.properties", "bootstrap.checkpoint", ".lock"] {
            try data.addCompanion(name, in: path)
        }
        let partition = try LocalFile.names(in: path).first { name in
            name != metadataLog && LocalFile.exists("\(path)/\(name)/partition.metadata")
        }
        if let partition {
            data.doubts.append("\(path) also has partitions of a broker, such as \(partition)")
        }
        return data
    }
}
