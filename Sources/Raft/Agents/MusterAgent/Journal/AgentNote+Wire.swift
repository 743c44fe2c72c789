internal import MusterModel
package import MusterWire

extension AgentNote: WireUnion {
    package static let tag: StaticString? = "note"
    package static let cases = JSONWords<Self>(
        [
            .began(.zero, executor: .zero, action: "", notAfter: .zero), .ended(.zero, .zero),
            .reported(.zero), .permits([]),
        ].map { ("\($0.kind)", $0) })

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .began(var id, var executor, var action, var notAfter):
            field.kind("began", "The command is about to be carried out.")
            try field("command", &id, "Its id.")
            try executor.visit(&field)
            try field("action", &action, "Its kind.")
            try field("notAfter", &notAfter, "Its deadline to start.")
            field.set(&self, to: .began(id, executor: executor, action: action, notAfter: notAfter))
        case .ended(var id, var outcome):
            field.kind("ended", "The command has ended.")
            try field("command", &id, "Its id.")
            try outcome.visit(&field)
            field.set(&self, to: .ended(id, outcome))
        case .reported(var id):
            field.kind("reported", "The result was published and acknowledged.")
            try field("command", &id, "The id of the command.")
            field.set(&self, to: .reported(id))
        case .permits(var known):
            field.kind("permits", "The permits in the cluster have changed.")
            try field("permits", &known, "All of them.")
            field.set(&self, to: .permits(known))
        }
    }
}

extension CommandOutcome: WireUnion {
    package static let tag: StaticString? = "result"
    package static let cases = JSONWords<Self>(
        [.succeeded(detail: ""), .failed(.zero, detail: ""), .unknown(detail: "")]
            .map { ("\($0.kind)", $0) })

    package mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .succeeded(var detail, var index):
            field.kind("succeeded", "It succeeded.")
            try field("detail", &detail, "What the executor says.")
            try field("index", &index, "For a copy: the last entry of the copied data.")
            field.set(&self, to: .succeeded(detail: detail, index: index))
        case .failed(var failure, var detail):
            field.kind("failed", "It failed without an effect.")
            try field("detail", &detail, "What the executor says.")
            try failure.visit(&field)
            field.set(&self, to: .failed(failure, detail: detail))
        case .unknown(var detail):
            field.kind("unknown", "Nobody knows whether it had an effect.")
            try field("detail", &detail, "What the executor says.")
            field.set(&self, to: .unknown(detail: detail))
        }
    }
}
