package import MusterModel

extension Refusal: WireObject {
    package static let shape = SchemaShape(
        "refusal", "Why something is not done: a code, and the parts of the sentence for people.")
    package static var zero: Refusal { Refusal(.quorumNow) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("code", &code, "The reason.")
        try field("group", &group, "The group of the sentence.")
        try field("nodes", &nodes, default: [], "The nodes of the sentence, in its order.")
        try field("numbers", &numbers, default: [], "Its numbers, in order. Durations are in ms.")
        try field("text", &text, default: "", "Free text, for instance the name of a command.")
        try field("said", &said, "What an agent said about the failed command of a move.")
        try field("besides", &besides, "What else the refused stop would do, in words.")
        try field(
            "settings", &settings,
            "The settings of a newcomer that do not fit, each with the demand that it misses.")
    }
}

extension Proof: WireObject {
    package static let shape = SchemaShape(
        "proof",
        "The proof for a change of a group: the observed voters, the voters after the change, and whether it is allowed."
    )
    package static var zero: Proof {
        Proof(
            group: .zero, change: .addLearner, node: .zero, voters: [], healthy: [], needed: 0,
            votersAfter: 0, healthyAfter: 0, neededAfter: 0, floor: 0, leader: nil, term: .zero,
            version: nil, age: nil, refusal: nil, overridden: [])
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&group)
        try field("change", &change, "The kind of change.")
        try field("node", &node, "The changed member, or the target of a transfer.")
        try field("voters", &voters, "The voters of the last committed configuration, in order.")
        try field("healthy", &healthy, "The healthy voters, in order.")
        try field("needed", &needed, "A majority of the voters.")
        try field("votersAfter", &votersAfter, "The number of voters after the change.")
        try field("healthyAfter", &healthyAfter, "The healthy voters after the change.")
        try field("neededAfter", &neededAfter, "A majority of the voters after the change.")
        try field("floor", &floor, "The minimum number of voters without a request.")
        try field("leader", &leader, "The observed leader; absent if there was none.")
        try field("term", &term, "The highest known term.")
        try field("version", &version, "The version of the configuration; absent if unknown.")
        try field("age", &age, "The age of the view; absent if there was none.")
        try field("refusal", &refusal, "Why the change is not allowed; absent if it is.")
        try field("overridden", &overridden, default: [], "The policies that were overridden.")
        try field(
            "missing", &missing.values, default: [],
            "What the engine could not tell. It makes the proof weaker.")
    }
}
