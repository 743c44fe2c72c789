internal import MusterModel

// The old parts of the record of a change.

extension OldSteps {
    @inline(__always)
    mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("whole", &whole, "The step for the whole node; absent if there is none.")
        try field("steps", &byGroup, default: .zero, "The steps, in group order.")
    }
}

extension OldPhase {
    static var zero: Self { .rollingBack(.zero) }

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .rollingBack(var refusal):
            field.kind("rollingBack", "It failed. What it added is removed again.")
            try field("refusal", &refusal, "The reason.")
            field.set(&self, to: .rollingBack(refusal))
        }
    }
}
