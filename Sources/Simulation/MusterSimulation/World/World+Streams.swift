internal import MusterAgent
internal import MusterCore
internal import MusterFleet
internal import MusterModel
internal import MusterTesting

// The people who use `SimulatedStreams`, and the judge of what happens to the copies.

extension World {
    /// The Raft group whose members hold the streams.
    private static let hostGroup = GroupID(unchecked: "g1")
    /// How long a report about a copy may take to reach a manager's command, without faults.
    private static let reportDelay = Duration.seconds(6)

    private var hosts: SortedMap<NodeID, StoreID> {
        var found = SortedMap<NodeID, StoreID>()
        for (node, seat) in groups[Self.hostGroup]?.members ?? SortedMap() {
            found[node] = seat.store
        }
        return found
    }

    private var runningHosts: [NodeID] {
        let members = hosts
        return running(Self.hostGroup).filter { members[$0.key] == $0.value.store }.map(\.key)
    }

    mutating func beginStreams() {
        guard options.hasStreams else { return }
        streams.create(on: hosts, &dice)
        add(.streamUser, in: dice.time(5000, 9000))
    }

    mutating func stepStreams(after elapsed: Duration) {
        guard options.hasStreams, groups[Self.hostGroup]?.leader != nil else { return }
        let members = hosts
        // In the end, people do not ask for more copies than there are servers.
        for index in streams.all.indices where isCalm && streams.all[index].wanted > members.count {
            streams.want(members.count, ofStream: index)
        }
        streams.step(members: members, running: runningHosts, at: now, after: elapsed, &dice)
    }

    /// The protected groups of a node; nil while its server is stopped or cut off.
    func protectedGroups(of node: NodeID) -> [ProtectedGroups]? {
        guard options.hasStreams, case let running = runningHosts, running.contains(node) else {
            return nil
        }
        return streams.report(of: node, running: running)
    }

    /// Somebody gives a stream more copies, or asks for a change of the members.
    mutating func useStreams() {
        if isCalm { return }
        add(.streamUser, in: dice.time(1000, 6000))
        let members = hosts.keys
        let others = nodes.map(\.identity.node).filter { !members.contains($0) }
        let risked = dice.happens(perMille: 150) ? [dice.one(of: streams.all).name] : []
        switch dice.pick(8) {
        case 0: streams.want(members.count < 5 ? 3 : 5, ofStream: dice.pick(streams.all.count))
        case 1, 2, 3: request(.remove(node: dice.one(of: members)), risking: risked)
        case _ where others.isEmpty: break
        case 4, 5: request(.add(node: dice.one(of: others), role: .voter, groups: .all, wipe: nil))
        default:
            request(
                .replace(node: dice.one(of: members), with: dice.one(of: others)), risking: risked)
        }
    }

    // MARK: The judge

    /// - Throws: if the command makes the engine drop a copy that its stream cannot do without, and no person
    ///   has named that stream.
    func judgeCopies(takenBy command: Command) throws {
        guard command.action == .removeMember, command.group == Self.hostGroup else { return }
        let node = command.node
        for stream in streams.all
        where stream.holders.contains(node) && stream.copies[node]?.store == command.store {
            if command.risks.covers(Harm(.loss, kind: "stream", names: [stream.name])) { continue }
            if stream.holders == [node], reportedStreams.contains(stream.name) {
                throw violation(
                    .lastCopiesStay, "\(node) leaves with the last copy of \(stream.name)")
            }
            if let target = longFilledCopy(of: stream, besides: node) {
                throw violation(
                    .copiesAreMadeUp, "\(node) leaves while \(target) is filling \(stream.name)")
            }
        }
    }

    /// Notes which streams Muster has been told of, and judges the end of removals and replacements.
    mutating func noteCopies(_ event: Event, before: ClusterState) {
        guard options.hasStreams else { return }
        if case .node(.inventoryChanged(_, let inventory)) = event {
            reportedStreams.formUnion(inventory.protected.flatMap(\.names))
        }
        guard case .node(.removed(let node, let store, _)) = event, before.tombstones[store] == nil,
            before.changes[node]?.requests.isEmpty == false
        else { return }
        for stream in streams.all {
            guard let target = longFilledCopy(of: stream, besides: node) else { continue }
            earlyEnd = Breach(
                .copiesAreMadeUp, "\(node) is removed while \(target) is filling \(stream.name)")
        }
    }

    /// A node that stays, and has been filling a copy for so long that Muster must know; nil if none has.
    private func longFilledCopy(of stream: SimulatedStreams.Stream, besides node: NodeID) -> NodeID?
    {
        guard options.faults.isEmpty, stream.holders.count < stream.wanted else { return nil }
        return stream.copies.first { target, copy in
            target != node && copy.lag > .zero && now - copy.since > Self.reportDelay
                && state.changes[target]?.kind.takesOut != true && hosts[target] == copy.store
        }?.key
    }
}
