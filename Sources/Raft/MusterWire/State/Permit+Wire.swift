package import MusterModel

extension Permit: WireObject {
    package static let shape = SchemaShape("permit", "One owner's permission to stop a node.")
    package static var zero: Self { Self(id: .zero, claim: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("id", &id, "The id of the request that got it.")
        try claim.visit(&field)
        try field(
            "ending", &ending,
            "Always finished. Earlier releases wrote back for a permit that a restart ended.")
        try field("sender", &sender, "The process that asked for it.")
        try field("granted", &granted, "The seq of the decision that granted it.")
        try field(
            "stopsAwaited", &stopsAwaited, default: 0, "Only for the ending back; it has no effect."
        )
        try field(
            "lastStop", &lastStop, "When the server was last seen to stop; absent if it was not.")
        try field(
            "machineStart", &machineStart,
            "The boot of the machine at the grant; absent if unknown.")
        try field("finish", &finish, "Present once its owner has said that the work is finished.")
        try field(
            "renewal", &isRenewal, default: false,
            "Whether it renews a permit with its name.")
    }
}

extension Permit.Finish: WireObject {
    package static var zero: Self {
        Self(requests: [], at: .zero, settling: .zero, needsBoot: false)
    }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("requests", &requests, "The requests that are answered when the permit ends.")
        try field("at", &at, "When the owner said it.")
        try field("settling", &settling, "How long the server must run without a stop.")
        try field("needsBoot", &needsBoot, default: false, "Whether the machine must have booted.")
        try field(
            "steadySince", &steadySince, "When the settling time began; absent if it has not.")
    }
}

extension Permits: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("all", &all, "The permits, oldest first.")
        try field("run", &run, "The run whose end is the next stop; absent if none is seen.")
        try field("watchedSince", &watchedSince, "Only observations from after this moment count.")
    }
}

extension PermitGrant: WireObject {
    package static var zero: Self { Self(.zero, run: nil) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("permit", &permit, "The new permit.")
        try field("run", &run, "The run that a stop would end; absent if none is seen.")
        try field("harms", &harms, default: [], "The groups that pause, and the accepted harms.")
        try field(
            "unchecked", &unchecked,
            "Why the engine's own check was not asked; absent if it agreed.")
    }
}

extension ServerRun: WireObject {
    package static let shape = SchemaShape("serverRun", "One run of a node's server.")
    package static var zero: Self { Self(store: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&store)
        try field("serverStart", &serverStart, "The start of the server; absent if unknown.")
        try field("machineStart", &machineStart, "The boot of its machine; absent if unknown.")
        try field("process", &process, "The start of the node, where nothing better is known.")
    }
}
