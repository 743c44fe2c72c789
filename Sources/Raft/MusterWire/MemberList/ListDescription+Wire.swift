package import MusterModel

extension ListDescription: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(
            "origin", &origin, "Where the data comes from; absent until the cluster is founded.")
        try field(
            "awaitsConfirmation", &awaitsConfirmation, default: false,
            "Whether an operator has to confirm the restored list.")
        try field("raftReport", &raftReport, "The report of a Raft group that suspends changes.")
        try field("outageEnd", &outageEnd, "When the last outage of many members has ended.")
        try field(
            "recentEvents", &recentEvents, default: [],
            "The digests of the last lifecycle events, oldest first.")
        try field(
            "announcements", &announcements, default: [],
            "The announcements that may not be published yet, oldest first.")
    }
}

extension ListDescription.RaftReport: WireObject {
    package static var zero: Self { Self(node: .zero, at: .zero) }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field(&node)
        try field("at", &at, "The time of the report.")
    }
}

extension Listing: WireObject {
    package static var zero: Self { Self() }

    package mutating func visit<V: FieldVisitor>(_ field: inout V) throws(V.Failure) {
        try field("memberSince", &memberSince, "The version that has added the member.")
        try field("synced", &isSynced, default: false, "Whether it has the data.")
        try field("copy", &copy, "The command of its open copy.")
        try field("failure", &failure, "Present if its last copy has failed.")
        try field("requests", &requests, default: [], "The requests that wait for its copy.")
        try field("excluded", &isExcluded, default: false, "Whether it joins only by request.")
        try field("departure", &departure, "Its removal; absent for a member.")
    }
}

extension ListDescription.Origin: WireWord { package static let words = JSONWords<Self>() }
extension Policy.MembershipSource: WireWord { package static let words = JSONWords<Self>() }
extension Policy.LivenessSource: WireWord { package static let words = JSONWords<Self>() }
extension Policy.Sync: WireWord { package static let words = JSONWords<Self>() }
