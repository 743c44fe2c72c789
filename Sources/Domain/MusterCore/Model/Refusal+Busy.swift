package import MusterModel

extension Refusal {
    /// The refusal because the node takes part in a running change.
    package static func busy(
        _ node: NodeID, with saga: Saga, group: GroupID? = nil, at moment: Timestamp
    ) -> Refusal {
        let kind = saga.busyKind
        return .busy(
            in: group, node == saga.node ? [node] : [node, saga.node], saga.began,
            max(.zero, moment - saga.began), kind + (saga.principal.map { " " + $0.text } ?? ""))
    }
}
