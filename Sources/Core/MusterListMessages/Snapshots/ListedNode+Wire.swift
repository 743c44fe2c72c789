package import MusterFormat
package import MusterList
package import MusterValues

extension ListedNode: WireObject {
    package static var zero: Self { Self(.zero, at: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&name)
        try profile.visit(&field)
        try field("liveness", &liveness, default: .up, "Whether it runs.")
        try field("livenessSince", &livenessSince, "When its liveness last changed.")
        try field("started", &started, "The time of its last nodeUp.")
        try field("startPlace", &startPlace, "Where the log has that event.")
        try field("saidDown", &isSaidToBeDown, default: false, "Whether an event has made it down.")
        try field("heartbeats", &heartbeatKind, "What its heartbeats say; absent before the first.")
        try field("statements", &statements.all, default: [], "The last events about its state.")
        try field("formerProcesses", &formerProcesses, default: [], "Its last processes.")
        try field("rival", &rival, "Another process that waits for its name.")
        try field("displacement", &displacement, "Present if another node has its address or disk.")
        try field("seenUp", &seenUp, "When another node last reported it as up.")
        try field("leavingSince", &leavingSince, "When it asked to leave.")
        try field("memberSince", &memberSince, "The version that has added the member.")
        try field("synced", &isSynced, default: false, "Whether it is a member with the data.")
        try field("dataGivenUp", &isDataGivenUp, default: false, "Whether a copy may overwrite it.")
        try field(
            "dataUnconfirmed", &isDataUnconfirmed, default: false,
            "Whether it may have lost its data without saying so.")
        try field(
            "copyUnconfirmed", &isCopyUnconfirmed, default: false,
            "Whether its data is a copy of unconfirmed data.")
        try field(
            "newestData", &mayHaveNewestData, default: false,
            "Whether it may have writes that no source has.")
        try field("absentSince", &absentSince, "Since when it is down, suspect or displaced.")
        try field("excluded", &isExcluded, default: false, "Whether it joins only by request.")
        try field(
            "staysByRequest", &staysByRequest, default: false,
            "Whether an operator has cancelled its removal.")
        try field("copy", &copy, "Its open copy.")
        try field("failure", &failure, "Present if its last copy has failed.")
        try field("requests", &requests, default: [], "The requests that wait for its copy.")
        try field("refusal", &refusal, "Why it does not join or leave.")
        try field("removal", &removal, "Its pending removal.")
        try field("departure", &departure, "Its removal; absent for a member.")
        try field("replacement", &replacement, "The request that another node take its place.")
        try field("drains", &drains, default: .zero, "Its drains.")
        try field("holds", &holds, default: .zero, "Its holds.")
        try field("endedHolds", &endedHolds.all, default: [], "The holds that have ended lately.")
        try field("trail", &trail, "The newest decisions about it.")
    }
}

extension ListedNode.OpenCopy: WireObject {
    package static var zero: Self { Self(id: .zero, order: .zero, since: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("command", &id, "The id of the command.")
        try order.visit(&field)
        try field("since", &since, "When it was ordered.")
    }
}

extension ListedNode.Deadline: WireObject {
    package static var zero: Self { Self(since: .zero, due: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("since", &since, "When the delay last started in full.")
        try field("due", &due, "When it ends.")
        try field("blocked", &blocked, "What keeps the member although it is down.")
    }
}

extension ListedNode.Departure: WireObject {
    package static var zero: Self { Self(at: .zero, why: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("at", &at, "When it was removed.")
        try field("why", &why, "The reason.")
    }
}

extension Statements: WireObject, WireMapValue {
    /// The node that they are about.
    package typealias WireKey = NodeID

    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("statements", &all, "The last events about its state.")
    }
}

extension Statements.Entry: WireObject {
    package static var zero: Self { Self(.zero, at: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try statement.visit(&field)
        try place.visit(&field)
    }
}
