/// The files of a node's server in the data directory. Paths are relative to that directory.
package struct ServerData: Hashable, Sendable {
    /// The server's replicated data. No link leads to it.
    package private(set) var proved: [String] = []
    /// Files of the server that hold no data. They leave with the data.
    package private(set) var companions: [String] = []
    /// Why there may be data that the agent must not touch, as sentences. Such a disk is not blank,
    /// and only a hook can clear it.
    package var doubts: [String] = []

    /// Whether the files are proved to be only what a failed start on an empty disk leaves.
    package var isOfFailedStart = false

    /// No data.
    package init() {}

    /// Whether the server has no replicated data.
    package var isBlank: Bool { proved.isEmpty && doubts.isEmpty }

    /// Whether data that was here before is gone.
    var isLost: Bool { isBlank || isOfFailedStart && doubts.isEmpty }

    /// Adds the server's replicated data at this path, if it exists. Behind a link it is only a
    /// doubt, because the link may lead to the files of anybody.
    package mutating func add(_ path: String, in folder: String) throws(LocalProblem) {
        if let link = try LocalFile.firstLink(in: folder, towards: path) {
            guard LocalFile.exists("\(folder)/\(path)") else { return }
            doubts.append("\(folder)/\(link) is a link, and the agent changes nothing behind links")
        } else if try LocalFile.status(of: "\(folder)/\(path)") != nil {
            proved.append(path)
        }
    }

    /// Adds a file of the server that holds no data, if it exists and is no link.
    package mutating func addCompanion(_ path: String, in folder: String) throws(LocalProblem) {
        guard try LocalFile.firstLink(in: folder, towards: path) == nil,
            try LocalFile.status(of: "\(folder)/\(path)") != nil
        else { return }
        companions.append(path)
    }
}
