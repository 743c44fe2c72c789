package import MusterModel

extension NodeProblem: WireObject {
    package static let shape = SchemaShape(
        "nodeProblem", "Something on a node that a person should know, as its agent reports it.")
    package static var zero: NodeProblem { NodeProblem(untyped: .other, "") }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("code", &code, "The kind of problem.")
        try field("group", &group, "The group that it concerns; absent: the whole node.")
        try field("text", &text, "What is wrong.")
        try field("advice", &advice, default: "", "What to do; absent if the text says it.")
        try field("since", &since, "When it began; absent in messages of agents.")
        try field(
            "preventsStart", &preventsStart, default: false,
            "Whether the agent could not start the node's server because of it.")
        try field(
            "followsRemoval", &followsRemoval, default: false,
            "Whether nothing is wrong yet: the text says what the removal of the node would cause.")
        try field(
            "addressChange", &addressChange,
            "With addressWrong: what has changed, if the command updateAddress would correct it.")
        try field(
            "unreached", &unreached, default: [],
            "The running members that the node's server cannot reach.")
        try field(
            "awaited", &awaited, default: [],
            "The other nodes whose return would end it.")
        try field(
            "blocksWrites", &blocksWrites, default: false,
            "With alarm: whether the engine accepts no writes because of it.")
        try field(
            "keepsVoting", &keepsVoting, default: false,
            "With serverSilent: whether the agent still reports the server's members, which go on voting."
        )
        var kindName = statedKind?.name
        try field(
            "kind", &kindName,
            "What exactly it is. With the subjects, it identifies the problem; absent: the text does."
        )
        if kindName != statedKind?.name { statedKind = kindName.map { ProblemKind($0) } }
        try field(
            "subjects", &subjects, default: [],
            "The names of what it concerns, the main one first.")
        try field(
            "measurements", &measurements, default: [],
            "Its numbers, at the time of the report.")
    }
}

extension ProblemMeasurement: WireObject {
    package static var zero: Self { Self("", 0) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("name", &name, "What is measured, with the unit at its end.")
        try field("value", &value, "The number.")
    }
}

extension NodeProblem.Code: WireWord { package static let words = JSONWords<Self>() }
extension NodeProblem.AddressChange: WireWord { package static let words = JSONWords<Self>() }
