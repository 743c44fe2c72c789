internal import MusterModel

// Events about steps and commands.

extension StepEvent: EventPart {
    static let all: [Self] = [
        .started(.zero, nil, .clear), .blocked(.zero, nil, .zero, proof: nil),
        .done(.zero, nil, .clear, next: nil), .failed(.zero, nil, .clear, .zero),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .started(var node, var group, var step):
            try field.kind("stepStarted", &node, &group, "A step in a new group, or another step.")
            try field("step", &step, "The step.")
            field.set(&self, to: .started(node, group, step))
        case .blocked(var node, var group, var refusal, var proof):
            try field.kind("stepBlocked", &node, &group, "Why a step cannot start, if it changed.")
            try field("refusal", &refusal, "The reason.")
            try field("proof", &proof, "The proof.")
            field.set(&self, to: .blocked(node, group, refusal, proof: proof))
        case .done(var node, var group, var step, var next):
            try field.kind("stepDone", &node, &group, "The effect was observed or is not needed.")
            try field("step", &step, "The step.")
            try field("next", &next, "The next step; absent if there is none.")
            field.set(&self, to: .done(node, group, step, next: next))
        case .failed(var node, var group, var step, var refusal):
            try field.kind("stepFailed", &node, &group, "A step failed and is not repeated.")
            try field("step", &step, "The step.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .failed(node, group, step, refusal))
        }
    }
}

extension CommandEvent: EventPart {
    static let all: [Self] = [
        .issued(.zero, proofs: []), .reported(.zero, .zero, nil),
        .failed(.zero, .zero, nil, .zero, notBefore: .zero), .inDoubt(.zero, .zero, nil),
        .doubtResolved(.zero, .zero, nil, effect: false), .observationAsked(.zero),
        .addressAsked(.zero, nil), .addressSettled(.zero, nil),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .issued(var command, var proofs):
            field.kind(
                "commandIssued",
                "A command. Its id consists of the decision's seq, the index of this event and the decision's hash."
            )
            try field("command", &command, "The command.")
            try field("proofs", &proofs, default: [], "The proofs for the changed groups.")
            field.set(&self, to: .issued(command, proofs: proofs))
        case .reported(var id, var node, var group):
            try field.outcome(
                "commandReported", &id, &node, &group,
                "The executor reports success. The effect must still be observed.")
            field.set(&self, to: .reported(id, node, group))
        case .failed(var id, var node, var group, var failure, var notBefore):
            try field.outcome(
                "commandFailed", &id, &node, &group, "The command failed without effect.")
            try failure.visit(&field)
            try field("notBefore", &notBefore, "The earliest time of the next attempt.")
            field.set(&self, to: .failed(id, node, group, failure, notBefore: notBefore))
        case .inDoubt(var id, var node, var group):
            try field.outcome(
                "commandInDoubt", &id, &node, &group,
                "The outcome is unknown. The group is not changed until it was observed.")
            field.set(&self, to: .inDoubt(id, node, group))
        case .doubtResolved(var id, var node, var group, var effect):
            try field.outcome(
                "doubtResolved", &id, &node, &group, "The unknown outcome was observed.")
            try field("effect", &effect, "Whether the command had its effect.")
            field.set(&self, to: .doubtResolved(id, node, group, effect: effect))
        case .observationAsked(var command):
            field.kind("observationAsked", "A new view of a group is requested.")
            try field("command", &command, "The command.")
            field.set(&self, to: .observationAsked(command))
        case .addressAsked, .addressSettled: try visitAddress(&field)
        }
    }

    private mutating func visitAddress<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .addressAsked(var command, var request):
            field.kind("addressAsked", "An agent is to correct the address of its node.")
            try field("command", &command, "The command.")
            try field("request", &request, "The request that asks for it; absent for automation.")
            field.set(&self, to: .addressAsked(command, request))
        case .addressSettled(var node, var refusal):
            try field.kind("addressSettled", &node, "The correction of an address has ended.")
            try field("refusal", &refusal, "Why it failed; absent if it succeeded.")
            field.set(&self, to: .addressSettled(node, refusal))
        default: preconditionFailure("another event: \(self)")
        }
    }
}

extension FieldVisitor {
    /// An event about one group of a node, or about the whole node.
    @inline(__always)
    fileprivate mutating func kind(
        _ word: StaticString, _ node: inout NodeID, _ group: inout GroupID?, _ about: StaticString
    ) throws(Failure) {
        try kind(word, &node, about)
        try callAsFunction("group", &group, "The group; absent if it is about the whole node.")
    }

    /// An event about the outcome of a command.
    @inline(__always)
    fileprivate mutating func outcome(
        _ word: StaticString, _ id: inout CommandID, _ node: inout NodeID, _ group: inout GroupID?,
        _ about: StaticString
    ) throws(Failure) {
        kind(word, about)
        try callAsFunction("command", &id, "The command.")
        try callAsFunction(&node)
        try callAsFunction("group", &group, "The group; absent if it is about the whole node.")
    }
}
