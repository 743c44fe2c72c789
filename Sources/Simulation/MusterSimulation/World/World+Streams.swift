internal import MusterAgent
internal import MusterFleet
internal import MusterModel
internal import MusterTesting

// The people who use `SimulatedStreams`.

extension World {
    /// The Raft group whose members hold the streams.
    static let hostGroup = GroupID(unchecked: "g1")

    var hosts: SortedMap<NodeID, StoreID> {
        var found = SortedMap<NodeID, StoreID>()
        for (node, seat) in groups[Self.hostGroup]?.members ?? SortedMap() {
            found[node] = seat.store
        }
        return found
    }

    var runningHosts: [NodeID] {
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
        guard options.hasStreams, running(Self.hostGroup)[node] != nil else { return nil }
        // The engine has forgotten the copies of a server that has left.
        if hosts[node] == nil { return [] }
        let running = runningHosts
        return running.contains(node) ? streams.report(of: node, running: running) : nil
    }

    /// Somebody gives a stream more copies, or asks for a change of the members.
    mutating func useStreams() {
        if isCalm { return }
        add(.streamUser, in: dice.time(1000, 6000))
        if options.hasNewStreams, dice.happens(perMille: 300), !runningHosts.isEmpty,
            case let node = dice.one(of: runningHosts), let store = hosts[node]
        {
            streams.createSingle(on: node, store, at: now)
        }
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

    /// The failure of a command that the engine forbids; nil if it does not.
    func veto(against command: Command) -> CommandOutcome? {
        guard options.hasNewStreams, command.action == .removeMember else { return nil }
        return .veto(by: streams.check(removalOf: command.node, command.store), of: command)
    }

    // MARK: The judges

    /// A move that was already running may carry out a removal whose request names the stream.
    func isRisked(_ stream: SimulatedStreams.Stream, by command: Command) -> Bool {
        stream.isRisked(by: command)
            || state.changes[command.node]?.riskedGroups.contains(stream.name) == true
    }

    mutating func judgeCopies(before command: Command) throws {
        try demand(copyJudge.judgements(of: command, in: self), about: .lastCopies)
        try demand(RefillJudge(world: self).judgements(of: command), about: .refills)
    }

    /// Judges the end of a requested removal or replacement.
    mutating func judgeCopies(after event: Event, before: ClusterState) {
        copyJudge.note(event)
        guard let node = event.subject.node, let change = before.changes[node],
            !change.requests.isEmpty
        else { return }
        switch event {
        // A replacement that clears the disk records its removal halfway, and ends when the node has joined again.
        case .node(.removed(_, let store, _))
        where before.tombstones[store] == nil && !change.rejoinsAfterClearingDisk: break
        case .node(.joined) where change.kind == .replace && before.tombstones[change.store] != nil:
            break
        default: return
        }
        // A server may have stopped since the last step of the groups.
        noteInterruptedReports()
        let judgements = RefillJudge(world: self).judgements(ofFinishedRemoval: node)
        demandOfNewestDecision(judgements, about: .refills)
    }

    /// Notes which nodes cannot report their copies. Called at each step of the groups.
    mutating func noteInterruptedReports() {
        guard options.hasStreams else { return }
        let running = runningHosts
        for machine in nodes {
            let reachesLog = max(logAwayUntil, machine.agentCutUntil) <= now
            if running.contains(machine.identity.node), machine.process != nil, reachesLog {
                continue
            }
            outages.lastUnableToReport[machine.identity.node] = now
        }
    }
}
