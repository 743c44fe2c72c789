package import MusterModel

extension KnownPermit: WireObject {
    package static let shape = SchemaShape("knownPermit", "A permit as agents know it.")
    package static var zero: Self { Self(.zero, of: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("id", &id, "The id of the request that got it.")
        try field("owner", &owner, "Who may stop the node.")
        try field("ending", &ending, "What ends it before it expires.")
        try field("since", &since, "When it was granted.")
        try field("until", &until, "When it expires.")
        try field("name", &name, "What its owner calls the work.")
        try field("sudoUser", &sudoUser, "Who has become the owner with sudo.")
    }
}
