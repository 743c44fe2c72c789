internal import MusterModel
package import MusterWire

/// A member in etcd's list.
package struct EtcdMember: Hashable, Sendable {
    package var id: UInt64
    /// Empty until the member was started for the first time.
    package var name: String
    package var peers: [String]
    package var clients: [String]
    package var isLearner: Bool

    /// Reads an element of the list in etcd's answer.
    package init(reading value: JSONValue) throws(JSONReadError) {
        var object = try value.object()
        id = try object.required("ID").integer()
        name = try object.member("name")?.string() ?? ""
        peers = try object.member("peerURLs").map([String].init(reading:)) ?? []
        clients = try object.member("clientURLs").map([String].init(reading:)) ?? []
        isLearner = try object.member("isLearner")?.bool() ?? false
    }

    /// What Raft knows of a member.
    struct Seat: Hashable, Sendable {
        var id: UInt64
        var isLearner: Bool
    }

    var seat: Seat { Seat(id: id, isLearner: isLearner) }

    /// The id as shown by etcd's tools and metrics.
    package var hex: String { String(id, radix: 16) }

    static func list(_ object: inout JSONObject) throws(JSONReadError) -> EtcdMemberList {
        var header = try object.required("header").object()
        let members = try object.member("members")?.array().read(EtcdMember.init(reading:)) ?? []
        return EtcdMemberList(
            source: try header.required("member_id").integer(),
            members: members.sorted { $0.id < $1.id })
    }
}

/// The member list in the memory of one member, sorted by id.
struct EtcdMemberList: Hashable, Sendable {
    /// The member that answered.
    var source: UInt64
    var members: [EtcdMember]
}
