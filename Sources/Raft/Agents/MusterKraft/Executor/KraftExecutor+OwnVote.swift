internal import MusterAgent
internal import MusterModel
internal import MusterRuntime

// A controller that has voted for itself keeps that vote in the file `quorum-state` until the next
// election. If it is removed before that, Kafka fails at its next start with "Local replica must be
// in the set of voters". A controller without a seat does not need the file.

extension KraftExecutor {
    private static let stateName = KraftDisk.logName + "/quorum-state"

    /// The warning for a controller that has no seat and cannot start again.
    func ownVoteProblem(_ disk: KraftDisk) async -> NodeProblem? {
        guard await hasLeftWithOwnVote(disk) else { return nil }
        return NodeProblem(
            .other, kind: "ownVoteOnDisk", group: KraftOptions.group,
            "the controller is no voter and has its vote for itself on its disk, with which Kafka "
                + "does not start",
            advice: "before its next start, move only \(folder.path)/\(Self.stateName) out of its "
                + "directory")
    }

    /// Renames the file if it would prevent the start. The controller must not run.
    func setOwnVoteAside(_ disk: KraftDisk) async throws(LocalProblem) {
        guard await hasLeftWithOwnVote(disk) else { return }
        try await BlockingThread.run { [folder] () throws(LocalProblem) in
            try folder.setAside(only: Self.stateName)
        }
    }

    /// False if it is not known.
    private func hasLeftWithOwnVote(_ disk: KraftDisk) async -> Bool {
        guard let state = try? LocalFile.content(of: folder.path + "/" + Self.stateName, max: 65536)
        else { return false }
        let fields = String(decoding: state, as: UTF8.self).filter { !$0.isWhitespace }
            .split { "{,}".contains($0) }
        guard fields.contains("\"votedId\":\(disk.id)") else { return false }
        // The next observation reports a log that cannot be read.
        return (try? await roster())?.isOutside ?? false
    }
}
