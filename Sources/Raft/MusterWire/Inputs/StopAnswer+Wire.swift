package import MusterModel

extension StopQuestion: WireObject {
    package static var zero: Self { Self(asked: .zero, needsCheck: false) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("asked", &asked, "The time of the decision that asks. The answer repeats it.")
        try field(
            "needsCheck", &needsCheck, default: false,
            "Whether the answer needs the engine's own check.")
    }
}

extension StopAnswer: WireObject {
    package static let shape = SchemaShape(
        "stopAnswer", "What an agent has observed after it read the question about a stop.")
    package static var zero: Self { Self(to: .zero, server: .unknown) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("question", &question, "The member asked of the question.")
        try field("age", &age, "How long ago the observation began.")
        try field("server", &server, "Whether the node's server runs.")
        try field(
            "serverStart", &serverStart, "A number that differs after each start of the server.")
        try field("machineStart", &machine.start, "A number that differs after each boot.")
        try field(
            "shutsDown", &machine.shutsDown, default: false, "Whether a shutdown is scheduled.")
        try field("check", &check, "The engine's own check, if the question needs it.")
    }
}

extension EngineCheck: WireObject {
    package static var zero: Self { .answered() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "result", &result,
            "answered: harms is all that the engine has found. refused: it forbids the stop. unavailable: it cannot be asked."
        )
        try field("harms", &harms, default: [], "What the stop would do.")
        try field("detail", &detail, default: "", "The reason for refused or unavailable.")
    }
}

extension Harm: WireObject {
    package static let shape = SchemaShape("harm", "What a stop would do to groups of one kind.")
    package static var zero: Self { Self(.majority, kind: "", names: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "effect", &effect,
            "They lose their majority, are short of copies already, lose data, or only pause.")
        try field("kind", &kind, default: "", "What the engine calls such a group.")
        try field("names", &names, "The first of their names.")
        try field("count", &count, "How many they are.")
    }
}
