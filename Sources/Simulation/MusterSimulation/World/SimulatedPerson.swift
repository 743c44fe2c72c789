internal import MusterCore
internal import MusterFindings
internal import MusterFleet
internal import MusterManager
internal import MusterModel
internal import MusterState
internal import MusterVerdicts
internal import MusterViews

/// The operator who cleans up after the faults. Advice that does not lead to a healthy cluster fails the schedule.
struct SimulatedPerson {
    /// What the person remembers between two turns.
    struct Memory {
        fileprivate var actedAt = World.dawn
        /// How often the person has acted since the faults stopped.
        fileprivate var actions = 0
        /// The time for the changes that an engine has left to the person. It does not count against Muster.
        fileprivate(set) var timeOfManualChanges = Duration.zero
        /// When the person last followed each advice.
        fileprivate var followed: [Advice: Timestamp] = [:]
        /// When the person last did each work on a machine.
        fileprivate var done: [Handwork: Timestamp] = [:]
        /// The last request that followed an advice, and the newest decision before it.
        fileprivate var advised: (request: RequestID, before: SequenceNumber)?

        /// The request that follows an advice is accepted, unless something else was decided in between.
        func refusedAdvice(in state: ClusterState) -> Breach? {
            guard let advised, state.head.sequence == advised.before.next,
                case .rejected(let refusal)? = state.requests.last(where: {
                    $0.id == advised.request
                })?
                .outcome
            else { return nil }
            return Breach(.adviceIsAccepted, "\(advised.request) was refused: \(refusal.code)")
        }

    }

    /// A learner that lacks at most so many entries has caught up in the person's eyes.
    private static let lagMax: UInt64 = 100

    /// The world with the effects of the person's actions.
    private(set) var world: World

    private var state: ClusterState { world.state }

    /// Does what Muster leaves to people, when nothing else has happened for a while. A person ends the
    /// holds, pauses and drains of people, and otherwise does only what `muster status` says.
    mutating func act() throws {
        guard hasWaitedLongEnough else { return }
        // While a node is damped, requests may be refused again and again.
        if world.personMemory.actions >= 5 && world.isOneDamped { return }
        if changeWithOwnTools() || followAdvice(again: false) || endStandstill() { return }
        for work in world.problems.flatMap(\.symptom.handwork) {
            if try carryOut(work) { return }
        }
        _ = followAdvice(again: true)
    }

    /// Commands that fail again and again leave no pause in the journal, so the person does not wait for one for ever.
    private var hasWaitedLongEnough: Bool {
        let isImpatient = world.sinceDawn > world.options.calmAfter + World.patience / 2
        return world.now - world.personMemory.actedAt >= .seconds(4)
            && (world.sinceLastDecision >= .seconds(4) || isImpatient)
    }

    private mutating func note(_ act: String) -> Bool {
        world.personMemory.actedAt = world.now
        world.personMemory.actions += 1
        world.coverage.persons[act, default: 0] += 1
        world.tell("a person \(act)")
        return true
    }

    /// Ends a drain, and a pause or a hold that a damaged message has made long.
    private mutating func endStandstill() -> Bool {
        let soon = world.logNow + .seconds(60)

        if let pause = state.pause, pause.until > soon {
            world.request(.resume)
            return note("ends a long pause")
        }
        for (node, known) in state.nodes where known.hold.map({ $0.until > soon }) ?? false {
            world.request(.release(node: node))
            return note("ends a long hold")
        }
        for (node, known) in state.nodes where known.drained != nil {
            world.request(.release(node: node))
            return note("uses a drained node again")
        }
        return false
    }

    // MARK: Requests

    /// Follows the first advice that was not followed recently.
    ///
    /// - Parameter again: whether advice counts that was followed before.
    /// - Returns: false if there is none.
    private mutating func followAdvice(again: Bool) -> Bool {
        let open = state.problemAdvice(evidence: world.heard, at: world.logNow)
        let next = open.first { each in
            if world.options.hasReturningDisks, !isPrinted(each.advice) { return false }
            if each.advice.action.node == Liars.outsider.node {
                return each.advice.action == .forget(node: Liars.outsider.node)
            }
            if case .stray(let node) = each.subject { return isRightToAccept(node) }
            if case .shortLog(let node) = each.subject { return hasAllEntries(node) }
            // Only a person knows which data is the right one.
            if case .adopt(let node?) = each.advice.action { return hasTheRightData(node) }
            // Here every other server returns.
            if case .server(let node) = each.subject {
                guard each.advice.action == .replace(node: node, with: node),
                    world.machineIndex(of: node).map(world.hasBrokenServers) == true
                else { return false }
            }
            return world.personMemory.followed[each.advice].map {
                again && world.now - $0 > World.patience / 3
            } ?? true
        }
        guard let next else { return false }
        world.personMemory.followed[next.advice] = world.now
        world.personMemory.advised = (
            RequestID(unchecked: "r\(world.requests)"), state.head.sequence
        )
        world.request(next.advice.action, next.advice.overrides, risking: next.advice.riskedGroups)
        let action = "\(next.advice.action)".prefix { $0 != "(" }
        let obstacle = next.refusal.map { "\($0.code)" } ?? "its state"
        return note("follows the advice on \(obstacle): \(action)")
    }

    /// Whether `muster status` prints the request.
    private func isPrinted(_ advice: Advice) -> Bool {
        let words = Messages.help([advice], in: nil)
        return ClusterProblems(of: state, world.heard, now: world.logNow, isAlone: true).problems
            .contains { $0.sentence.firstRange(of: words) != nil }
    }

    /// Whether the node leads the real groups that it is said to lead apart.
    private func isRightToAccept(_ node: NodeID) -> Bool {
        state.nodes[node]?.strays.allSatisfy { world.groups[$0.group]?.leader == node } ?? false
    }

    /// Whether somebody who checks the data of the node finds that its disk has lost nothing.
    private func hasAllEntries(_ node: NodeID) -> Bool {
        world.machineIndex(of: node).map { world.shortLogs[world.nodes[$0].identity.store] == nil }
            ?? false
    }

    /// Whether the node has the data of the groups, after somebody has accepted that of another cluster.
    private func hasTheRightData(_ node: NodeID) -> Bool {
        state.engine != World.engine && state.nodes[node]?.engine == World.engine
    }

    // MARK: Work on machines

    /// - Returns: false if there is nothing to do, or if it was done recently.
    private mutating func carryOut(_ work: Handwork) throws -> Bool {
        if let last = world.personMemory.done[work], world.now - last <= World.patience / 6 {
            return false
        }
        let hasActed =
            switch work {
            case .startAgent(let node): restartAgent(of: node)
            case .checkServer(let node): startServers(of: node)
            case .restartLeader(let group): restartLeader(of: group)
            case .emptyDisk(let node): try emptyDisk(of: node)
            case .moveCopies(let node): moveStreams(awayFrom: node)
            case .recover(let group): recoverByHand(group)
            }
        if hasActed { world.personMemory.done[work] = world.now }
        return hasActed
    }

    private mutating func restartAgent(of node: NodeID) -> Bool {
        guard let index = world.machineIndex(of: node), world.nodes[index].process != nil else {
            return false
        }
        world.crashAgent(index)
        world.add(.beginAgent(index), in: .milliseconds(500))
        return note("starts an agent again")
    }

    private mutating func restartLeader(of group: GroupID) -> Bool {
        guard let leader = world.groups[group]?.leader else { return false }
        world.groups.update(group) { $0.stepDown(leader) }
        return note("starts the leader of a disputed group again")
    }

    /// Starts the servers of a member, with their data if the engine does not transfer it. Only mistakes
    /// of people are mended, disks that were set back, and voters that were away for longer than the log reaches:
    /// Muster has to start the members that it has added itself.
    private mutating func startServers(of node: NodeID) -> Bool {
        guard let index = world.machineIndex(of: node) else { return false }
        var hasStarted = false
        for (group, model) in world.groups {
            guard model.members[node]?.store == world.nodes[index].identity.store else { continue }
            var server = world.nodes[index].servers[group] ?? .init(isRunning: false, log: nil)
            let lacksData = model.isOutOfReach(server.log ?? 0)
            if server.isRunning && !lacksData { continue }
            let isLeftBehind = server.isRunning && server.log != nil && model.hasVoter(node)
            let isSetBack =
                !server.isRunning && server.log != nil && !world.hasBrokenServers(index)
                && world.nodes[index].disks.setBack == world.nodes[index].identity.store
            guard
                isLeftBehind || isSetBack || world.drifted.contains(group)
                    || world.strayed.contains(node)
            else {
                continue
            }
            server.isRunning = true
            if lacksData { (server.log, server.term) = (model.commit, model.term) }
            world.nodes[index].servers[group] = server
            hasStarted = true
        }
        return hasStarted && note("starts the server of a member")
    }

    private mutating func emptyDisk(of node: NodeID) throws -> Bool {
        guard let index = world.machineIndex(of: node) else { return false }
        // The advice is only for a separate group that is a mistake.
        if state.nodes[node]?.strays.isEmpty == false, isRightToAccept(node) { return false }
        let voter = SimulatedGroup.Seat(store: world.nodes[index].identity.store, role: .voter)
        for (group, model) in world.groups
        where model.members[node] == voter && world.isNeeded(node, model.members) {
            throw world.violation(.adviceHarmsNothing, "\(group) needs the disk of \(node)")
        }
        world.powerOff(index)
        world.crashAgent(index)
        world.replaceDisk(index)
        world.startNode(index)
        return note("moves the data of a node away")
    }

    // MARK: The engine's own tools

    /// Recovers a group with the tools of its engine, as `muster status` advises when it has lost its
    /// majority: takes a voter out whose log is short or gone.
    private mutating func recoverByHand(_ group: GroupID) -> Bool {
        guard group == world.groupWithoutMajority, let model = world.groups[group] else {
            return false
        }
        world.drifted.insert(group)
        // The group accepts no change that leaves its majority to a voter whose disk is gone.
        let gone = model.members.first { member in
            world.machineIndex(of: member.key).map { world.nodes[$0].identity.store }
                != member.value.store
        }
        guard
            let node = gone?.key
                ?? model.members.keys.first(where: { state.nodes[$0]?.regressed != nil })
        else { return false }
        world.nodesWithRoleSetByHand.insert(node)
        _ = world.with(group) { $0.change(node, to: nil, &$1) }
        return note("takes a voter out by hand whose log is short or gone")
    }

    /// Rule 2.9: makes one of the changes that `muster status` leaves to the tools of an engine that shows no progress.
    ///
    /// - Returns: false if there is none.
    private mutating func changeWithOwnTools() -> Bool {
        guard world.options.missing[.progress] else { return false }
        let refusals = ClusterVerdicts(state, world.heard, at: world.logNow).stuckWork.compactMap(
            \.wait?.refusal)
        for refusal in refusals where refusal.code == .evidenceMissing {
            guard let group = refusal.group, let node = refusal.nodes.first,
                let model = world.groups[group],
                var member = model.members[node],
                refusal.text == MissingEvidence.Value.progress.rawValue
            else { continue }
            let isDemoted = state.seats[node, group]?.want == .demoted
            var leaves = member.role == .voter && !isDemoted
            let match = model.progress[node]?.match ?? 0
            if member.role == .learner, !isDemoted, match + Self.lagMax < model.commit {
                if startServers(of: node) { return true }
                guard model.isOutOfReach(match) else { continue }
                leaves = true
            }
            member.role = isDemoted ? .learner : .voter
            let hasChanged = world.with(group) { changed, disks in
                guard model.leader == node else {
                    return changed.change(node, to: leaves ? nil : member, &disks)
                }
                return model.members.keys.contains { $0 != node && changed.transfer(to: $0, disks) }
            }
            guard hasChanged == true else {
                // The engine's tool refuses a member whose server does not run.
                if startServers(of: node) { return true }
                continue
            }
            world.drifted.insert(group)
            world.personMemory.timeOfManualChanges += .seconds(5)
            return note("uses the tools of an engine that shows no progress")
        }
        return false
    }

    private mutating func moveStreams(awayFrom node: NodeID) -> Bool {
        guard world.runningHosts.contains(node) else { return false }
        var others = SortedMap<NodeID, StoreID>()
        for other in world.runningHosts where other != node { others[other] = world.hosts[other] }
        return world.streams.moveAway(from: node, to: others)
            && note("moves streams away from a node")
    }

}
