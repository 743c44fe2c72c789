import MusterCore
import MusterModel
import MusterState
import MusterTesting

/// Runs a script.
///
/// A script consists of blocks that are separated by empty lines. Each block contains commands, a
/// line `----` and the expected results. Lines that start with `#` are comments. The results begin
/// with the first event that is not a part of the usual beginning, unless the script says `whole`.
struct ScriptRunner {
    var world = ScriptWorld()
    private var requestCount = 0
    private var storeCount: UInt64 = 0
    private var onlyAt: MembershipVersion?
    /// The validity of the next request: `valid=1s`.
    private var validity: Duration?
    /// Whether all events up to now belong to the usual beginning.
    private var isBeginning = true

    /// An error in a line of a script.
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    /// Returns the script with the actual results in place of the expected ones.
    mutating func run(_ script: String) throws -> String {
        var result: [String] = []
        var isExpectation = false
        var commands = 0
        for raw in script.split(separator: "\n", omittingEmptySubsequences: false) {
            let line = String(raw)
            if isExpectation {
                if !line.isEmpty { continue }
                isExpectation = false
            }
            if line == "----" {
                isExpectation = true
                commands = 0
                result.append(line)
                result += takeOutput()
                continue
            }
            result.append(line)
            if line.isEmpty || line.hasPrefix("#") { continue }
            commands += 1
            try perform(line)
        }
        return result.joined(separator: "\n")
    }

    private mutating func takeOutput() -> [String] {
        let output = world.output
        world.output = []
        guard isBeginning else { return output }
        let rest = output.drop(while: Self.isUsual)
        isBeginning = rest.isEmpty
        return Array(rest)
    }

    /// Whether an event shows only how a healthy cluster with its first policy is observed.
    private static func isUsual(_ line: String) -> Bool {
        let words = line.split(separator: " ").map(String.init)
        guard words.count > 1, ["+0s", "+1s"].contains(words[0]) else { return false }
        return switch words[1] {
        case "nodeStarted": words.last == "start=1"
        case "requestCompleted": words.last == "r1"
        case "nodeGroupsChanged", "policyConfigured", "leaderObserved", "configurationObserved",
            "desiredChanged":
            true
        default: false
        }
    }

    private mutating func perform(_ line: String) throws {
        var words = line.split(separator: " ").map(String.init)
        let command = words.removeFirst()
        switch command {
        case "whole": isBeginning = false
        case "cluster": cluster(words)
        case "engine": engine(words)
        case "policy": try policy(words)
        case "up": up(words)
        case "silence": world.silent.formUnion(nodes(words))
        case "return": world.silent.subtract(nodes(words))
        case "restart": restart(words)
        case "wipe": wipe(words)
        case "leave":
            for name in nodes(words) {
                guard let identity = world.nodes[name]?.identity else { continue }
                world.take(.fact(.nodeLeaving(identity, reason: "script")))
            }
        case "announce": announce(words)
        case "obstacle": obstacle(words)
        case "address": world.nodes.update(NodeID(unchecked: words[0])) { $0.address = words[1] }
        case "contact": world.inContact.formUnion(nodes(words))
        case "lag": lag(words)
        case "compact": world.compacts = Int(words[0]) ?? 1
        case "truncate":
            for name in world.groups.keys {
                world.groups.update(name) { $0.firstIndex = UInt64(words[0]) }
            }
        case "carry": world.carriesOut = words == ["on"]
        case "fail": fail(words)
        case "mend":
            world.failures[words.joined(separator: " ")] = nil
            world.failing.remove(words.joined(separator: " "))
        case "wait": world.wait(try Self.duration(words[0]))
        case "behind": world.fallBehind(by: try Self.duration(words[0]))
        case "away": world.mischief.isAway = true
        case "takeover": world.takeOver()
        case "managers": world.takeovers = try Self.duration(words[0])
        case "blind": world.see(Blindness(kind: .fleet, count: 30, of: 90))
        case "sight": world.see(nil)
        case "lead": lead(words)
        case "gap": world.now = world.now + (try Self.duration(words[0]))
        case "goback": world.goBack(by: try Self.duration(words[0]))
        case "request": try request(words)
        case "state": state()
        default:
            if try performOnHardware(command, words) || performMischief(command, words) { return }
            throw Failure(description: "unknown command \(command)")
        }
    }

    /// `lead n2 g1` changes the leader of the given groups, or of all groups.
    private mutating func lead(_ words: [String]) {
        let name = NodeID(unchecked: words[0])
        let wanted = words.dropFirst().map { GroupID(unchecked: $0) }
        for group in wanted.isEmpty ? world.groups.keys : wanted {
            world.groups.update(group) { $0.lead(name) }
        }
    }

    /// `fail addMember rejected [g3] [always]`: the next command fails, or with `always` each
    /// command, in the given group or in any group.
    private mutating func fail(_ words: [String]) {
        let group = words.dropFirst(2).first { $0 != "always" }
        let key = words[0] + (group.map { " " + $0 } ?? "")
        world.failures[key] = CommandFailure.Code(rawValue: words[1])
        if words.last == "always" { world.failing.insert(key) }
    }

    static func duration(_ text: String) throws -> Duration {
        guard let number = Int64(text.dropLast()), let unit = text.last else {
            throw Failure(description: "\(text) is not a duration")
        }
        switch unit {
        case "s": return .seconds(number)
        case "m": return .seconds(number * 60)
        case "h": return .seconds(number * 3600)
        default: throw Failure(description: "\(text) is not a duration")
        }
    }

    private func nodes(_ words: [String]) -> [NodeID] { words.map(NodeID.init(unchecked:)) }

    // MARK: The world

    /// `cluster n1 n2 n3 groups g1 g2`: voters that run and send heartbeats.
    private mutating func cluster(_ words: [String]) {
        let parts = words.split(separator: "groups")
        let names = nodes(Array(parts[0]))
        let groups = parts.count > 1 ? parts[1].map(GroupID.init(unchecked:)) : []
        var seats = SortedMap<NodeID, ScriptedGroup.Seat>()
        for name in names {
            add(name, groups: groups, applied: LogIndex(1000), blank: false, role: .voter)
            guard let store = world.nodes[name]?.identity.store else { continue }
            seats[name] = ScriptedGroup.Seat(store: store, role: .voter, match: 1000)
            world.running[name] = groups
        }
        for group in groups {
            world.groups[group] = ScriptedGroup(members: seats, leader: names[0])
        }
        for name in names { announce(name) }
    }

    private mutating func engine(_ words: [String]) {
        for word in words {
            switch word {
            case "startsAfterAdd": world.capabilities.startsAfterAdd = true
            case "external": world.capabilities.seed = .external
            case "demote": world.capabilities.demote = true
            case "noTransfer": world.capabilities.transfer = false
            case "removesLeader": world.capabilities.removesLeader = true
            case "sharesServer": world.capabilities.sharesServer = true
            case "addNeedsAllVoters": world.capabilities.addNeedsAllVoters = true
            case "copyStopsWrites": world.capabilities.copyStopsWrites = true
            case "selfPromotes": world.capabilities.selfPromotes = true
            case "votesOnStart": world.capabilities.votesOnStart = true
            case let word where word.hasPrefix("learners"):
                world.capabilities.learnersMax = UInt32(word.dropFirst(8)) ?? 1
            default: break
            }
        }
    }

    private mutating func add(
        _ name: NodeID, groups: [GroupID], applied: LogIndex?, blank: Bool, role: Role
    ) {
        storeCount += 1
        world.nodes[name] = NodeUp(
            identity: NodeIdentity(
                node: name, store: Identifier(high: 1, low: storeCount), start: Incarnation(1)),
            boot: Identifier(high: 2, low: storeCount), role: role, blank: blank,
            engine: blank ? nil : world.mischief.engine,
            address: "", zone: world.mischief.zones[name] ?? "", groupsVersion: 1,
            groups: groups.map {
                NodeGroup(group: $0, capabilities: world.capabilities, applied: applied)
            })
    }

    /// A node with the given name and a new, blank disk.
    mutating func fresh(_ name: NodeID, role: Role) -> NodeUp {
        storeCount += 1
        return NodeUp(
            identity: NodeIdentity(
                node: name, store: Identifier(high: 1, low: storeCount), start: Incarnation(1)),
            boot: Identifier(high: 2, low: storeCount), role: role, blank: true, engine: nil,
            address: "", zone: "", groupsVersion: 1,
            groups: world.groups.keys.map {
                NodeGroup(group: $0, capabilities: world.capabilities, applied: nil)
            })
    }

    /// `up n4 [applied=NNN] [in=g1] [role=readonly] [data=CLUSTER] [obstacle=CODE] [address=A]`: a
    /// new node.
    private mutating func up(_ words: [String]) {
        let name = NodeID(unchecked: words[0])
        var (applied, role): (LogIndex?, Role) = (nil, .voter)
        for word in words.dropFirst() {
            let pair = word.split(separator: "=").map(String.init)
            if pair[0] == "applied" { applied = UInt64(pair[1]).map { LogIndex($0) } }
            if pair[0] == "role" { role = Role(rawValue: pair[1]) ?? .voter }
        }
        add(
            name, groups: world.groups.keys, applied: applied, blank: applied == nil, role: role)
        if let only = words.first(where: { $0.hasPrefix("in=") })?.dropFirst(3) {
            world.nodes.update(name) { up in
                for place in up.groups.indices where up.groups[place].group.text != only {
                    up.groups[place].applied = nil
                }
            }
        }
        if let data = words.first(where: { $0.hasPrefix("data=") }) {
            let engine = EngineIdentity(cluster: String(data.dropFirst(5)), recoveryEpoch: 2)
            world.nodes.update(name) {
                $0.engine = engine
                $0.blank = false
            }
        }
        for pair in words.map({ $0.split(separator: "=").map(String.init) }) {
            if pair[0] == "address" { world.nodes.update(name) { $0.address = pair[1] } }
            if pair[0] == "obstacle" {
                world.nodes.update(name) { $0.problems = Self.obstacles([pair[1]]) }
            }
        }
        announce(name)
    }

    /// `obstacle n4 [CODE]`: the agent reports what prevents the start of its server, or that
    /// nothing does.
    private mutating func obstacle(_ words: [String]) {
        guard let identity = world.nodes[NodeID(unchecked: words[0])]?.identity else { return }
        let problems = Self.obstacles(Array(words.dropFirst()))
        world.take(
            .fact(.groupObserved(GroupsReport(observer: identity, groups: [], problems: problems))))
    }

    private static func obstacles(_ codes: [String]) -> [NodeProblem] {
        codes.map {
            NodeProblem(untyped: NodeProblem.Code(rawValue: $0) ?? .other, $0).preventingStart
        }
    }

    mutating func announce(_ name: NodeID) {
        guard let up = world.nodes[name] else { return }
        world.take(.fact(.nodeUp(up)))
    }

    private mutating func restart(_ words: [String]) {
        for name in nodes(words) {
            world.nodes.update(name) {
                $0.identity.start = $0.identity.start.next
                $0.boot = Identifier(high: $0.boot.high + 1, low: $0.boot.low)
            }
            world.silent.remove(name)
            announce(name)
        }
    }

    /// `wipe n3`: the node returns on another, blank disk.
    private mutating func wipe(_ words: [String]) {
        for name in nodes(words) {
            let role = world.nodes[name]?.role ?? .voter
            add(name, groups: world.groups.keys, applied: nil, blank: true, role: role)
            world.running[name] = []
            world.silent.remove(name)
            announce(name)
        }
    }

    private mutating func announce(_ words: [String]) {
        for name in nodes(words) {
            guard let identity = world.nodes[name]?.identity else { continue }
            world.take(.fact(.nodeStopping(identity)))
            world.silent.insert(name)
        }
    }

    private mutating func lag(_ words: [String]) {
        let name = NodeID(unchecked: words[0])
        for group in world.groups.keys {
            world.groups.update(group) {
                $0.members.update(name) { $0.lag = UInt64(words[1]) ?? 0 }
            }
        }
    }

    // MARK: Requests

    private mutating func policy(_ words: [String]) throws {
        var patch = PolicyPatch()
        for word in words {
            let pair = word.split(separator: "=").map(String.init)
            switch pair[0] {
            case "join": patch.joinPolicy = Policy.JoinPolicy(rawValue: pair[1])
            case "minVoters": patch.votersMin = UInt32(pair[1])
            case "joins": patch.join = Policy.Mode(rawValue: pair[1])
            case "promotion": patch.promotion = Policy.Mode(rawValue: pair[1])
            case "replacement": patch.replacement = Policy.Mode(rawValue: pair[1])
            case "removal": patch.removal = Policy.Mode(rawValue: pair[1])
            case "listed":
                patch.listed = pair[1].split(separator: ",").map { NodeID(unchecked: String($0)) }
            case "maxVoters": patch.votersMax = UInt32(pair[1])
            case "removalDelay": patch.removalDelay = try Self.duration(pair[1])
            case "catchUpTimeout": patch.catchUpTimeout = try Self.duration(pair[1])
            case "learnersMax": patch.learnersMax = UInt32(pair[1])
            case "replicas": patch.replicas = UInt32(pair[1])
            case "membership": patch.membership = Policy.MembershipSource(rawValue: pair[1])
            case "movesMax": patch.movesMax = UInt32(pair[1])
            case "placement": patch.placement = Policy.Mode(rawValue: pair[1])
            default: throw Failure(description: "unknown policy \(pair[0])")
            }
        }
        ask(.configure(patch), [], id: nil)
    }

    private mutating func request(_ words: [String]) throws {
        let flags = words.filter { $0.hasPrefix("--") }.compactMap {
            Request.Override(rawValue: String($0.dropFirst(2)))
        }
        let id = words.first { $0.hasPrefix("id=") }.map { String($0.dropFirst(3)) }
        let version = words.first { $0.hasPrefix("version=") }.flatMap { UInt64($0.dropFirst(8)) }
        onlyAt = version.map { MembershipVersion($0) }
        validity = try words.first { $0.hasPrefix("valid=") }.map {
            try Self.duration(String($0.dropFirst(6)))
        }
        if let action = try otherAction(words) { return ask(action, flags, id: id) }
        let node = NodeID(unchecked: words[1])
        switch words[0] {
        case "add":
            let role = words.first { $0.hasPrefix("role=") }
                .flatMap { Role(rawValue: String($0.dropFirst(5))) }
            let wipe = words.contains("wipe") ? world.nodes[node]?.identity.store : nil
            let other = words.contains("wipe-other") ? Identifier(high: 9, low: 9) : nil
            let list = words.first { $0.hasPrefix("groups=") }?.dropFirst(7).split(separator: ",")
            let groups = list.map { GroupSelection.list($0.map { GroupID(unchecked: String($0)) }) }
            ask(
                .add(node: node, role: role ?? .voter, groups: groups ?? .all, wipe: wipe ?? other),
                flags, id: id)
        case "remove": ask(.remove(node: node), flags, id: id)
        case "promote": ask(.promote(node: node), flags, id: id)
        case "demote": ask(.demote(node: node), flags, id: id)
        case "transfer":
            ask(
                .transfer(group: GroupID(unchecked: words[1]), to: NodeID(unchecked: words[2])),
                flags, id: id)
        case "replace":
            let newcomer = words.dropFirst(2).first { !$0.contains("=") && !$0.hasPrefix("--") }
            ask(
                .replace(node: node, with: newcomer.map(NodeID.init(unchecked:))), flags, id: id)
        case "cancel": ask(.cancel(node: node), flags, id: id)
        case "extend": ask(.extend(node: node, by: try Self.duration(words[2])), flags, id: id)
        default: throw Failure(description: "unknown request \(words[0])")
        }
    }

    /// The action of a request that changes no members; nil for other requests.
    private func otherAction(_ words: [String]) throws -> Request.Action? {
        let node = words.dropFirst().first { !$0.hasPrefix("--") && !$0.contains("=") }
            .map { NodeID(unchecked: $0) }
        let name = node ?? NodeID(unchecked: "")
        let length = try words.first { $0.hasPrefix("for=") }
            .map { try Self.duration(String($0.dropFirst(4))) }
        switch words[0] {
        case "hold": return .hold(node: name, lasting: length ?? Claim.lengthDefault)
        case "release": return .release(node: name)
        case "place": return .place
        case "cancelMove": return .cancelMove(group: GroupID(unchecked: words[1]))
        case "drain": return .drain(node: name)
        case "move":
            // `request move g1 n1 n4`
            return .move(
                group: GroupID(unchecked: words[1]), from: NodeID(unchecked: words[2]),
                to: NodeID(unchecked: words[3]))
        case "pause": return .pause(lasting: length ?? Claim.lengthDefault)
        case "resume": return .resume
        case "retry": return .retry(node: name)
        case "adopt": return .adopt(node: node)
        case "forget": return .forget(node: node)
        case "approve":
            // `approve first` selects the oldest open proposal, `approve past` the last closed one,
            // and `approve withheld` the oldest withheld one.
            let known =
                words[1] == "past"
                ? world.state.proposalsPast.last?.id
                : world.state.proposals.first {
                    ($0.withheld == nil) == (words[1] != "withheld")
                }?.id
            return .approve(UInt64(words[1]).map { SequenceNumber($0) } ?? known ?? .init(0))
        default: return nil
        }
    }

    private mutating func ask(
        _ action: Request.Action, _ overrides: [Request.Override], id: String?
    ) {
        requestCount += 1
        world.take(
            .request(
                Request(
                    id: RequestID(unchecked: id ?? "r\(requestCount)"),
                    principal: Principal(unchecked: "ann"), reason: "script",
                    validFor: validity ?? .seconds(60), onlyAt: onlyAt, overrides: overrides,
                    action: action)))
        (onlyAt, validity) = (nil, nil)
    }

    // MARK: State

    private mutating func state() {
        for (node, known) in world.state.nodes {
            let membership = world.state.membership(of: node)?.rawValue ?? "-"
            var line = "\(node): \(membership), \(known.liveness.rawValue)"
            if known.removal != nil { line += ", removal pending" }
            if world.state.isHeld(node, at: world.now) { line += ", held" }
            let points = known.flaps.points(at: world.now)
            if points > 0 { line += ", flap score \(points)" }
            if world.state.isFlapping(node, at: world.now) { line += " (damped)" }
            world.output.append(line)
        }
        for entry in world.state.proposals {
            let word = entry.withheld == nil ? "proposed" : "withheld"
            world.output.append("\(word): \(entry.rule.rawValue) of \(entry.node)")
        }
        for (group, known) in world.state.groups {
            let members = known.configuration?.members ?? []
            let text = members.map { $0.node.text + ($0.role == .voter ? "" : "?") }
            world.output.append(
                "\(group): \(text.joined(separator: " ")), desired \(known.desired), "
                    + "floor \(world.state.minimumVoters(of: group))")
        }
    }
}
