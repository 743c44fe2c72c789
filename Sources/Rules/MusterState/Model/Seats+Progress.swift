package import MusterModel

extension Seats {
    /// Whether the change of the node has taken it out of a group, or has a command for that in progress.
    package func hasTakenOut(_ node: NodeID) -> Bool {
        all.contains { $0.node == node && $0.owner == .change(node) && $0.hasLeft }
    }

    /// Whether the change of the node has commanded or done anything to take it out.
    package func hasBegunToTakeOut(_ node: NodeID) -> Bool {
        all.contains { seat in
            seat.node == node && seat.owner == .change(node)
                && (seat.isDone || seat.group == nil || seat.step.hasCommand)
        }
    }
}
