package import MusterModel

extension Proposal: WireObject {
    package static var zero: Proposal {
        Proposal(
            id: .zero, rule: .join, node: .zero, action: .remove(node: .zero), since: .zero,
            withheld: nil)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("proposal", &id, "The seq of the decision that contains it.")
        try field("rule", &rule, "The rule.")
        try field(&node)
        try field("action", &action, "The request that an approval carries out.")
        try field("since", &since, "When it was made.")
        try field("withheld", &withheld, "Why it cannot be approved; absent if it can.")
    }
}

extension Proposal.Past: WireObject {
    package static var zero: Self { Self(id: .zero, why: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("proposal", &id, "The seq of the decision that contains it.")
        try field("why", &why, "Why it can no longer be approved.")
    }
}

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

extension Blindness: WireObject {
    package static let shape = SchemaShape("blindness", "Why the manager may be blind.")
    package static var zero: Blindness { Blindness(kind: .fleet, count: 0, of: 0) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "kind", &kind,
            "fleet: many of its nodes became silent at the same time. lag: it reads records more than a lease late."
        )
        try field("count", &count, "The number of silent nodes, or the lag in milliseconds.")
        try field("of", &of, "The number of its nodes, or the allowed lag in milliseconds.")
    }
}

extension PlannedStop: WireObject {
    package static var zero: Self { Self(identity: .zero, serverStart: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try identity.visit(&field)
        try field("serverStart", &serverStart, "The start of its server; absent if unknown.")
        try field("awaySince", &awaySince, "When its stop was seen; absent if it was not.")
    }
}
