package import MusterModel

extension PermitSpan: WireObject {
    package static let shape = SchemaShape("permitSpan", "For how long somebody may stop a node.")
    package static var zero: Self { Self(since: .zero, until: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("since", &since, "When the newest permit was granted.")
        try field("until", &until, "When the last permit expires.")
    }
}
