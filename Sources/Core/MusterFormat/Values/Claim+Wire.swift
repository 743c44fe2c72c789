package import MusterValues

extension Claim: WireObject {
    package static let shape = SchemaShape("interval", "A hold or a pause: its time and reason.")
    package static var zero: Self { Self(since: .zero, until: .zero, principal: .zero, reason: "") }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("since", &since, "Its start.")
        try field("until", &until, "Its end.")
        try field("principal", &principal, "Who asked for it.")
        try field("reason", &reason, "The reason in their words.")
        try field("sudoUser", &sudoUser, "Who has become the principal with sudo.")
        try field("name", &name, "What its owner calls the work.")
        try field(
            "claim", &id, "The id of a hold or a pause; one of them can be without.")
    }
}

extension ClaimEnd: WireObject {
    package static var zero: Self { Self(at: .zero, why: .back) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("at", &at, "When it has ended.")
        try field("why", &why, "What has ended it.")
    }
}

extension EndedHolds.Entry: WireObject {
    package static var zero: Self { Self(permit: nil, owner: nil, end: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("permit", &permit, "The id of the permit; absent for a hold or a drain.")
        try field("owner", &owner, "Who had it; absent for a drain.")
        try field("end", &end, "Its end.")
    }
}

extension Claims: WireForm {
    package static var zero: Self { Self() }

    package init(reading value: JSONValue) throws(JSONReadError) {
        self.init()
        for claim in try [Claim](reading: value) { self[claim.id] = claim }
    }

    package func write(to writer: inout JSONWriter) { all.write(to: &writer) }

    package static func schema(_ shapes: SchemaShapes) -> SchemaNode { [Claim].schema(shapes) }
}
