// Why the settings of a newcomer do not fit the members.

extension Refusal {
    package static let unfit = RefusalReason(
        .unfit, .init("1.14", "a node joins only if its settings fit those of the members"),
        override: .settings
    ) { (_, node: NodeID, differences: String) in
        "the settings of \(node) do not fit: \(differences); correct that on \(node)"
    }
}
