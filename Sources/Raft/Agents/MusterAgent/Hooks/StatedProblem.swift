internal import MusterModel
internal import MusterWire

/// An item of `alarms` or `warnings` in the output of `observe`.
struct StatedProblem: WireObject {
    private var kind = ""
    private var subjects: [String] = []
    private var measurements: [ProblemMeasurement] = []
    private var text = ""
    private var advice = ""

    static var zero: Self { Self() }

    /// The problems of a list in which each item is such an object, or only a text.
    static func problems(_ code: NodeProblem.Code, in list: JSONValue?) throws(JSONReadError)
        -> [NodeProblem]
    {
        guard let list else { return [] }
        var problems: [NodeProblem] = []
        for item in try list.array() {
            // Reading it as an object names the error of any other item.
            if let text = try? item.string() {
                problems.append(NodeProblem(untyped: code, text))
            } else {
                problems.append(try StatedProblem(reading: item).problem(code))
            }
        }
        return problems
    }

    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("kind", &kind, "What exactly it is, in a word for programs.")
        try field("subjects", &subjects, default: [], "The names of what it concerns.")
        try field("measurements", &measurements, default: [], "Its numbers.")
        try field("text", &text, "What is wrong.")
        try field("advice", &advice, default: "", "What to do.")
    }

    private func problem(_ code: NodeProblem.Code) -> NodeProblem {
        NodeProblem(
            code, kind: ProblemKind(kind), about: subjects, measured: measurements, text,
            advice: advice)
    }
}
