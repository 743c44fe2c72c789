package import MusterAgent
package import MusterFleet
package import MusterModel
internal import MusterTesting
internal import MusterWire

/// Unfinished work of an executor.
enum UnfinishedWork {
    case change(Work, SimulatedGroup.Change, until: Timestamp)
    /// With the number of deletions of its group before it began.
    case copy(SimulatedNode.Copy, deletions: Int?)
    case done(Work, CommandOutcome)
}

// The Raft groups and the work of executors.

extension World: SimulatedEngine {
    package subscript(servers node: NodeID) -> SortedMap<GroupID, SimulatedNode.Server> {
        get { machineIndex(of: node).map { nodes[$0].servers } ?? SortedMap() }
        set { if let index = machineIndex(of: node) { nodes[index].servers = newValue } }
    }

    var machines: Machines { Machines(nodes: nodes, groups: groups, now: now) }

    /// The servers that take part in the group now.
    package func running(_ group: GroupID) -> SimulatedGroup.Disks { machines.running(group) }

    /// A leader that is cut off does not learn that it has lost the leadership.
    private mutating func keepViewOfCutOffLeader(_ group: GroupID) {
        let sides = machines.mainSides(of: group)
        for index in nodes.indices {
            let node = nodes[index]
            if !machines.isCut(node, sides) || node.servers[group]?.isRunning != true {
                nodes[index].lastLed[group] = nil
            } else if let model = groups[group], model.leader == node.identity.node,
                model.quorum > 1, node.lastLed[group] == nil
            {
                nodes[index].lastLed[group] = model
            }
        }
    }

    /// Changes a group, and notes which logs have become shorter.
    package mutating func with<Result>(
        _ group: GroupID, _ body: (inout SimulatedGroup, inout SimulatedGroup.Disks) -> Result
    ) -> Result? {
        let before = running(group)
        var disks = before
        if let members = groups[group]?.members, pastMembers[group]?.last != members {
            pastMembers.update(group, default: []) { $0.append(members) }
        }
        let result = groups.update(group) { body(&$0, &disks) }
        let commit = groups[group]?.commit ?? 0
        committed.update(group, default: commit) { $0 = max($0, commit) }
        for (node, disk) in disks where before[node] != disk {
            guard let index = machineIndex(of: node) else { continue }
            if let old = before[node], disk.last < old.last {
                noteShorter(index, group, from: old.last, to: disk.last, isByFault: false)
            }
            nodes[index].servers[group] = SimulatedNode.Server(
                isRunning: true, log: disk.last, term: disk.term)
        }
        return result
    }

    mutating func stepGroups() throws {
        var speed = SimulatedGroup.Speed()
        speed.electionTimeout = .milliseconds(600)
        speed.catchUp = 5000
        speed.slowLearners = slowLearners
        let (now, elapsed) = (now, now - groupsSteppedAt)
        groupsSteppedAt = now
        for group in groups.keys {
            let (before, leader) = (groups[group]?.losses, groups[group]?.leader)
            let isShort = hasShortVoter(group) || hasVoterOnOtherDisk(group)
            keepViewOfCutOffLeader(group)
            _ = with(group) { $0.step(to: now, after: elapsed, speed, &$1) }
            shakeLeader(of: group)
            admitStarted(in: group)
            noteLeader(group, before: leader)
            guard let losses = groups[group]?.losses, losses != before else { continue }
            if !isShort { throw violation(.noWriteIsLost, "\(group) lost a committed write") }
            hasLostWrites = true
            tell("\(group) loses committed writes by the vote of a log that was cut short")
        }
        coverage.snapshots = groups.values.reduce(0) { $0 + $1.snapshots }
        noteOutages()
        noteInterruptedReports()
        stepStreams(after: elapsed)
        add(.raft, in: .milliseconds(250))
        try judgeRepair()
        try judgeDiagnosis()
    }

    // MARK: What is seen

    /// The engine cluster to which the data of the groups belongs.
    static let engine = EngineIdentity(cluster: "rafts", recoveryEpoch: 1)

    func observation(_ index: Int) -> NodeObservation {
        let index = observedByMistake(index) ?? index
        if let apart = apart(index) { return apart }
        var seen = observe(nodes[index].identity.node)
        if !seen.blank { seen.engine = World.engine }
        seen.deleted = deletedGroups(of: nodes[index].identity.node)
        if options.statesServerStart, nodes[index].stopped.isEmpty {
            seen.serverStart = nodes[index].serverStops
        }
        addSpace(of: index, to: &seen)
        seen.protected = protectedGroups(of: nodes[index].identity.node)
        addBrokenServers(of: index, to: &seen)
        if options.agentsReportProblems { addProblems(of: nodes[index], to: &seen) }
        return seen
    }

    private func addProblems(of machine: SimulatedMachine, to seen: inout NodeObservation) {
        guard machine.stopped.isEmpty else {
            return seen.problems.append(
                NodeProblem(untyped: .serverDown, "its server does not run", advice: "start it"))
        }
        seen.unreached = nodes.filter {
            !$0.isUp || !$0.stopped.isEmpty || $0.sides & machine.sides == 0
        }.map(\.identity.node)
    }

    /// The report of the node's server, with the incarnation if agents state it.
    package func report(_ group: GroupID, of node: NodeID) -> GroupReport? {
        var report = serverReport(group, of: node)
        report?.incarnation = incarnation(of: group)
        let engine = WeakEngine(missing: options.missing, judgesMembers: options.judgesMembers)
        return report.map(engine.weakened)
    }

    /// A leader that was cut off reports its last observation, which nobody confirms.
    private func serverReport(_ group: GroupID, of node: NodeID) -> GroupReport? {
        guard let seat = nodes.first(where: { $0.identity.node == node }), seat.isUp,
            let server = seat.servers[group], let model = groups[group]
        else { return nil }
        if let old = seat.lastLed[group] {
            return old.report(of: node, server, SimulatedGroup.Disks(), at: now)
        }
        return outdated(
            model.report(
                of: node, server, running(group), at: now,
                isCut: machines.isCut(seat, machines.mainSides(of: group))))
    }

    // MARK: What is done

    package static let contactMax: Duration = .seconds(3)

    /// - Throws: if the change breaks a promise.
    package mutating func judge(
        _ work: Work, _ seat: SimulatedGroup.Seat?, in model: SimulatedGroup
    ) throws(Violation) {
        let judge = ChangeJudge(
            machines: machines, options: options, policy: state.policy ?? Policy(),
            incarnation: incarnation(of: model.id), lastWorked: outages.lastWorked[model.id] ?? [:],
            lastEntries: outages.lastEntries[model.id] ?? [:])
        try demand([judge.judgement(of: work, proposing: seat, in: model)], about: .changes)
    }

    mutating func carryOut(_ work: Work, on index: Int) throws {
        let command = work.command
        tell("\(nodes[index].identity.node) carries out \(work.id) \(command.action)")
        narrate(
            "\(nodes[index].identity.node) carries out \(command.action.name) \(command.node)"
                + (command.group.map { "/\($0)" } ?? ""))
        guard nodes[index].carried.insert(work.id).inserted else {
            throw violation(.noCommandTwice, "\(work.id) is carried out twice")
        }
        nodes[index].begun[work.id] = nodes[index].epoch
        guard reference.published[work.id] == command else {
            throw violation(
                .onlyAcceptedCommands, "\(work.id) is carried out and was not published")
        }
        // Agents notice a jump of the clock with the next record.
        if leap == .zero, !hasLogClockGoneBack, command.notAfter + options.tolerance < now {
            throw violation(.noCommandTwice, "\(work.id) is begun too late")
        }
        guard command.executor == nodes[index].identity else {
            throw violation(.noCommandTwice, "\(work.id) is for another start")
        }
        coverage.commands[command.action.name, default: 0] += 1
        if let outcome = outcomeOnStray(work, index) ?? rejection(of: command)
            ?? veto(against: command)
        {
            return end(work, index, outcome)
        }
        if case .startMember = command.action, let group = command.group {
            nodes[index].joining[group] = command.store
        }
        defer { diagnosisMemory.noteServers(on: nodes, at: now) }
        switch try begin(work) {
        case .ended(let outcome): end(work, index, outcome)
        case .copying(let copy):
            let deletions = histories.deletions[copy.group]
            goOn(index, .copy(copy, deletions: deletions), in: dice.time(200, 600))
        case .proposed(let change):
            if options.hasStreams { try judgeCopies(before: command) }
            let group = command.group?.text ?? ""
            tell("\(command.action) of \(command.node) is written in \(group)")
            let until = now + .milliseconds(3000)
            goOn(index, .change(work, change, until: until), in: .milliseconds(300))
        }
    }

    /// Continues the work later, unless the process of the agent ends before.
    private mutating func goOn(_ index: Int, _ work: UnfinishedWork, in delay: Duration) {
        add(.work(index, epoch: nodes[index].epoch, work), in: delay)
    }

    private mutating func end(_ work: Work, _ index: Int, _ outcome: CommandOutcome) {
        goOn(index, .done(work, outcome), in: dice.time(5, 200))
    }

    /// Continues unfinished work while the process of the agent lives.
    mutating func goOn(_ index: Int, _ epoch: UInt64, _ work: UnfinishedWork) {
        guard nodes[index].epoch == epoch else { return }
        if nodes[index].pausedUntil > now {
            return queue.add(
                .work(index, epoch: epoch, work),
                at: nodes[index].pausedUntil + .milliseconds(1))
        }
        switch work {
        case .done(let work, let outcome):
            give(index, .finished(work.id, outcome), in: .milliseconds(1))
        case .change(let work, let change, let until):
            settle(index, work, change, until)
        case .copy(let copy, let deletions): goOnCopying(index, copy, deletions)
        }
    }

    private mutating func settle(
        _ index: Int, _ work: Work, _ change: SimulatedGroup.Change, _ until: Timestamp
    ) {
        let model = work.command.group.flatMap { groups[$0] }
        if model?.changed == change {
            give(index, .finished(work.id, .succeeded(detail: "")), in: .milliseconds(1))
        } else if model?.pending == change, now < until {
            goOn(index, .change(work, change, until: until), in: .milliseconds(300))
        } else {
            give(index, .finished(work.id, .unknown(detail: "not seen")), in: .milliseconds(1))
        }
    }

    private mutating func goOnCopying(_ index: Int, _ copy: SimulatedNode.Copy, _ deletions: Int?) {
        var copy = copy
        guard running(copy.group)[copy.source] != nil, histories.deletions[copy.group] == deletions
        else {
            return end(copy.work, index, .failed(.failed, "the source does not answer"))
        }
        copy.bytes += 8_000_000
        if copy.bytes < copy.bytesTotal {
            give(index, .progress(copy.work.id, copy.progress), in: .milliseconds(1))
            return goOn(index, .copy(copy, deletions: deletions), in: dice.time(200, 600))
        }
        let outcome = finish(copy)
        guard case .succeeded = outcome else { return end(copy.work, index, outcome) }
        give(index, .finished(copy.work.id, outcome), in: .milliseconds(1))
    }
}
