internal import MusterAgent
internal import MusterFleet
internal import MusterModel
internal import MusterState
internal import MusterTesting

// Mistakes of people, and outdated knowledge: an agent whose options name another node's server, a
// node whose servers were started as a new cluster under the same name, and followers that still
// name the earlier leader.

/// The mistakes around one node.
struct NodeMistakes {
    /// The node whose server the agent observes, and until when.
    var stray: (node: NodeID, until: Timestamp)?
    /// The groups of its own cluster; nil if its servers belong to the others.
    var apart: SortedMap<GroupID, SimulatedGroup>?
    /// The term of those groups, if their cluster has the id of the real one; nil otherwise.
    var strayTerm: UInt64?
}

extension World {
    /// The agent observes the server of the next node.
    mutating func strayAgent(_ index: Int, for length: Duration) {
        let other = nodes[(index + 1) % nodes.count].identity.node
        nodes[index].mistakes.stray = (other, now + length)
        strayed.insert(nodes[index].identity.node)
        tell("the agent of \(nodes[index].identity.node) observes the server of \(other)")
    }

    /// Somebody empties the data of a node and starts its servers as new groups with one voter, under
    /// the same names. The agent keeps its identity. Sometimes somebody accepts the new identity.
    mutating func beginApart(_ index: Int) {
        let node = nodes[index].identity.node
        guard mayLoseData(index), reference.state.nodeWithChange(involving: node) == nil else {
            return
        }
        powerOff(index)
        crashAgent(index)
        foundApart(index)
        startNode(index)
        if dice.happens(perMille: 500) { request(.adopt(node: node), in: dice.time(1000, 8000)) }
    }

    /// Makes the servers of a stopped node groups of one.
    mutating func foundApart(_ index: Int) {
        let identity = nodes[index].identity
        nodes[index].servers = SortedMap()
        var own = SortedMap<GroupID, SimulatedGroup>()
        for group in groups.keys {
            own[group] = SimulatedGroup(
                id: group, capabilities: options.capabilities,
                voters: [(node: identity.node, store: identity.store)], commit: 5, bytes: 1000)
        }
        nodes[index].mistakes.apart = own
        tell("the servers of \(identity.node) begin a cluster of their own")
    }

    /// The mistake is noticed: the node gets an empty disk.
    mutating func endApart(_ index: Int) {
        guard nodes[index].mistakes.apart != nil else { return }
        // It may have got a vote meanwhile, without which a group has no majority.
        let node = nodes[index].identity.node
        if groups.values.contains(where: { isNeeded(node, $0.latest) }) { hasLostWrites = true }
        powerOff(index)
        crashAgent(index)
        nodes[index].mistakes.apart = nil
        replaceDisk(index)
        startNode(index)
    }

    /// A follower may report the term of a new leader together with the earlier leader.
    func outdated(_ report: GroupReport) -> GroupReport {
        guard leadersLateUntil > now, report.state != .leader,
            let earlier = earlierLeaders[report.group]
        else { return report }
        var late = report
        late.leader = earlier
        return late
    }

    /// Remembers who led each group before the present leader.
    mutating func noteLeader(_ group: GroupID, before: NodeID?) {
        guard let before, groups[group]?.leader != before else { return }
        earlierLeaders[group] = before
    }

    /// The node whose server the agent observes instead of its own; nil if it observes that.
    func observedByMistake(_ index: Int) -> Int? {
        guard let stray = nodes[index].mistakes.stray, stray.until > now,
            let other = machineIndex(of: stray.node), nodes[other].isUp
        else { return nil }
        return other
    }

    /// What the servers of a node show if they are a cluster of their own; nil if they are not.
    func apart(_ index: Int) -> NodeObservation? {
        guard let apart = nodes[index].mistakes.apart else { return nil }
        let (node, store) = (nodes[index].identity.node, nodes[index].identity.store)
        let server = SimulatedNode.Server(isRunning: true, log: 5, term: 1)
        var running = SimulatedGroup.Disks()
        running[node] = SimulatedGroup.Disk(store: store, last: 5, term: 1)
        let term = nodes[index].mistakes.strayTerm
        let own = EngineIdentity(cluster: "apart \(node)", recoveryEpoch: 1)
        let reports = apart.values.map { model in
            term.map { strayReport(model.id, of: nodes[index].identity, Term($0)) }
                ?? model.report(of: node, server, running, at: now)
        }
        return NodeObservation(
            blank: false, engine: term == nil ? own : Self.engine,
            list: apart.map { group, model in
                NodeGroup(
                    group: group, capabilities: model.capabilities, applied: LogIndex(5),
                    last: LogIndex(5))
            },
            groups: reports)
    }
}
