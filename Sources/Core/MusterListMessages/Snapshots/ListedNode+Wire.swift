package import MusterFormat
package import MusterList
import MusterValues

extension ListedNode: WireObject {
    package static var zero: Self { Self(.zero, at: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&name)
        try profile.visit(&field)
        try field("liveness", &liveness, default: .up, "Whether it runs.")
        try field("livenessSince", &livenessSince, "When its liveness last changed.")
        try field("started", &started, "The time of its last nodeUp.")
        try field("seenUp", &seenUp, "When another node last reported it as up.")
        try field("leavingSince", &leavingSince, "When it asked to leave.")
        try field("memberSince", &memberSince, "The version that has added the member.")
        try field("synced", &isSynced, default: false, "Whether it is a member with the data.")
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
