package import MusterModel

extension Inventory: WireObject {
    package static let shape = SchemaShape("inventory", "What a node's disk is to its engine.")
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("ids", &ids, default: [], "The engine's ids of the node's members.")
        try field("protected", &protected, default: [], "The groups that the engine places itself.")
        try field(
            "listed", &isListed, default: false,
            "Whether the protected groups are known, even if there are none. Leave it out if a removal loses no copy in this engine."
        )
    }
}

extension Inventory.MemberID: WireObject {
    package static var zero: Self { Self("", store: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("id", &id, "The engine's id.")
        try field(&store)
    }
}

extension ProtectedGroups: WireObject {
    package static let shape = SchemaShape(
        "protectedGroups", "Protected groups with copies on the same nodes.")
    package static var zero: Self { Self("", copies: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("names", &names, "The first of their names.")
        try field("count", &count, "How many they are.")
        try field("copies", &copies, "The nodes whose copies are up to date.")
        try field("behind", &behind, default: [], "The nodes whose copies are not.")
        try field("needed", &needed, "How many copies must work.")
        try field(
            "outlivesRemoval", &outlivesRemoval, default: false,
            "Whether a node still serves its copies after its removal.")
        try field("kind", &kind, default: "", "What the engine calls such a group.")
        try field(
            "storage", &storage,
            "Where the copies are kept. If it is absent, a restart counts as the loss of a copy.")
        try field(
            "belongsToEngine", &belongsToEngine, default: false,
            "Whether the engine itself needs the group, as it needs the one with its metadata.")
        try field("wanted", &wanted, "How many copies the engine's settings ask for.")
        try field(
            "proved", &isProved, default: false,
            "Whether each of `copies` has reached a position that the group had.")
    }
}
