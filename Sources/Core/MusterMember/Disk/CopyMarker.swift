internal import MusterValues

/// Remembers in the file `muster-copy` when a service's own `hasData` would mislead after a restart.
struct CopyMarker: Sendable {
    enum State: String, CaseIterable {
        /// A copy has begun, so the data may be incomplete.
        case incomplete
        /// The node has all the data of its cluster, which has none yet.
        case empty
        /// The service's answer is right.
        case settled

        func isBlank(hasData: Bool) -> Bool { self == .incomplete || self == .settled && !hasData }
    }

    let folder: DataFolder
    let store: StoreID

    func read() async throws -> State {
        let bytes = try await folder.read(.copy)
        return State.allCases.first { line($0) == bytes } ?? .settled
    }

    func write(_ state: State) async throws { try await folder.replace(.copy, with: line(state)) }

    /// Incomplete data stays so on a new disk, but that disk has not had all the data.
    private func line(_ state: State) -> [UInt8] {
        let disk = state == .empty ? " \(store)" : ""
        return Array("\(state.rawValue)\(disk)\n".utf8)
    }
}
