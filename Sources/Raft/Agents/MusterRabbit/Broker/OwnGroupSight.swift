internal import MusterModel

/// What a broker sees of a group that RabbitMQ needs for itself.
struct OwnGroupSight: Hashable, Sendable {
    var kind: GroupKind
    var members: [NodeID]
    /// How many members must work.
    var needed: UInt32
    /// The last applied entry of each member that has answered.
    var applied: [NodeID: UInt64] = [:]
    /// The members that have not answered in time. All others do not run or are not connected.
    var silent: [NodeID] = []
    /// The brokers that run an empty server of the group, but are no members.
    var unlisted: [NodeID] = []
    /// Whether this broker is listed as a member, but has lost its data for the group.
    var isReset: Bool

    init(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) {
        let fields = try term.fields(5)
        kind = try GroupKind(fields[0])
        members = try fields[1].nodes()
        needed = UInt32(clamping: try fields[2].count())
        isReset = try fields[4].bool()
        for entry in try fields[3].elements() {
            let pair = try entry.fields(2)
            let node = try pair[0].node()
            guard members.contains(node) else {
                if case .tuple(let answer) = pair[1], answer.first == .integer(0) {
                    unlisted.append(node)
                }
                continue
            }
            if pair[1] == .atom("silent") {
                silent.append(node)
                continue
            }
            let answer = try pair[1].fields(2)
            // A broker that was reset may run a new group of the same name, all by itself.
            let isApart = try answer[1].nodes() == [node] && members.count > 1
            if !isApart { applied[node] = try answer[0].count() }
        }
    }
}
