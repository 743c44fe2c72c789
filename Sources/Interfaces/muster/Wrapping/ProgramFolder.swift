import MusterAgent
import MusterMember
import MusterRuntime

/// The folder with the data of a wrapped program. Its calls wait for the disk.
///
/// A copy arrives in `muster-incoming`, and what it replaces goes to `muster-aside`. Both lie inside the folder, so
/// that it can be a mount point. Invariant: only `muster-incoming` is ever deleted.
struct ProgramFolder: Sendable {
    let path: String

    private static let incomingName = "muster-incoming"
    private static let asideName = "muster-aside"

    var incoming: String { "\(path)/\(Self.incomingName)" }

    func hasData() throws(LocalProblem) -> Bool { try !Self.data(in: path).isEmpty }

    func discardIncoming() throws(LocalProblem) { try LocalFile.remove(incoming) }

    func makeEmptyIncoming() throws(LocalProblem) {
        try discardIncoming()
        try LocalFile.makeFolder(Self.incomingName, in: path)
    }

    /// Moves all data out of the way.
    ///
    /// - Returns: the new folder that has it; nil if there was none.
    func moveDataAside() throws(LocalProblem) -> String? {
        let names = try Self.data(in: path)
        if names.isEmpty { return nil }
        let time = RFC3339.text(milliseconds: SystemClock.wallMilliseconds())
        let aside = "\(path)/\(Self.asideName)/\(time.replacing(":", with: "-"))"
        try LocalFile.makeFolder(aside)
        try move(names, from: path, to: aside)
        try LocalFile.keepNames(of: aside)
        return aside
    }

    /// Makes the copy the data, without the identity of its source. The folder must have no data.
    func takeIncoming() throws(LocalProblem) {
        try move(Self.data(in: incoming), from: incoming, to: path)
        try discardIncoming()
    }

    private func move(_ names: [String], from old: String, to new: String) throws(LocalProblem) {
        for name in names {
            let target = "\(new)/\(name)"
            guard try LocalFile.status(of: target) == nil else {
                throw LocalProblem("\(target) exists already, and is not overwritten")
            }
            try LocalFile.move("\(old)/\(name)", to: target)
        }
        try LocalFile.keepNames(of: new + "/.")
    }

    private static func data(in folder: String) throws(LocalProblem) -> [String] {
        try LocalFile.names(in: folder).filter {
            !LocalNode.isOwnFile($0) && ![incomingName, asideName, "lost+found"].contains($0)
        }
    }
}
