package import MusterModel

extension WaitingRequest: WireObject {
    package static var zero: Self {
        Self(.zero(.resume), correlation: "", since: .zero, until: .zero, refusal: .zero)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("request", &request.id, "The id of the request.")
        try field("principal", &request.principal, "Who asks.")
        try field("reason", &request.reason, "The reason in their words.")
        try field("validFor", &request.validFor, "How long after its append it is valid.")
        try field("membershipVersion", &request.onlyAt, "The required version; absent: any.")
        try field("overrides", &request.overrides, default: [], "The policies to override.")
        try field("riskedGroups", &request.riskedGroups, default: [], "The groups that it risks.")
        var stored = WaitingAction(request.action, oldType: oldType)
        try field("action", &stored, "What it asks for.")
        field.set(&request.action, to: stored.action)
        field.set(&oldType, to: stored.oldType)
        try field("sender", &request.sender, "The process that wrote it to the log.")
        try field("correlation", &correlation, default: "", "The correlation of its record.")
        try field("since", &since, "When it began to wait.")
        try field("until", &until, "The end of its validity.")
        try field("refusal", &refusal, "What it lacked at first.")
        try field("seq", &sequence, "The decision with which it began to wait.")
        try field(
            "unreported", &unreported,
            "The groups of its node whose members were not known then; absent if it had no groups.")
    }
}
