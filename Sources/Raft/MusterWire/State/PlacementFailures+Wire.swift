package import MusterModel

extension PlacementFailures: WireObject {
    package static let shape = SchemaShape(
        "distrust", "The failures of a node since its last success.")
    package static var zero: PlacementFailures {
        PlacementFailures(.zero, at: .zero, after: nil, Policy())
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("count", &count, "How many attempts have failed in a row.")
        try field("last", &last, "The last failure that counted.")
        try field("until", &until, "The end of its pause.")
        try field("refusal", &refusal, "Why the last attempt failed.")
        try field("trial", &trial, "When it got a leadership as its trial; absent if it has not.")
    }
}

extension GivenLeadership: WireObject {
    package static var zero: Self { Self(node: .zero, since: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("since", &since, "The end of the move.")
    }
}
