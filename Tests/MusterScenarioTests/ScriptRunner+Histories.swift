import MusterModel
import MusterTesting
import MusterViews

// Groups that share a name: one after the other, or at the same time.

extension ScriptRunner {
    /// - Returns: false if the command is of another kind.
    mutating func performHistory(_ command: String, _ words: [String]) -> Bool {
        let nodes = words.map { NodeID(unchecked: $0) }
        let group = GroupID(unchecked: words.first ?? "")
        switch command {
        case "incarnation":
            // `incarnation g1 A`: from now on the agents state it.
            world.groups.update(group) {
                ($0.incarnation, $0.isNews) = (GroupIncarnation(unchecked: words[1]), true)
            }
        case "recreate": recreate(group, as: words[1], Array(nodes.dropFirst(2)))
        case "lingers": linger(nodes[0], words)
        case "apart": leadApart(nodes[0], term: UInt64(words[1]) ?? 1, isLong: words.last == "long")
        case "together": world.mischief.apart[nodes[0]] = nil
        case "force": force(nodes[0])
        case "problems":
            let found = ClusterProblems(
                of: world.state, world.evidence, now: world.now, isAlone: true
            ).problems
            world.output += found.filter { $0.weight == .trouble }.map(\.sentence)
        default: return false
        }
        return true
    }

    /// `recreate g1 B n2 n3`: the group is deleted and created again at once, with these voters. No
    /// agent reports the deletion.
    private mutating func recreate(_ group: GroupID, as incarnation: String, _ voters: [NodeID]) {
        for name in world.running.keys {
            world.running.update(name) { $0.removeAll { $0 == group } }
        }
        for name in voters { world.running.update(name, default: []) { $0.append(group) } }
        world.groups[group] = young(voters)
        world.groups.update(group) { $0.incarnation = GroupIncarnation(unchecked: incarnation) }
    }

    private func young(_ voters: [NodeID]) -> ScriptedGroup {
        var group = ScriptedGroup(members: SortedMap(), leader: voters[0])
        for name in voters {
            guard let store = world.nodes[name]?.identity.store else { continue }
            group.members[name] = ScriptedGroup.Seat(store: store, role: .voter, match: 5)
        }
        (group.term, group.versionIndex, group.commit) = (1, 2, 5)
        return group
    }

    /// `lingers n3 g1 A 9`: the server of n3 follows in that incarnation and term.
    private mutating func linger(_ name: NodeID, _ words: [String]) {
        guard let identity = world.nodes[name]?.identity else { return }
        let entry = GroupReport(
            group: GroupID(unchecked: words[1]), state: .follower,
            term: Term(UInt64(words[3]) ?? 0), leader: nil, applied: nil, view: nil,
            incarnation: GroupIncarnation(unchecked: words[2]))
        world.take(.fact(.groupObserved(GroupsReport(observer: identity, groups: [entry]))))
    }

    /// `apart n3 9`: the servers of the node are groups of one in that term, with the id of the
    /// cluster. With `long`, their logs are longer than those of the real groups.
    private mutating func leadApart(_ name: NodeID, term: UInt64, isLong: Bool) {
        var alone = young([name])
        alone.term = term
        if isLong { (alone.versionIndex, alone.commit) = (90_000, 90_000) }
        var own = SortedMap<GroupID, ScriptedGroup>()
        for group in world.groups.keys { own[group] = alone }
        world.mischief.apart[name] = own
        world.running[name] = []
        world.nodes.update(name) { up in
            (up.blank, up.engine) = (false, world.mischief.engine)
            up.identity.start = up.identity.start.next
            up.boot = Identifier(high: up.boot.high + 1, low: up.boot.low)
        }
        announce(name)
    }

    /// `force n3`: the engine's tool makes the node the only member of its groups.
    private mutating func force(_ name: NodeID) {
        for id in world.groups.keys {
            world.groups.update(id) { group in
                group.lead(name)
                for other in group.members.keys where other != name { group.change(other, nil) }
            }
        }
    }
}
