package import MusterModel

/// A server that is about to go away, for which the engine's own check is asked (rule 4.11).
package struct PlannedOutage: Hashable, Sendable {
    package var node: NodeID
    /// The command that makes it go; nil if somebody asks for a permit to restart it.
    package var work: Work?

    package init(of node: NodeID, by work: Work? = nil) {
        self.node = node
        self.work = work
    }

    /// Whether the server returns with its data.
    package var isRestart: Bool { work == nil }
}
