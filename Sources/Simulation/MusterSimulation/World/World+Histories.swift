internal import MusterAgent
internal import MusterFleet
internal import MusterManager
internal import MusterModel
internal import MusterState
internal import MusterTesting

// Groups that share a name: a lost disk that is formatted as a cluster of one with the id of the real
// one, and a group that is deleted and created again.

/// What a world remembers of such groups.
struct WorldHistories {
    /// The disks that were formatted as clusters of their own.
    var strays: Set<StoreID> = []
    /// How often each group was deleted.
    var deletions = SortedMap<GroupID, Int>()
    /// The group that is deleted and not created yet.
    var absent: GroupID?
    /// Since when the journal does not have it.
    var forgotten: Timestamp?
}

extension World {
    // MARK: Stray clusters

    /// The node loses its disk, and the new one leads groups of one in later terms than the real ones.
    mutating func beginStray(_ index: Int) {
        // Nobody can tell which group is the real one before it was seen.
        guard groups.allSatisfy({ isKnown($0.key) }), mayLoseData(index) else { return }
        powerOff(index)
        crashAgent(index)
        replaceDisk(index)
        let terms = groups.values.map(\.term)
        nodes[index].mistakes.strayTerm = UInt64(dice.pick(Int(terms.max() ?? 0) + 6)) + 1
        histories.strays.insert(nodes[index].identity.store)
        foundApart(index)
        // Within a lease of the old disk, the new one would only be a conflict.
        nodes[index].isUp = true
        add(.beginAgent(index), in: paced(3000) + dice.time(300, 1000))
    }

    /// What the agent of a stray server says of a group.
    func strayReport(_ group: GroupID, of own: NodeIdentity, _ term: Term) -> GroupReport {
        let (member, last) = (Member(node: own.node, store: own.store, role: .voter), LogIndex(5))
        let view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: term, index: last), commit: last, firstIndex: nil,
            members: [MemberView(member: member, match: last, contactAge: .zero)])
        return GroupReport(
            group: group, state: .leader, term: term, leader: own.node, applied: last, view: view)
    }

    /// The outcome of a command for the servers of a stray cluster; nil for any other command.
    mutating func outcomeOnStray(_ work: Work, _ index: Int) -> CommandOutcome? {
        guard nodes[index].mistakes.strayTerm != nil else { return nil }
        guard work.command.action == .prepareNode else {
            return .failed(.failed, "the server belongs to another group")
        }
        (nodes[index].mistakes.apart, nodes[index].mistakes.strayTerm) = (nil, nil)
        return nil
    }

    // MARK: Groups that are created again

    /// The incarnation that agents state; nil in a world without incarnations.
    func incarnation(of group: GroupID) -> GroupIncarnation? {
        guard options.statesIncarnations else { return nil }
        // One changed bit gives no other valid one.
        let number = histories.deletions[group] ?? 0
        return GroupIncarnation(unchecked: "\(number)-\(number)")
    }

    /// Deletes a group. With incarnations, the next one exists at once, and nobody sees the deletion.
    mutating func deleteGroup(_ victim: Int) {
        let group = groups.keys[victim % groups.count]
        guard histories.absent == nil, isKnown(group), !founders(from: victim).isEmpty else {
            return
        }
        tell("\(group) is deleted")
        histories.deletions.update(group, default: 0) { $0 += 1 }
        histories.absent = group
        (groups[group], committed[group], earlierLeaders[group]) = (nil, nil, nil)
        for index in nodes.indices {
            (nodes[index].servers[group], nodes[index].lastLed[group]) = (nil, nil)
        }
        if options.statesIncarnations { createGroup(group, founders(from: victim)) }
    }

    /// Creates the deleted group when its deletion has become known, and no report is on its way.
    ///
    /// - Returns: false if it is too early.
    mutating func createDeletedGroup(_ victim: Int) -> Bool {
        guard let group = histories.absent else { return true }
        histories.forgotten = state.groups[group] == nil ? histories.forgotten ?? now : nil
        guard let since = histories.forgotten, now - since >= .seconds(3),
            case let founders = founders(from: victim), !founders.isEmpty
        else { return false }
        createGroup(group, founders)
        return true
    }

    private mutating func createGroup(_ group: GroupID, _ founders: [Int]) {
        let voters = founders.map { (nodes[$0].identity.node, nodes[$0].identity.store) }
        groups[group] = SimulatedGroup(
            id: group, capabilities: options.capabilities, voters: voters, commit: 10,
            bytes: 20_000_000)
        groups.update(group) { $0.entriesKept = options.entriesKept }
        for index in founders {
            nodes[index].servers[group] = SimulatedNode.Server(isRunning: true, log: 10)
            nodesWithRoleSetByHand.insert(nodes[index].identity.node)
        }
        drifted.insert(group)
        outages.lastChangedByHand[group] = now
        (histories.absent, histories.forgotten) = (nil, nil)
        tell("\(group) is created on \(voters.map(\.0))")
    }

    /// Up to three running members that nobody is changing.
    private func founders(from first: Int) -> [Int] {
        let able = nodes.indices.map { ($0 + first) % nodes.count }.filter { index in
            let own = nodes[index].identity
            return nodes[index].isUp && nodes[index].mistakes.apart == nil
                && state.nodes[own.node]?.identity.store == own.store && state.isMember(own.node)
                && state.tombstones[own.store] == nil
                && state.nodeWithChange(involving: own.node) == nil
        }
        return Array(able.prefix(1 + first % 3))
    }

    /// Whether the journal has the present incarnation of the group with its members.
    private func isKnown(_ group: GroupID) -> Bool {
        guard let known = state.groups[group], let members = known.configuration?.members else {
            return false
        }
        return known.incarnation == incarnation(of: group)
            && members.allSatisfy { state.nodes[$0.node] != nil }
    }

    /// The deleted groups that the members view has for the node.
    func deletedGroups(of node: NodeID) -> [GroupID] {
        histories.absent.flatMap { state.groups[$0]?.member(node) == nil ? nil : [$0] } ?? []
    }

}
