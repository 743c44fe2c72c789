internal import MusterModel
internal import MusterRuntime

extension ServerControl {
    /// Takes the server's data out of the data directory, and the hook does what else is necessary.
    /// The data is kept aside, unless the command allows to delete it. No other file is touched.
    ///
    /// - Parameter isRunning: whether the node's server runs, and has to be stopped first.
    package func clear(
        _ folder: NodeFolder, _ work: Work, isRunning: () async -> Bool
    ) async -> CommandOutcome {
        var (stopping, clearing) = (work, work)
        (stopping.command.action, clearing.command.action) = (.stopMember, .prepareNode)
        let told: String?
        do throws(LocalProblem) {
            if try await BlockingThread.run(folder.holdsNoData) == false,
                await isRunning() || restartsServer
            {
                let outcome = await carryOutHere(stopping) { _ in }
                guard case .succeeded = outcome else { return outcome }
            }
            told = try await BlockingThread.run { () throws(LocalProblem) in
                try Self.empty(folder, wipes: work.command.wipes, keeps: work.keepsOldData)
            }
        } catch {
            return .failed(.failed, "the data cannot be cleared: \(error)")
        }
        let outcome = await carryOutHere(clearing) { _ in }
        switch outcome {
        case .failed(let failure, _) where failure.code == .unsupported: break
        case .succeeded: break
        case .failed, .unknown: return outcome
        }
        if let told { return .succeeded(detail: told) }
        // The driver reports a directory that cannot be read.
        let doubt = try? await BlockingThread.run(folder.serverData).doubts.first
        return doubt.map { .failed(.failed, "the data cannot be cleared: \(Self.advised($0))") }
            ?? outcome
    }

    private static func advised(_ doubt: String) -> String {
        doubt
            + "; correct --data if it is wrong; if it is the old data of this server and no other "
            + "server needs it, rename it and keep it until the node votes again"
    }

    /// - Returns: what happened to the data; nil if nothing did.
    /// - Throws: an error if there may be data that is not proved to be the server's.
    private static func empty(
        _ folder: NodeFolder, wipes: Bool, keeps: Bool
    ) throws(LocalProblem) -> String? {
        let data = try folder.serverData()
        if let doubt = data.doubts.first {
            // The hook may know more, but it would not keep the data.
            if wipes { return nil }
            throw LocalProblem(advised(doubt), .identity)
        }
        // Also before a wipe, so that a crash leaves no half of the data in its place.
        let places = try folder.setAside(data, isKept: keeps && !wipes)
        if places.isEmpty { return nil }
        if wipes {
            for place in places { try place.remove() }
            return "the data was deleted, as the request allows"
        }
        let end =
            keeps
            ? "a person deletes it"
            : "the node votes again, or until less than \(NodeFolder.freePercentMin) % of the disk is free"
        return
            "the data was moved to \(places.map(\.path).joined(separator: " and ")); it is kept until \(end)"
    }
}
