package import MusterValues

extension Role: WireWord {
    package static let words = JSONWords<Self>()
    package static let shape = SchemaShape(
        "role",
        "The desired role of a node. A voter joins as a learner and is promoted when it has caught up, a replica is promoted by request only, and a readonly node is never promoted."
    )
}

extension Topic: WireWord {
    package static let words = JSONWords<Self>(allCases.map { ($0.name, $0) })
    package static let shape = SchemaShape("topic", "The name of a topic without its prefix.")
    package var word: String { name }
}

extension Membership: WireWord { package static let words = JSONWords<Self>() }

extension Blindness.Kind: WireWord { package static let words = JSONWords<Self>() }

extension ClaimEnd.Reason: WireWord { package static let words = JSONWords<Self>() }
