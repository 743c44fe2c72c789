internal import MusterModel

// Events about the cluster and about requests.

extension ClusterEvent: EventPart {
    static let all: [Self] = [
        .policyConfigured(.zero), .identified(.zero),
        .timeGap(from: .zero, to: .zero, why: .silence), .frozen(silent: []), .calmed, .thawed,
        .blinded(.zero), .sighted, .paused(.zero), .resumed(why: .request), .forgotten,
        .pauseEnded(.zero, why: .request),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .policyConfigured(var policy):
            field.kind("policyConfigured", "The policy was configured.")
            try field("policy", &policy, "The complete policy.")
            field.set(&self, to: .policyConfigured(policy))
        case .identified(var engine):
            field.kind("clusterIdentified", "The engine's identity of the cluster was observed.")
            try field("engine", &engine, "The identity.")
            field.set(&self, to: .identified(engine))
        case .timeGap(var from, var to, var why):
            field.kind("timeGap", "No node was heard for a lease. Pending removals start again.")
            try field("from", &from, "The start of the gap.")
            try field("to", &to, "The end of the gap.")
            try field("why", &why, "The reason.")
            field.set(&self, to: .timeGap(from: from, to: to, why: why))
        case .frozen(var silent):
            field.kind("frozen", "So many members are silent that removals are suspended.")
            try field("silent", &silent, "The silent members.")
            field.set(&self, to: .frozen(silent: silent))
        case .calmed:
            field.kind("calmed", "The reason of the freeze is gone. It ends after a lease.")
        case .thawed: field.kind("thawed", "The freeze has ended.")
        case .blinded(var blindness):
            field.kind("blinded", "The manager may be blind. Removals are suspended.")
            try field("blind", &blindness, "The reason.")
            field.set(&self, to: .blinded(blindness))
        case .sighted:
            field.kind("sighted", "The manager was not blind for a lease. Deadlines start again.")
        case .paused(var interval):
            try field.kind("automationPaused", &interval, "Automation only observes for a while.")
            field.set(&self, to: .paused(interval))
        case .resumed(var why):
            field.kind("automationResumed", "The pause has ended.")
            try field("why", &why, "Whether a request ended it, or its time was over.")
            field.set(&self, to: .resumed(why: why))
        case .pauseEnded(var id, var why):
            field.kind("pauseEnded", "A pause with an id has ended. Others may remain.")
            try field("claim", &id, "Its id.")
            try field("why", &why, "What has ended it.")
            field.set(&self, to: .pauseEnded(id, why: why))
        case .forgotten: field.kind("clusterForgotten", "Only the history remains.")
        }
    }
}

extension RequestEvent: EventPart {
    static let all: [Self] = [
        .accepted(.zero, nil), .rejected(.zero, .zero, proofs: []), .completed(.zero, nil),
        .waits(.zero), .waitEnded(.zero, nil),
    ]

    mutating func visitCase<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        switch self {
        case .accepted(var id, var node):
            field.kind("requestAccepted", "A request was accepted.")
            try field("request", &id, "Its id.")
            try field("node", &node, "The node whose change carries it out; absent if none does.")
            field.set(&self, to: .accepted(id, node))
        case .rejected(var id, var refusal, var proofs):
            field.kind("requestRejected", "A request was rejected.")
            try field("request", &id, "Its id.")
            try field("refusal", &refusal, "The reason.")
            try field("proofs", &proofs, default: [], "The proofs for the groups.")
            field.set(&self, to: .rejected(id, refusal, proofs: proofs))
        case .completed(var id, var refusal):
            field.kind("requestCompleted", "An accepted request has ended.")
            try field("request", &id, "Its id.")
            try field("refusal", &refusal, "Why it failed; absent if it succeeded.")
            field.set(&self, to: .completed(id, refusal))
        case .waits(var waiting):
            try field.kind(
                "requestWaits", &waiting, "A request waits for evidence that is about to come.")
            field.set(&self, to: .waits(waiting))
        case .waitEnded(var id, var node):
            field.kind("requestWaitEnded", "It waits no longer. Its answer follows.")
            try field("request", &id, "Its id.")
            try field("node", &node, "Its node; absent if it is about the cluster.")
            field.set(&self, to: .waitEnded(id, node))
        }
    }
}
