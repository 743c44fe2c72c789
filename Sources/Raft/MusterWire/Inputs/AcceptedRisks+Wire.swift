package import MusterModel

extension AcceptedRisks: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "protected", &overridesProtection, default: false,
            "Whether groups that can never do without the node may lose their copy.")
        try field("groups", &groups, default: [], "The groups or kinds that may lose anything.")
    }
}
