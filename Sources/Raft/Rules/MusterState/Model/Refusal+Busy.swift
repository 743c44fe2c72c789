package import MusterModel

extension Refusal {
    /// The refusal because the node takes part in a running change.
    package static func busy(
        _ node: NodeID, with change: Change, group: GroupID? = nil, at moment: Timestamp
    ) -> Refusal {
        let kind = change.busyKind
        return .busy(
            in: group, node == change.node ? [node] : [node, change.node], change.began,
            max(.zero, moment - change.began), kind + (change.principal.map { " " + $0.text } ?? "")
        )
    }
}
