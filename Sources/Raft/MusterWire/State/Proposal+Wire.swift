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

extension PlannedStop: WireObject {
    package static var zero: Self { Self(identity: .zero, serverStart: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try identity.visit(&field)
        try field("serverStart", &serverStart, "The start of its server; absent if unknown.")
        try field("awaySince", &awaySince, "When its stop was seen; absent if it was not.")
    }
}
