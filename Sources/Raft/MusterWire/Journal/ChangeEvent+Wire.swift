internal import MusterModel

// Events about changes: proposed, planned and in progress.

extension ProposalEvent: EventPart {
    static let all: [Self] = [
        .withheld(.join, .zero, .remove(node: .zero), .zero, proofs: []),
        .proposed(.join, .zero, .remove(node: .zero), proofs: []), .ended(.join, .zero, nil),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .withheld(var rule, var node, var action, var refusal, var proofs):
            field.kind("changeWithheld", "Automation may not make this change.")
            try field("rule", &rule, "The rule.")
            try field(&node)
            try field("action", &action, "The request that would make the change.")
            try field("refusal", &refusal, "The reason.")
            try field("proofs", &proofs, default: [], "The proofs for the groups.")
            field.set(&self, to: .withheld(rule, node, action, refusal, proofs: proofs))
        case .proposed(var rule, var node, var action, var proofs):
            field.kind("changeProposed", "The change waits for an approval.")
            try field("rule", &rule, "The rule.")
            try field(&node)
            try field("action", &action, "The request that would make the change.")
            try field("proofs", &proofs, default: [], "The proofs for the groups.")
            field.set(&self, to: .proposed(rule, node, action, proofs: proofs))
        case .ended(var rule, var node, var refusal):
            field.kind("proposalEnded", "A proposal has ended.")
            try field("rule", &rule, "The rule.")
            try field(&node)
            try field("refusal", &refusal, "Why it no longer applies; absent if it was approved.")
            field.set(&self, to: .ended(rule, node, refusal))
        }
    }
}

extension RemovalEvent: EventPart {
    static let all: [Self] = [
        .scheduled(.zero, store: .zero, due: .zero), .rescheduled(.zero, due: .zero, why: .gap),
        .cancelled(.zero, why: .heard), .blocked(.zero, .zero, proofs: []),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .scheduled(var node, var store, var due):
            try field.kind("removalScheduled", &node, "The silent node will be removed.")
            try field(&store)
            try field("due", &due, "The deadline.")
            field.set(&self, to: .scheduled(node, store: store, due: due))
        case .rescheduled(var node, var due, var why):
            try field.kind("removalRescheduled", &node, "The removal has a new deadline.")
            try field("due", &due, "The deadline.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .rescheduled(node, due: due, why: why))
        case .cancelled(var node, var why):
            try field.kind("removalCancelled", &node, "The pending removal was cancelled.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .cancelled(node, why: why))
        case .blocked(var node, var refusal, var proofs):
            try field.kind("removalBlocked", &node, "Why the removal cannot start, if it changed.")
            try field("refusal", &refusal, "The reason.")
            try field("proofs", &proofs, default: [], "The proofs for the groups.")
            field.set(&self, to: .blocked(node, refusal, proofs: proofs))
        }
    }
}

extension ChangeEvent: EventPart {
    static let all: [Self] = [
        .started(.zero, proofs: []), .stalled(.zero, .zero, retryAt: .zero),
        .superseded(.zero, by: .join), .ended(.zero, nil),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .started(var change, var proofs):
            field.kind("sagaStarted", "A change of membership starts.")
            try field("saga", &change, "The change with its first steps.")
            try field("proofs", &proofs, default: [], "The proofs for the groups.")
            field.set(&self, to: .started(change, proofs: proofs))
        case .stalled(var node, var refusal, var retryAt):
            try field.kind("sagaStalled", &node, "It waits for a request, a new start or retryAt.")
            try field("refusal", &refusal, "The reason.")
            try field("retryAt", &retryAt, "The time of the next automatic attempt.")
            field.set(&self, to: .stalled(node, refusal, retryAt: retryAt))
        case .superseded(var node, var kind):
            try field.kind("sagaSuperseded", &node, "Another change replaces this one.")
            try field("by", &kind, "The kind of the new change.")
            field.set(&self, to: .superseded(node, by: kind))
        case .ended(var node, var refusal):
            try field.kind("sagaEnded", &node, "The change has ended.")
            try field("refusal", &refusal, "Why it failed; absent if it succeeded.")
            field.set(&self, to: .ended(node, refusal))
        }
    }
}
