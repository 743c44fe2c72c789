package import MusterModel

extension ElectionSeries: WireObject {
    package static let shape = SchemaShape(
        "elections", "Elections in one group, each soon after the one before.")
    package static var zero: Self { Self(at: .zero, after: nil, lease: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("count", &count, "How many were observed.")
        try field("since", &since, "The first one.")
        try field("last", &last, "The last one.")
    }
}
