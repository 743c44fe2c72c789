internal import MusterAgent
internal import MusterFleet
internal import MusterModel

/// Is a change of members safe at the moment at which an agent proposes it?
///
/// The judge compares the change with the servers that really run, not with any report. An engine may
/// refuse a change that takes its quorum, but Muster must not ask for such a change in the first place.
struct ChangeJudge {
    let machines: Machines
    let options: ScheduleOptions
    let policy: Policy
    /// The true incarnation of the group; nil in a world without incarnations.
    let incarnation: GroupIncarnation?
    /// When the server of each node last ran in the group.
    let lastWorked: [NodeID: Timestamp]
    /// The last entry that each disk had while its server ran.
    let lastEntries: [StoreID: UInt64]

    /// How many entries a promoted member may lack: more than clients write during the age of all
    /// observations in its proof.
    private static let lagMax: UInt64 = 1000

    /// How long ago a voter may have died without anybody knowing it: the contact age that the
    /// executor accepts, plus one step of the group.
    ///
    /// Where the leader knows no contacts, the executor checks none. The age of the proof counts then.
    private var unnoticedFailureAge: Duration {
        (options.missing[.contactAge] ? policy.lease + policy.changeLimit : World.contactMax)
            + .milliseconds(250)
    }

    func judgement(
        of work: Work, proposing seat: SimulatedGroup.Seat?, in model: SimulatedGroup
    ) -> Judgement {
        if let breach = breach(by: work, proposing: seat, in: model) { return .broken(breach) }
        guard isHarmfulInHindsight(work.command, seat, model) else { return .kept }
        let isSecond = isSecondVoter(work.command.node, seat, model)
        return .excused(isSecond ? .secondVoter : .recentFailure)
    }

    /// Whether the change would be a breach if Muster knew of every failure at once.
    private func isHarmfulInHindsight(
        _ command: Command, _ seat: SimulatedGroup.Seat?, _ model: SimulatedGroup
    ) -> Bool {
        if command.action == .promoteMember,
            lastEntry(of: command.node, command.store, model) + Self.lagMax < model.commit
        {
            return true
        }
        let disks = machines.running(model.id)
        func hasMajority(_ members: SortedMap<NodeID, SimulatedGroup.Seat>) -> Bool {
            let voters = members.filter { $0.value.role == .voter }
            let running = voters.count { disks[$0.key]?.store == $0.value.store }
            return running > voters.count / 2
        }
        var new = model.members
        new[command.node] = seat
        return hasMajority(model.members) && !hasMajority(new)
    }

    /// The promise that the change breaks; nil if it breaks none.
    private func breach(
        by work: Work, proposing seat: SimulatedGroup.Seat?, in model: SimulatedGroup
    ) -> Breach? {
        let command = work.command
        // A server that states no incarnation is in the one that a liar has invented.
        if let stated = command.incarnation, options.statesIncarnations,
            stated != incarnation
        {
            return Breach(.historiesAreToldApart, "\(work.id) is for another incarnation")
        }
        let members = model.members.map {
            Member(node: $0.key, store: $0.value.store, role: $0.value.role)
        }
        let isInForce =
            options.missing[.term] || options.missing[.version]
            ? work.requiredMembers == members
            : command.require.map { model.isInForce($0.version) } ?? false
        if command.require?.term.value != model.term && !options.missing[.term] || !isInForce {
            return Breach(
                .changesAreCheckedAgain,
                "\(work.id) is proposed on another configuration than it requires")
        }
        if command.action == .promoteMember {
            let lag = lag(of: command.node, command.store, model)
            if lag > Self.lagMax {
                return Breach(
                    .onlyWhoCaughtUpVotes, "\(command.node) votes \(lag) entries behind")
            }
        }
        if let text = quorumTaken(by: command.node, seat, model) {
            return Breach(.quorumsAreKept, "\(work.id): \(text)")
        }
        return nil
    }

    /// Describes a change after which a group without a majority of running voters remains; nil if
    /// the majority remains, or if there was none before.
    private func quorumTaken(
        by node: NodeID, _ seat: SimulatedGroup.Seat?, _ model: SimulatedGroup
    ) -> String? {
        if isSecondVoter(node, seat, model) { return nil }
        var new = model.members
        new[node] = seat
        let (before, after) = (alive(model.members, model), alive(new, model))
        guard before.living >= before.voters / 2 + 1, after.living < after.voters / 2 + 1 else {
            return nil
        }
        if isFailureUnknowable(ofNewcomer: node, model) { return nil }
        return "it leaves \(model.id) \(after.living) of \(after.voters) voters alive, where "
            + "\(before.living) of \(before.voters) were"
    }

    /// Rule 6.5: an only voter has no contact with the second one before that is a member.
    private func isSecondVoter(
        _ node: NodeID, _ seat: SimulatedGroup.Seat?, _ model: SimulatedGroup
    ) -> Bool {
        model.members[node] == nil && seat?.role == .voter
            && alive(model.members, model).voters == 1
    }

    /// Whether a new voter has died a moment ago, while an agent vouches for a dead voter that the
    /// leader can tell nothing about. A proof allows for one of these faults, and no report shows
    /// either of them.
    private func isFailureUnknowable(ofNewcomer node: NodeID, _ model: SimulatedGroup) -> Bool {
        guard options.missing[.match], options.missing[.contactAge], model.members[node] == nil,
            machines.running(model.id)[node] == nil, let worked = lastWorked[node],
            machines.now - worked <= unnoticedFailureAge
        else { return false }
        return machines.nodes.contains { machine in
            model.members[machine.identity.node] != nil
                && machine.mistakes.stray.map { machines.now - $0.until <= unnoticedFailureAge }
                    == true
        }
    }

    /// The end of the member's log; 0 if the node has another disk.
    private func lastEntry(of node: NodeID, _ store: StoreID, _ model: SimulatedGroup) -> UInt64 {
        guard let index = machines.machineIndex(of: node),
            machines.nodes[index].identity.store == store
        else { return 0 }
        return machines.nodes[index].servers[model.id]?.log ?? 0
    }

    /// How many entries a member lacks. If its disk is gone, its last known state counts as long as
    /// nobody can know of the loss.
    private func lag(of node: NodeID, _ store: StoreID, _ model: SimulatedGroup) -> UInt64 {
        var last = lastEntry(of: node, store, model)
        // Nobody can know yet that its disk is lost, has an older state, or has the data of a new cluster.
        let hasItsData =
            machines.machineIndex(of: node).map {
                machines.nodes[$0].identity.store == store
                    && machines.nodes[$0].mistakes.apart == nil
            }
            ?? false
        if let known = model.progress[node], machines.now - known.contact <= unnoticedFailureAge,
            !hasItsData || options.hasReturningDisks
        {
            last = max(last, known.match)
        }
        // Where the leader tells nothing about its followers, the last known state is the server's own.
        if options.missing[.match], options.missing[.contactAge], !hasItsData,
            let worked = lastWorked[node], machines.now - worked <= unnoticedFailureAge
        {
            last = max(last, lastEntries[store] ?? 0)
        }
        return model.commit - min(model.commit, last)
    }

    /// The number of voters in a configuration, and how many of them run on the right disk or died
    /// so recently that nobody can know.
    private func alive(
        _ members: SortedMap<NodeID, SimulatedGroup.Seat>, _ model: SimulatedGroup
    ) -> (voters: Int, living: Int) {
        let disks = machines.running(model.id)
        var result = (voters: 0, living: 0)
        for (node, seat) in members where seat.role == .voter {
            result.voters += 1
            let isRunning = disks[node]?.store == seat.store
            let isUnseen =
                model.progress[node].map { machines.now - $0.contact <= unnoticedFailureAge }
                ?? false
            if isRunning || isUnseen || hasFailedWithinLease(node) { result.living += 1 }
        }
        return result
    }

    /// Where the leader reports no contacts, only the end of the lease shows a failure. That also holds
    /// for a voter that a new leader has not reached yet.
    private func hasFailedWithinLease(_ node: NodeID) -> Bool {
        guard options.missing[.contactAge], let worked = lastWorked[node] else { return false }
        return machines.now - worked <= policy.lease
    }
}
