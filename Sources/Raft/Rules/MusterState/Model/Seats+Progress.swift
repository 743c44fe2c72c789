package import MusterModel

extension Seats {
    /// Whether the node's change has removed the node from at least one group, or has issued the
    /// command to do so.
    package func mayHaveLeftAnyGroup(_ node: NodeID) -> Bool {
        all.contains { $0.node == node && $0.owner == .change(node) && $0.hasLeft }
    }

    /// Whether the node's change has a command in progress, has finished in some group, or has
    /// reached the stop of the node's servers.
    package func hasBegunRemoval(_ node: NodeID) -> Bool {
        all.contains { seat in
            seat.node == node && seat.owner == .change(node)
                && (seat.isDone || seat.group == nil || seat.step.hasCommand)
        }
    }
}
