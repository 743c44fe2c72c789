internal import MusterModel
internal import MusterWire

/// What the program `observe` prints, before the engine's ids have become names.
struct StatedObservation {
    /// Without groups.
    private var plain: NodeObservation
    private var groups: [StatedReport]
    private var protected: [StatedProtection]?
    private var unreached: [StatedMember]
    /// The name under which the observed server takes part in its groups; nil if it states none.
    private var serverName: NodeID?

    /// The id of the node's own member; nil if it states none.
    var id: String? { plain.id }

    init(reading value: JSONValue) throws(JSONReadError) {
        var object = try value.object()
        plain = NodeObservation(blank: try object.required("blank").bool())
        plain.engine = try object.member("engine").map(EngineIdentity.init(reading:))
        plain.list = try object.member("list").map([NodeGroup].init(reading:)) ?? []
        groups = try object.member("groups").map([StatedReport].init(reading:)) ?? []
        plain.member = try object.member("member")?.string()
        // A hook whose views have names may print anything else as its id.
        plain.id = try? object.member("id").map(NodeID.init(reading:))?.text
        protected = try object.member("protected").map([StatedProtection].init(reading:))
        unreached = try object.member("unreached").map([StatedMember].init(reading:)) ?? []
        serverName = try object.member("serverName").map(NodeID.init(reading:))
        plain.serverStart = try object.member("serverStart")?.integer()
        plain.problems =
            try StatedProblem.problems(.alarm, in: object.member("alarms"))
            + StatedProblem.problems(.other, in: object.member("warnings"))
        plain.settings = try object.member("settings").map([EngineSetting].init(reading:))
        plain.space = try object.member("space").map(DiskSpace.init(reading:))
        plain.sizes = try object.member("sizes").map([ReplicaSize].init(reading:)) ?? []
        plain.copies = try object.member("copies").map([CopyProgress].init(reading:)) ?? []
        plain.list.sort { $0.group < $1.group }
        plain.sizes.sort { $0.group < $1.group }
        for place in plain.list.indices where plain.list[place].capabilities.votesOnStart {
            plain.list[place].capabilities.learnersMax = 0
            plain.list[place].capabilities.startsAfterAdd = false
        }
        // The copy of a group comes before its start, so one start for all groups would leave copies out.
        for place in plain.list.indices where plain.list[place].capabilities.seed == .external {
            plain.list[place].capabilities.sharesServer = false
        }
    }

    /// The problem if the observed server belongs to another node. Such an observation must not be
    /// published: it would vouch for a voter that may be dead.
    func problemIfServerIsNot(of node: NodeID) -> NodeProblem? {
        guard let serverName, serverName != node else { return nil }
        return NodeProblem(
            .wrongServer, kind: "otherServer", about: [serverName.text],
            "the program observe asks the server of \(serverName), not that of \(node)",
            advice: "correct the server's address in the hooks, or the agent's --node")
    }

    /// The problem if Muster has to believe each agent about its own server, and nothing shows which server that is.
    var problemIfServerIsAnonymous: NodeProblem? {
        guard serverName == nil, id == nil,
            groups.contains(where: { $0.report.view?.missing[.contactAge] == true })
        else { return nil }
        return NodeProblem(
            .other, kind: "anonymousServer",
            "the program observe prints no contactAge and no serverName, so a dead member would count if its agent watched another server",
            advice: "ask the server for its own name, and print it as serverName")
    }

    /// The ids in its views that no agent has reported.
    func unknownIDs(in surroundings: Surroundings) -> Set<String> {
        let ids = groups.flatMap { $0.view?.members ?? [] }.compactMap(\.id?.text)
        return Set(ids).subtracting(surroundings.owners(ownID: id).keys)
    }

    /// - Parameter awaited: unknown ids whose agents may be about to report them. Nothing is said about
    ///   their groups until then.
    func observation(in surroundings: Surroundings, awaited: Set<String> = []) -> NodeObservation {
        let naming = MemberNaming(
            surroundings, ownID: id, views: groups.compactMap(\.view?.members))
        var seen = plain
        for var group in groups.sorted(by: { $0.wireKey < $1.wireKey }) {
            let members = group.view?.members ?? []
            if members.contains(where: { $0.id.map { awaited.contains($0.text) } ?? false }) {
                continue
            }
            group.view?.members = naming.named(inView: members)
            let own = group.plain.state == .leader && id != nil ? surroundings.own?.node : nil
            group.plain.leader =
                group.plain.leader ?? group.leaderID.flatMap(naming.node(withID:)) ?? own
            seen.groups.append(group.report)
        }
        if !groups.isEmpty, groups.allSatisfy({ $0.plain.state == .stopped }) {
            seen.problems.insert(
                NodeProblem(
                    .serverDown, kind: "serverAbsent", "its server is stopped", advice: "start it"),
                at: 0)
        }
        if let problem = problemIfServerIsAnonymous { seen.problems.append(problem) }
        seen.protected = protected?.map { group in
            let members = naming.named(inProtectedGroup: group.members)
            var found = ProtectedGroups(
                group.name, copies: members.filter(group.counts).map(\.seen.member.node),
                behind: members.filter { !group.counts($0) }.map(\.seen.member.node),
                needed: group.needed.map { max(1, $0) })
            (found.kind, found.storage) = (group.kind.cut(toBytes: 100), group.storage)
            found.count = max(1, group.count ?? 1)
            found.belongsToEngine = group.belongsToEngine
            (found.wanted, found.isProved) = (group.wanted, group.isProved)
            return found
        }
        seen.unreached = unreached.compactMap { member in
            guard let id = member.id else { return member.seen.member.node }
            return naming.node(withRunningServer: id)
        }
        return seen
    }
}
