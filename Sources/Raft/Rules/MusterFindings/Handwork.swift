package import MusterModel

/// What `muster status` tells a person to do on a machine, because no request helps. In the
/// simulator, these are the only actions that the operator takes on a machine.
package enum Handwork: Hashable, Sendable {
    /// Start the agent of the node, or restart it.
    case startAgent(NodeID)
    /// Make sure that the server of the node runs, and has the data of its groups.
    case checkServer(NodeID)
    /// Restart the server that leads the group.
    case restartLeader(GroupID)
    /// Stop the server of the node, and move its data away.
    case emptyDisk(NodeID)
    /// Move the copies of protected groups away from the node, with the tools of the engine.
    case moveCopies(NodeID)
    /// Give the group a majority with the tools of its engine.
    case recover(GroupID)
}
