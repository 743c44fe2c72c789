package import MusterModel

extension LastCopies: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("missing", &missing, default: [], "The earlier disks that have last copies.")
        try field("givenUp", &givenUp, default: [], "What people have given up.")
        try field("risks", &risks, default: .zero, "What such requests have accepted.")
    }
}

extension LastCopies.Disk: WireObject {
    package static let shape = SchemaShape("lastCopies", "The last copies on one disk.")
    package static var zero: Self { Self(.zero, groups: []) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&store)
        try field("groups", &groups, "The groups of which no other disk has a working copy.")
    }
}

extension LastCopies.Waiver: WireObject {
    package static var zero: Self { Self([], by: nil, risks: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("disks", &disks, "The last copies that the manager knows.")
        try field("by", &principal, "Who has given them up.")
        try field("risks", &risks, "What the request has accepted.")
    }
}
