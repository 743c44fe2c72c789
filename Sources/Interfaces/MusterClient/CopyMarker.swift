internal import MusterAgent
internal import MusterModel
internal import MusterRuntime

/// Remembers in the file `muster-copy` when a service's own `hasData` would mislead after a restart.
struct CopyMarker: Sendable {
    enum State: String, CaseIterable {
        /// A copy has begun, so the data may be incomplete.
        case incomplete
        /// The node has all the data of its cluster, which has none yet.
        case empty
        /// The service's answer is right.
        case settled
    }

    let folder: NodeFolder

    func read() async throws -> State {
        let bytes = try await BlockingThread.run { try LocalFile.read(path, max: 1024) }
        return State.allCases.first { line($0) == bytes } ?? .settled
    }

    func write(_ state: State) async throws {
        try await BlockingThread.run {
            _ = try LocalFile.replace(path, with: line(state))
            try LocalFile.keepNames(of: path)
        }
    }

    private var path: String { folder.path + "/muster-copy" }

    /// Incomplete data stays so on a new disk, but that disk has not had all the data.
    private func line(_ state: State) -> [UInt8] {
        let disk = state == .empty ? " \(folder.mark.identity.store)" : ""
        return Array("\(state.rawValue)\(disk)\n".utf8)
    }
}
