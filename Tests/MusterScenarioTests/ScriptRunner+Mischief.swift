import MusterCore
import MusterModel
import MusterState
import MusterTesting

// Changes of disks, processes and configurations without the manager.

extension ScriptRunner {
    /// - Returns: false if the command is of another kind.
    mutating func performMischief(_ command: String, _ words: [String]) throws -> Bool {
        switch command {
        case "data":
            world.mischief.engine = EngineIdentity(cluster: words[0], recoveryEpoch: 0)
        case "write": world.mischief.writes = UInt64(words[0]) ?? 10
        case "role":
            world.nodes.update(NodeID(unchecked: words[0])) {
                $0.role = Role(rawValue: words[1]) ?? .voter
            }
        case "disk": disk(NodeID(unchecked: words[0]))
        case "undisk": oldDisk(NodeID(unchecked: words[0]))
        case "regress": regress(NodeID(unchecked: words[0]), LogIndex(UInt64(words[1]) ?? 0))
        case "unread": unread(NodeID(unchecked: words[0]), LogIndex(UInt64(words[1]) ?? 0))
        case "read":
            for (up, appended) in world.mischief.announced {
                world.take(.fact(.nodeUp(up)), appended: appended)
            }
            world.mischief.announced = []
        case "clone": clone(NodeID(unchecked: words[0]))
        case "second": second(NodeID(unchecked: words[0]))
        case "unclone":
            world.mischief.rivals.removeAll { $0.identity.node.text == words[0] }
        case "server": server(words)
        case "hand": try byHand(words)
        case "elect":
            for name in world.groups.keys {
                world.groups.update(name) { $0.lead(NodeID(unchecked: words[0])) }
            }
        case "dispute": dispute(GroupID(unchecked: words[0]), without: NodeID(unchecked: words[1]))
        case "found":
            found(
                GroupID(unchecked: words[0]), Array(words.dropFirst()).map { NodeID(unchecked: $0) }
            )
        case "delete": delete(GroupID(unchecked: words[0]))
        case "restore": restore(EngineIdentity(cluster: words[0], recoveryEpoch: 0))
        case "rename": rename(NodeID(unchecked: words[0]), to: NodeID(unchecked: words[1]))
        case "holdup": world.mischief.heldUp.formUnion(words.map { NodeID(unchecked: $0) })
        case "goon": world.mischief.heldUp.subtract(words.map { NodeID(unchecked: $0) })
        case "unknown": world.mischief.unknown[words[0]] = words[1] == "effect"
        case "losetail": world.loseTail(Int(words[0]) ?? 0)
        case "health": health()
        case "roles":
            for (node, known) in world.state.nodes {
                world.output.append("\(node): \(known.role.rawValue)")
            }
        case "refusals": refusals()
        default: return performMessage(command, words)
        }
        return true
    }

    /// `replicas g1 5`, `replicas g1 none`: the engine's settings ask for that number.
    private mutating func setReplicas(_ group: GroupID, _ count: UInt32?) {
        world.groups.update(group) {
            $0.replicas = count
            $0.isNews = true
        }
    }

    /// Performs commands that send single messages or change their content.
    private mutating func performMessage(_ command: String, _ words: [String]) -> Bool {
        switch command {
        case "anew": beginAnew(NodeID(unchecked: words[0]), words[1])
        case "ghost": addGhost(NodeID(unchecked: words[0]))
        case "zone":
            for name in words.dropFirst() {
                world.mischief.zones[NodeID(unchecked: name)] = words[0]
            }
        case "views": world.mischief.views = Set(words.filter { $0 != "good" })
        // As in an engine whose version is the read point: it grows, and the agent reports no fact.
        case "readon": world.groups.update(GroupID(unchecked: words[0])) { $0.versionIndex += 1 }
        case "replicas": setReplicas(GroupID(unchecked: words[0]), UInt32(words[1]))
        case "opinion":
            // `opinion n3 by n1`, `opinion n3 by n1 up`
            let opinion = NodeOpinion(
                node: NodeID(unchecked: words[0]), observer: Principal(unchecked: words[2]),
                reason: "script")
            world.take(
                .fact(words.last == "up" ? .nodeReportedUp(opinion) : .nodeReportedDown(opinion)))
        case "deny", "trouble": complain(words, isOfGroup: command == "deny")
        case "term": reportHigher(term: UInt64(words[1]) ?? 0, NodeID(unchecked: words[0]))
        case "keep":
            if let report = world.report(GroupID(unchecked: words[0])) {
                world.mischief.late.append(report)
            }
        case "late":
            // With `late facts`, the reports arrive as facts, which change the registers.
            for report in world.mischief.late {
                if words == ["facts"] { world.take(.fact(.groupObserved(report))) }
                world.say(.report(report))
            }
            world.mischief.late = []
            world.wake()
        case "follow", "stray":
            // `follow n2 g1 n1 4`: the follower reports that n1 leads g1 in term 4.
            // `stray n2 g1 n1 4`: the agent of n2 repeats what the server of n1 says about itself.
            sayLeader(words, isStray: command == "stray")
        case "later": later(NodeID(unchecked: words[0]))
        case "earlier": earlier(NodeID(unchecked: words[0]), words[1])
        case "misreport": misreport(words[0])
        case "misname": misname(GroupID(unchecked: words[0]))
        case "claim":
            // `claim n2 g1` uses the leader's own term, and `claim n2 g1 9` uses term 9.
            let term = words.count > 2 ? UInt64(words[2]).map(Term.init) : nil
            claim(NodeID(unchecked: words[0]), GroupID(unchecked: words[1]), term)
        default: return performHistory(command, words)
        }
        return true
    }

    /// `deny n3 g1`: the agent says that the group was deleted; `deny n3 g1 A`: that incarnation.
    /// `trouble n3`: it says that its server does not run; `trouble n3 CODE [g1]`: it has that
    /// problem; `trouble n3 over`: it has none.
    private mutating func complain(_ words: [String], isOfGroup: Bool) {
        guard let own = world.nodes[NodeID(unchecked: words[0])]?.identity else { return }
        let third = words.dropFirst(2).first
        if isOfGroup {
            let stated = third.map { GroupIncarnation(unchecked: $0) }
            let group = GroupID(unchecked: words[1])
            return world.take(.fact(.groupDeleted(own, group: group, incarnation: stated)))
        }
        let code = words.dropFirst().first.flatMap(NodeProblem.Code.init) ?? .serverDown
        let text = code == .serverDown ? "it does not run" : "something is wrong"
        let problem = NodeProblem(untyped: code, group: third.map { GroupID(unchecked: $0) }, text)
        let problems = words.last == "over" ? [] : [problem]
        world.take(
            .fact(.groupObserved(GroupsReport(observer: own, groups: [], problems: problems))))
    }

    /// Reports the leader of a group in a term: `NODE GROUP LEADER TERM`.
    ///
    /// - Parameter isStray: whether the agent asks the server of that leader.
    private mutating func sayLeader(_ words: [String], isStray: Bool) {
        guard let identity = world.nodes[NodeID(unchecked: words[0])]?.identity else { return }
        let entry = GroupReport(
            group: GroupID(unchecked: words[1]), state: isStray ? .leader : .follower,
            term: Term(UInt64(words[3]) ?? 0), leader: NodeID(unchecked: words[2]),
            applied: nil, view: nil)
        world.take(.fact(.groupObserved(GroupsReport(observer: identity, groups: [entry]))))
    }

    /// An operator adds a member and never starts it.
    private mutating func addGhost(_ name: NodeID) {
        let seat = ScriptedGroup.Seat(store: Identifier(high: 8, low: 8), role: .learner, match: 0)
        for group in world.groups.keys { world.groups.update(group) { $0.change(name, seat) } }
    }

    /// A follower reports a higher term without a leader.
    private mutating func reportHigher(term: UInt64, _ name: NodeID) {
        guard let identity = world.nodes[name]?.identity else { return }
        let entries = world.groups.keys.map {
            GroupReport(
                group: $0, state: .follower, term: Term(term), leader: nil, applied: nil, view: nil)
        }
        world.say(.report(GroupsReport(observer: identity, groups: entries)))
        world.wake()
    }

    /// Sends a late message of the previous start: `up`, `stopping` or `leaving`. With the name of
    /// a group, the previous start claims to lead that group in a later term.
    private mutating func earlier(_ name: NodeID, _ word: String) {
        guard var up = world.nodes[name] else { return }
        up.identity.start = Incarnation(up.identity.start.value - 1)
        switch word {
        case "up": world.take(.fact(.nodeUp(up)))
        case "stopping": world.take(.fact(.nodeStopping(up.identity)))
        case "leaving": world.take(.fact(.nodeLeaving(up.identity, reason: "script")))
        default:
            guard var report = world.report(GroupID(unchecked: word)) else { return }
            report.observer = up.identity
            report.groups[0].term = Term(report.groups[0].term.value + 1)
            report.groups[0].leader = name
            world.take(.fact(.groupObserved(report)))
        }
    }

    /// Sends one heartbeat with a start that the node never had.
    private mutating func later(_ name: NodeID) {
        guard var up = world.nodes[name] else { return }
        up.identity.start = up.identity.start.next
        world.say(.heartbeat(Heartbeat(identity: up.identity, boot: up.boot, copies: [])))
    }

    /// Reports an outcome of every pending command from a start that is not its executor: `done`,
    /// `failed` or `unknown`.
    private mutating func misreport(_ word: String) {
        for (id, command) in world.pending {
            var other = command.executor
            other.start = other.start.next
            let report = CommandReport(command: id, executor: other, detail: "")
            let failure = CommandFailure(code: .rejected, retryable: false, leaderHint: nil)
            switch word {
            case "done": world.take(.fact(.commandSucceeded(report)))
            case "failed": world.take(.fact(.commandFailed(report, failure)))
            default: world.take(.fact(.commandOutcomeUnknown(report)))
            }
        }
    }

    /// Sends a leader's report with an invalid group name.
    private mutating func misname(_ name: GroupID) {
        guard let group = world.groups.keys.first, var report = world.report(group) else { return }
        report.groups[0].group = name
        world.take(.fact(.groupObserved(report)))
    }

    /// A second node reports that it leads the group.
    private mutating func claim(_ name: NodeID, _ group: GroupID, _ term: Term?) {
        guard var report = world.report(group), let up = world.nodes[name] else { return }
        report.observer = up.identity
        report.groups[0].leader = name
        if let term { report.groups[0].term = term }
        world.take(.fact(.groupObserved(report)))
    }

    // MARK: Disks and processes

    /// Puts a blank disk into the node and starts the node.
    private mutating func disk(_ name: NodeID) {
        guard let old = world.nodes[name] else { return }
        world.mischief.oldDisks[name] = old
        world.nodes[name] = fresh(name, role: old.role)
        world.running[name] = []
        world.silent.remove(name)
        announce(name)
    }

    /// Puts the previous disk back into the node and starts the node.
    private mutating func oldDisk(_ name: NodeID) {
        guard var old = world.mischief.oldDisks[name] else { return }
        world.mischief.oldDisks[name] = world.nodes[name]
        old.identity.start = old.identity.start.next
        old.boot = Identifier(high: old.boot.high + 1, low: old.boot.low)
        world.nodes[name] = old
        world.silent.remove(name)
        announce(name)
    }

    /// Restarts the node on its disk, whose logs end earlier.
    private mutating func regress(_ name: NodeID, _ last: LogIndex) {
        world.nodes.update(name) { up in
            up.identity.start = up.identity.start.next
            up.boot = Identifier(high: up.boot.high + 1, low: up.boot.low)
            for index in up.groups.indices { up.groups[index].last = last }
            up.blank = false
            up.engine = world.mischief.engine
        }
        world.silent.remove(name)
        world.take(.fact(.nodeUp(world.nodes[name] ?? fresh(name, role: .voter))))
    }

    /// Restarts the node on its disk, whose logs end at the given index. The announcement is not
    /// read yet.
    private mutating func unread(_ name: NodeID, _ last: LogIndex) {
        world.nodes.update(name) { up in
            up.identity.start = up.identity.start.next
            up.boot = Identifier(high: up.boot.high + 1, low: up.boot.low)
            for index in up.groups.indices { up.groups[index].last = last }
        }
        guard let up = world.nodes[name] else { return }
        world.mischief.announced.append((up, world.now))
    }

    /// Copies the machine with its disk. The copy starts, and the original continues.
    private mutating func clone(_ name: NodeID) {
        guard let first = world.nodes[name] else { return }
        world.mischief.rivals.append(
            Heartbeat(identity: first.identity, boot: first.boot, copies: []))
        world.nodes.update(name) {
            $0.identity.start = $0.identity.start.next
            $0.boot = Identifier(high: $0.boot.high + 100, low: $0.boot.low)
        }
        announce(name)
    }

    /// Announces another machine with another disk under the same name.
    private mutating func second(_ name: NodeID) {
        let up = fresh(name, role: .voter)
        world.mischief.rivals.append(Heartbeat(identity: up.identity, boot: up.boot, copies: []))
        world.take(.fact(.nodeUp(up)))
    }

    /// `server n3 off`: the process runs, but its Raft servers do not.
    private mutating func server(_ words: [String]) {
        let name = NodeID(unchecked: words[0])
        let groups = world.groups.filter { $0.value.members[name] != nil }.map(\.key)
        world.running[name] = words[1] == "off" ? [] : groups
    }

    // MARK: Groups

    /// `hand remove n3 g1`: an operator changes members with the engine's own tool.
    private mutating func byHand(_ words: [String]) throws {
        let name = NodeID(unchecked: words[1])
        let chosen = words.dropFirst(2).map { GroupID(unchecked: $0) }
        for group in world.groups.keys where chosen.isEmpty || chosen.contains(group) {
            if words[0] == "remove" {
                world.groups.update(group) { $0.change(name, nil) }
                continue
            }
            guard let store = world.nodes[name]?.identity.store else { continue }
            let match = world.groups[group]?.members[name]?.match ?? 0
            let learner = ScriptedGroup.Seat(store: store, role: .learner, match: match)
            let voter = ScriptedGroup.Seat(store: store, role: .voter, match: match)
            switch words[0] {
            case "demote": world.groups.update(group) { $0.change(name, learner) }
            case "promote": world.groups.update(group) { $0.change(name, voter) }
            case "learn": world.groups.update(group) { $0.change(name, learner) }
            case "add":
                world.groups.update(group) { $0.change(name, voter) }
                world.running.update(name, default: []) { $0.append(group) }
            default: throw Failure(description: "unknown change by hand \(words[0])")
            }
        }
    }

    /// The leader reports the known configuration version with one member less.
    private mutating func dispute(_ group: GroupID, without name: NodeID) {
        guard var report = world.report(group) else { return }
        report.groups[0].view?.members.removeAll { $0.member.node == name }
        world.take(.fact(.groupObserved(report)))
    }

    /// Creates a group of these voters. All agents list it.
    private mutating func found(_ group: GroupID, _ voters: [NodeID]) {
        var seats = SortedMap<NodeID, ScriptedGroup.Seat>()
        for name in voters {
            guard let store = world.nodes[name]?.identity.store else { continue }
            seats[name] = ScriptedGroup.Seat(store: store, role: .voter, match: 1000)
            world.running.update(name, default: []) { $0.append(group) }
        }
        world.groups[group] = ScriptedGroup(members: seats, leader: voters[0])
        for name in world.nodes.keys { list(name) { if !$0.contains(group) { $0.append(group) } } }
    }

    private mutating func delete(_ group: GroupID) {
        guard let leader = world.groups[group]?.leader,
            let identity = world.nodes[leader]?.identity
        else { return }
        world.groups[group] = nil
        for name in world.running.keys {
            world.running.update(name) { $0.removeAll { $0 == group } }
        }
        world.take(.fact(.groupDeleted(identity, group: group)))
    }

    /// `restore NEW`: all nodes stop, are restored from a backup and start again. The engine has
    /// another cluster ID, and its terms and indexes start again.
    private mutating func restore(_ engine: EngineIdentity) {
        world.mischief.engine = engine
        for name in world.groups.keys {
            world.groups.update(name) { group in
                (group.term, group.versionIndex, group.commit) = (1, 2, 500)
                for node in group.members.keys { group.members.update(node) { $0.match = 500 } }
                group.isNews = true
            }
        }
        for name in world.nodes.keys {
            world.nodes.update(name) { up in
                up.engine = engine
                up.identity.start = up.identity.start.next
                up.boot = Identifier(high: up.boot.high + 1, low: up.boot.low)
            }
            announce(name)
        }
    }

    /// `anew n3 CLUSTER`: somebody empties the data of the node's servers and starts each of them
    /// as a new cluster with one member. The node keeps its store.
    private mutating func beginAnew(_ name: NodeID, _ cluster: String) {
        guard let store = world.nodes[name]?.identity.store else { return }
        let seat = ScriptedGroup.Seat(store: store, role: .voter, match: 5)
        var own = SortedMap<GroupID, ScriptedGroup>()
        for group in world.groups.keys {
            var alone = ScriptedGroup(members: SortedMap(), leader: name)
            alone.members[name] = seat
            (alone.term, alone.versionIndex, alone.commit) = (1, 2, 5)
            own[group] = alone
        }
        world.mischief.apart[name] = own
        world.running[name] = []
        world.nodes.update(name) { up in
            up.engine = EngineIdentity(cluster: cluster, recoveryEpoch: 0)
            up.identity.start = up.identity.start.next
            up.boot = Identifier(high: up.boot.high + 1, low: up.boot.low)
        }
        announce(name)
    }

    /// `rename n3 n9`: the node continues under another name, with the same disk and membership.
    private mutating func rename(_ old: NodeID, to new: NodeID) {
        guard var up = world.nodes[old] else { return }
        up.identity = NodeIdentity(
            node: new, store: up.identity.store, start: up.identity.start.next)
        up.boot = Identifier(high: up.boot.high + 1, low: up.boot.low)
        world.nodes[old] = nil
        world.nodes[new] = up
        world.running[new] = world.running[old]
        world.running[old] = nil
        announce(new)
        for name in world.groups.keys {
            guard let seat = world.groups[name]?.members[old] else { continue }
            world.groups.update(name) { group in
                group.change(old, nil)
                group.change(new, seat)
                if group.leader == old { group.leader = new }
            }
        }
    }

    private mutating func list(_ name: NodeID, _ change: (inout [GroupID]) -> Void) {
        let capabilities = world.capabilities
        world.nodes.update(name) { up in
            var names = up.groups.map(\.group)
            change(&names)
            up.groupsVersion += 1
            up.groups = names.map {
                NodeGroup(group: $0, capabilities: capabilities, applied: nil)
            }
        }
        if !world.silent.contains(name) { announce(name) }
    }

    // MARK: Health

    /// Lists the refusals of requests, and the reasons that block removals and steps.
    private mutating func refusals() {
        var lines: [String] = []
        for record in world.state.requests {
            if case .rejected(let why) = record.outcome {
                lines.append("\(record.id): \(why.sentence)")
            }
        }
        for (node, known) in world.state.nodes {
            if let why = known.removal?.blocked { lines.append("\(node): \(why.sentence)") }
        }
        for change in world.state.nodeChangeViews {
            for (group, step) in change.steps {
                if let why = step.blocked {
                    lines.append("\(change.node)/\(group): \(why.sentence)")
                }
            }
        }
        world.output += lines
    }

    private mutating func health() {
        for group in world.state.groups.keys {
            let health = world.state.inspection(evidence: world.evidence, at: world.now)
                .health(of: group)
            let names = health.healthy.map(\.text).joined(separator: " ")
            world.output.append(
                "\(group): \(health.healthy.count) of \(health.voters.count) healthy (\(names)), "
                    + "\(health.majoritySize) needed"
                    + (health.refusalIfReportIsUnusable.map { ": \($0.sentence)" } ?? ""))
        }
    }
}
