package import MusterModel

/// What a node's agent has reported to be on its disk.
package enum DiskContent: Sendable {
    /// The disk was empty at the agent's start, and the node lists no group.
    case nothing
    /// It was empty at the start, and its groups have no data yet.
    case groupsWithoutData
    /// It was empty at the start, and has received data since.
    case received
    case dataFromStart

    package var wasEmptyAtStart: Bool { self != .dataFromStart }

    package var hasData: Bool { self == .received || self == .dataFromStart }
}

extension NodeState {
    package var content: DiskContent {
        if !blank { return .dataFromStart }
        if groups.isEmpty { return .nothing }
        return groups.contains { $0.applied != nil } ? .received : .groupsWithoutData
    }
}
