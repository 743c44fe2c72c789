internal import MusterModel
internal import MusterRuntime
internal import MusterWire

/// What a program gets for a command: its environment and its standard input.
package struct HookCall: Sendable {
    let program: String
    /// All variables, as `NAME=VALUE`.
    let variables: [String]
    let input: [UInt8]

    package static let path = "PATH=/usr/sbin:/usr/bin:/sbin:/bin"

    /// - Parameters:
    ///   - data: the data directory of the agent's node.
    ///   - view: the leader's current view of the group, if the command changes the group.
    ///   - kind: the kind of command, if it is not that of the command itself.
    /// - Throws: why the program may not be run.
    /// - Returns: nil if there is no program.
    init?(
        _ work: Work, in folder: HookFolder, data: String, view: LeaderView?, as kind: String? = nil
    ) throws(LocalProblem) {
        let action = work.command.action
        guard let (program, form) = try folder.program(for: kind ?? action.name) else { return nil }
        self.program = program
        variables =
            [Self.path] + Self.variables(work, kind ?? action.name, data: data, form: form)
            + Self.list(work.members)
        let record = CommandRecord(
            cluster: work.cluster, id: work.id, command: work.command, correlation: "")
        var json = record.json()
        if form == .allMembers, let view {
            json.removeLast()
            json += Array(",\"members\":\(Self.wanted(work, view))}".utf8)
        }
        input = json + [UInt8(ascii: "\n")]
    }

    private static func variables(
        _ work: Work, _ kind: String, data: String, form: HookFolder.Form
    ) -> [String] {
        let command = work.command
        var variables = [
            "MUSTER_CLUSTER=\(work.cluster)", "MUSTER_COMMAND=\(work.id)", "MUSTER_ACTION=\(kind)",
            "MUSTER_NODE=\(command.node)", "MUSTER_STORE=\(command.store)", "MUSTER_DATA=\(data)",
            state(in: data),
        ]
        if let id = work.memberID ?? Surroundings.id(inName: command.node) {
            variables += variable("MUSTER_ID", id)
        }
        if work.keepsOldData, !command.wipes { variables.append("MUSTER_KEEP_DATA=1") }
        // One server serves all groups.
        if let group = command.group, form != .server { variables.append("MUSTER_GROUP=\(group)") }
        if let address = work.address { variables += variable("MUSTER_ADDRESS", address) }
        return variables
    }

    /// The variables of the program `observe`, without the names and the address of the node.
    static func ofObservation(data: String, _ known: Surroundings) -> [String] {
        let store = known.own.map { ["MUSTER_STORE=\($0.store)"] } ?? []
        return [path, "MUSTER_DATA=" + data, state(in: data)] + store + list(known.members)
    }

    /// The variables of the program `checkStop`, without the cluster and the agent's own address.
    static func of(_ check: StopCheck, data: String) -> [String] {
        [path, "MUSTER_DATA=" + data, state(in: data)] + check.variables + permits(check.known)
    }

    /// The variable with the voters that may stop at any moment; nothing if there are none.
    static func permits(_ known: Surroundings) -> [String] {
        let names = known.permitted.map { JSONString.quoted($0.text) }
        return names.isEmpty ? [] : ["MUSTER_PERMITTED=[" + names.joined(separator: ",") + "]"]
    }

    /// The variable with a path that belongs to the hooks, and does not count as data.
    private static func state(in data: String) -> String { "MUSTER_STATE=\(data)/muster-state" }

    /// The variable with the addresses of the group's members; nothing if none is known.
    static func list(_ members: SortedMap<NodeID, String>) -> [String] {
        if members.isEmpty { return [] }
        let pairs = members.map { name, address in
            "\(JSONString.quoted(name.text)):\(JSONString.quoted(address))"
        }
        return ["MUSTER_MEMBERS={" + pairs.joined(separator: ",") + "}"]
    }

    /// The variable with the address of the agent's own node; nothing if it has none.
    static func own(_ address: String) -> [String] {
        address.isEmpty ? [] : variable("MUSTER_OWN_ADDRESS", address)
    }

    /// A variable cannot contain a zero.
    static func variable(_ name: String, _ value: String) -> [String] {
        value.utf8.contains(0) ? [] : [name + "=" + value]
    }

    /// All members that the group has after the command, as a JSON array.
    private static func wanted(_ work: Work, _ view: LeaderView) -> String {
        let (node, action) = (work.command.node, work.command.action)
        var roles = SortedMap<NodeID, MemberRole>()
        for seen in view.members { roles[seen.member.node] = seen.member.role }
        switch action {
        case .addMember(let role): roles[node] = role.member
        case .promoteMember: roles[node] = .voter
        case .demoteMember: roles[node] = .learner
        case .removeMember: roles[node] = nil
        case .prepareNode, .syncGroup, .startMember, .stopMember, .transferLeadership,
            .observeGroup, .updateAddress:
            break
        }
        let members = roles.map { name, role in
            let address = name == node ? work.address : work.members[name]
            let place = address.map { ",\"address\":\(JSONString.quoted($0))" } ?? ""
            return
                "{\"node\":\(JSONString.quoted(name.text)),\"role\":\"\(role.rawValue)\"\(place)}"
        }
        return "[" + members.joined(separator: ",") + "]"
    }
}
