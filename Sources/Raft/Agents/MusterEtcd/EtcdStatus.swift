internal import MusterModel
package import MusterWire

/// The status that a member reports about itself.
///
/// etcd omits fields that are zero, false or empty.
package struct EtcdStatus: Hashable, Sendable {
    var cluster: UInt64
    var member: UInt64
    var term: UInt64
    /// The leader that it knows; 0 if it knows none.
    var leader: UInt64
    /// The last entry that it knows to be committed.
    var index: UInt64
    var applied: UInt64
    /// The number of changes of its keys.
    var revision: UInt64
    var isLearner: Bool
    /// The version of the server, for example `3.5.30`; empty if it does not say it.
    var version: String
    /// What the member reports as wrong, in its words, such as active alarms. The separate API for
    /// alarms is not used, because it writes a Raft entry for each request.
    var errors: [String] = []

    /// Reads etcd's answer.
    package init(reading object: inout JSONObject) throws(JSONReadError) {
        var header = try object.required("header").object()
        cluster = try header.required("cluster_id").integer()
        member = try header.required("member_id").integer()
        revision = try header.member("revision")?.integer() ?? 0
        leader = try object.member("leader")?.integer() ?? 0
        index = try object.member("raftIndex")?.integer() ?? 0
        term = try object.member("raftTerm")?.integer() ?? 0
        applied = try object.member("raftAppliedIndex")?.integer() ?? index
        isLearner = try object.member("isLearner")?.bool() ?? false
        version = try object.member("version")?.string() ?? ""
        errors = try object.member("errors").map([String].init(reading:)) ?? []
    }

    /// The same as problems. Each member has its own alarm, but the text is reported once.
    func problems(in group: GroupID) -> [NodeProblem] {
        // A missing leader is no alarm: the report of the group shows it.
        errors.prefix(32).filter { $0 != "etcdserver: no leader" }.map { error in
            // An alarm has the form `memberID:12 alarm:NOSPACE`.
            let alarm = error.split(separator: " ").first { $0.hasPrefix("alarm:") }?.dropFirst(6)
            guard let alarm else {
                return NodeProblem(
                    .alarm, kind: "statusError", group: group,
                    "etcd says: \(error.cut(toBytes: 300))")
            }
            let text = "etcd's alarm \(alarm.description.cut(toBytes: 100)) is on"
            // Every member lists the alarms of all members.
            let isOwn = error.split(separator: " ").contains("memberID:\(member)")
            return switch alarm {
            case "NOSPACE":
                NodeProblem(
                    .noSpace, kind: "quotaUsedUp", group: group,
                    text + ": its space is used up, and it accepts no writes",
                    advice:
                        "free space with `etcdctl compact REVISION` (`etcdctl endpoint status -w json` "
                        + "shows the revision) and `etcdctl defrag --cluster`, or raise "
                        + "--quota-backend-bytes, then run `etcdctl alarm disarm`")
            case "CORRUPT":
                NodeProblem(
                    isOwn ? .corrupt : .alarm, kind: "dataDiffers", group: group,
                    text + ": the data of the members differs",
                    advice:
                        "etcd adds no member while it is on, so remove the member whose data is wrong "
                        + "(`etcdctl endpoint hashkv --cluster` compares them), then run "
                        + "`etcdctl alarm disarm`, and then add a node")
            default:
                NodeProblem(.alarm, kind: "engineAlarm", about: [String(alarm)], group: group, text)
            }
        }
    }
}
