internal import MusterFleet
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterTesting
internal import MusterWire

// Applies faults and actions of people.

extension World {
    mutating func beginFault() {
        if isCalm { return }
        let going = situations
        let kind = drawFault(going)
        let victim = dice.pick(max(managers.count, nodes.count))
        let length = dice.time(300, dice.happens(perMille: 300) ? 18_000 : 5000)
        make(WorldFault(kind: kind, victim: victim, length: length))
        let slow = Int64(options.faultInterval.milliseconds)
        let mean = going.contains(where: \.isRare) ? slow / 2 : slow
        add(.fault, in: dice.time(mean / 4, mean * 2))
    }

    /// Chooses a kind of fault and prefers those that were rarely applied in the current situation.
    private mutating func drawFault(_ going: [WorldSituation]) -> WorldFault.Kind {
        let weights = options.faults.map { $0.weight(going) }
        var left = dice.pick(weights.reduce(0, +))
        for (kind, weight) in zip(options.faults, weights) {
            if left < weight { return kind }
            left -= weight
        }
        return options.faults[0]
    }

    mutating func make(_ fault: WorldFault) {
        if isCalm { return }
        let (kind, length) = (fault.kind, fault.length)
        // Each fault has its own random numbers, so that leaving one out changes little else.
        let others = SeededGenerator(seed: dice.next())
        faults += 1
        if options.only?.contains(faults) ?? true {
            coverage.faults[kind.rawValue, default: 0] += 1
            coverage.meet(kind, situations)
            coverage.active.append(kind)
            story.append("\(faults): \(kind) of \(fault.victim) at \(sinceDawn.milliseconds) ms")
            narrate("fault \(faults): \(kind)\(victim(of: fault)), for \(length.milliseconds) ms")
            tell("fault \(faults): \(kind) of \(fault.victim)")
            begin(fault)
            add(.over(fault), in: length)
        }
        dice = others
    }

    private mutating func begin(_ fault: WorldFault) {
        let manager = fault.victim % managers.count
        let node = fault.victim % nodes.count
        switch fault.kind {
        case .managerCrash:
            crashManager(manager)
            if dice.happens(perMille: 200) { for index in managers.indices { crashManager(index) } }
        case .managerPause: managers[manager].pausedUntil = now + fault.length
        case .managerCut: managers[manager].cutUntil = now + fault.length
        case .journalLag: managers[manager].lagUntil = now + fault.length
        case .ownershipOverlap:
            for index in managers.indices {
                assign(index, [0, 1], division: managers[index].divisions)
            }
        case .producerReplaced:
            guard managers[manager].process != nil else { return }
            managers[manager].inbox.append(.producerReplaced)
            wakeManager(manager, in: .milliseconds(1))
        case .nodeCrash: powerOff(node)
        case .nodePause: nodes[node].pausedUntil = now + fault.length
        case .nodeCut: nodes[node].peerCutUntil = now + fault.length
        case .partition: divide(node)
        case .diskLost: loseDisk(node)
        case .logShortened: shortenLogs(node)
        case .agentCrash: crashAgent(node)
        case .agentCut: nodes[node].agentCutUntil = now + fault.length
        case .oldIncarnation: sendMessageOfEarlierStart(node)
        case .logAway: logAwayUntil = now + fault.length
        case .massOutage:
            let spared = dice.happens(perMille: 700) ? 0 : nodes.count
            for index in nodes.indices where index != spared { powerOff(index) }
        case .clockLeap:
            setClock(leap + .milliseconds(dice.one(of: [2500, 20_000, 3_600_000])))
        case .clockBack: setClockBack()
        case .drift: driftGroup()
        case .hostileBytes: sendHostile()
        case .staleObservation: repeatObservation()
        case .duplicatedInput: repeatInput()
        case .wrongServer:
            strayAgent(node, for: fault.length)
        case .otherCluster: beginApart(node)
        case .lateFollowers: leadersLateUntil = now + fault.length
        case .serverStop: stopServers(node)
        case .strayCluster: beginStray(node)
        case .groupRecreated: deleteGroup(fault.victim)
        case .diskCopied: copyDisk(node)
        case .diskSwapped: swapDisk(node)
        }
    }

    mutating func endFault(_ fault: WorldFault) {
        tell("the fault \(fault.kind) of \(fault.victim) ends")
        // An outage may begin and end between two steps of the groups.
        noteTruthForDiagnosis()
        if let place = coverage.active.firstIndex(of: fault.kind) {
            coverage.active.remove(at: place)
        }
        let node = fault.victim % nodes.count
        switch fault.kind {
        case .managerCrash:
            for index in managers.indices where managers[index].process == nil {
                add(.beginManager(index), in: dice.time(1, 500))
            }
        case .ownershipOverlap: share()
        case .nodeCrash, .diskLost, .logShortened, .diskSwapped: startNode(node)
        case .partition: for index in nodes.indices { nodes[index].sides = 1 }
        case .agentCrash: add(.beginAgent(node), in: .milliseconds(1))
        case .otherCluster, .strayCluster: endApart(node)
        case .serverStop: restartServers(node)
        case .groupRecreated:
            if !createDeletedGroup(fault.victim) { add(.over(fault), in: .seconds(1)) }
        case .massOutage: for index in nodes.indices { startNode(index) }
        default: break
        }
    }

    /// Splits the network, usually into two sides; otherwise into three, or into two with one node
    /// that belongs to both.
    private mutating func divide(_ node: Int) {
        for index in nodes.indices { nodes[index].sides = 1 << UInt8(dice.pick(2)) }
        switch dice.pick(10) {
        case 0..<2: nodes[node].sides = 3
        case 2..<4:
            for index in nodes.indices where dice.happens(perMille: 333) { nodes[index].sides = 4 }
        default: break
        }
    }

    mutating func powerOff(_ index: Int) {
        guard nodes[index].isUp else { return }
        nodes[index].boots += 1
        nodes[index].serverStops += 1
        tell("\(nodes[index].identity.node) crashes")
        nodes[index].isUp = false
        nodes[index].lastLed = SortedMap()
        crashAgent(index)
        let node = nodes[index].identity.node
        groups.updateAll { $0.stepDown(node) }
    }

    mutating func startNode(_ index: Int) {
        nodes[index].isUp = true
        if nodes[index].process == nil { add(.beginAgent(index), in: dice.time(1, 300)) }
    }

    /// Empties the disk of a node if the groups keep a majority without it. Nobody could recover
    /// from more losses.
    private mutating func loseDisk(_ index: Int) {
        let node = nodes[index].identity.node
        guard mayLoseData(index) else { return }
        powerOff(index)
        // The agent may run while the servers are down.
        crashAgent(index)
        tell("\(node) loses its disk")
        replaceDisk(index)
    }

    /// Whether all groups keep a majority without the node.
    func mayLoseData(_ index: Int) -> Bool {
        let node = nodes[index].identity.node
        return !groups.values.contains { isNeeded(node, $0.latest) || isNeeded(node, $0.members) }
    }

    /// Puts an empty disk into a node that does not run.
    mutating func replaceDisk(_ index: Int) {
        if options.hasReturningDisks { nodes[index].disks.lost.append(image(of: index)) }
        let node = nodes[index].identity.node
        nodes[index].identity = NodeIdentity(node: node, store: identifier(), start: Incarnation(0))
        nodes[index].servers = SortedMap()
        nodes[index].journal = []
        nodes[index].durable = 0
        nodes[index].begun = [:]
        if nodes[index].mistakes.strayTerm != nil {
            (nodes[index].mistakes.apart, nodes[index].mistakes.strayTerm) = (nil, nil)
        }
    }

    /// Whether the other voters with intact disks are not a majority.
    func isNeeded(_ node: NodeID, _ members: SortedMap<NodeID, SimulatedGroup.Seat>) -> Bool {
        let voters = members.filter { $0.value.role == .voter }
        let sound = voters.count { voter in
            guard voter.key != node, let place = machineIndex(of: voter.key) else { return false }
            let store = voter.value.store
            return nodes[place].identity.store == store && nodes[place].mistakes.apart == nil
                && !hasLostEntries(store)
        }
        return voters.contains { $0.key == node } && sound < voters.count / 2 + 1
    }

    /// Sends a message of an earlier start of the node.
    private mutating func sendMessageOfEarlierStart(_ index: Int) {
        var identity = nodes[index].identity
        guard identity.start.value > 1 else { return }
        identity.start = Incarnation(identity.start.value - 1)
        send(.fact(.nodeStopping(identity)), from: "old", in: .milliseconds(1))
        let old = Heartbeat(
            identity: identity, boot: Identifier(high: 77, low: identity.start.value), copies: [])
        send(.heartbeat(old), from: "old", in: .milliseconds(2))
    }

    /// Somebody changes members without Muster.
    private mutating func driftGroup() {
        let group = dice.one(of: groups.keys)
        guard let model = groups[group] else { return }
        drifted.insert(group)
        let victim = dice.one(of: nodes.map(\.identity))
        nodesWithRoleSetByHand.insert(victim.node)
        let seat = model.members[victim.node]
        if seat?.role == .voter, model.members.filter({ $0.value.role == .voter }).count <= 1 {
            return
        }
        // Do not remove a node whose entries others have lost.
        if !shortLogs.isEmpty, isNeeded(victim.node, model.latest) { return }
        let new: SimulatedGroup.Seat? =
            seat == nil ? SimulatedGroup.Seat(store: victim.store, role: .learner) : nil
        changeByHand(victim.node, to: new, in: group)
    }

    /// Adds a learner, or removes a member if the seat is nil. The engine may refuse.
    mutating func changeByHand(_ node: NodeID, to seat: SimulatedGroup.Seat?, in group: GroupID) {
        drifted.insert(group)
        let wasVoter = groups[group]?.hasVoter(node) == true
        let isWritten = with(group) { $0.change(node, to: seat, &$1) } == true
        if wasVoter, isWritten { outages.lastChangedByHand[group] = now }
    }

    /// Moves the clock of the log back by a random time, or corrects it.
    private mutating func setClockBack() {
        let length = Duration.milliseconds(dice.one(of: [700, 2500, 12_000]))
        hasLogClockGoneBack = true
        setClock(leap > .zero && dice.happens(perMille: 500) ? .zero : leap - length)
    }

    /// Sets how far the clock of the log is ahead of the world's time.
    mutating func setClock(_ new: Duration) {
        leap = new
        logClockLeadMax = max(logClockLeadMax, new)
        // Managers that have not noticed the change use the earlier time.
        reference.behind = logClockLeadMax - leap
        neighbour?.behind = logClockLeadMax - leap
        tell("the log's clock is ahead by \(leap.milliseconds) ms")
    }

    private mutating func sendHostile() {
        let topic = dice.one(of: [Topic.events, .heartbeats, .requests])
        let texts = [
            "", "{", "null", "[1,2]", "{\"cluster\":\"orders\"}", "\u{FEFF}{}",
            String(repeating: "[", count: 200), "{\"cluster\":\"orders\",\"cluster\":\"b\"}",
        ]
        var value = Array(dice.one(of: texts).utf8)
        if dice.happens(perMille: 300) { value = (0..<40).map { _ in UInt8(dice.pick(256)) } }
        let old = log.records[TopicPartition(topic, reference.home)] ?? []
        var headers = old.last?.headers ?? []
        if let last = old.last, dice.happens(perMille: 400), var bytes = last.value, !bytes.isEmpty
        {
            bytes[dice.pick(bytes.count)] ^= UInt8(1 << dice.pick(8))
            value = Array(bytes.prefix(bytes.count - dice.pick(2)))
            // Nothing would correct the report of a later term, because terms never go back.
            let changed = LogRecord(
                position: last.position, appended: last.appended, key: last.key,
                headers: last.headers, value: value)
            if zip(terms(in: changed), terms(in: last)).contains(where: { $0 > $1 }) { return }
        } else if dice.happens(perMille: 500) {
            headers = []
        }
        let record = NewRecord(
            TopicPartition(topic, dice.happens(perMille: 500) ? 0 : 1), key: nil,
            headers: headers, value: dice.happens(perMille: 50) ? nil : value)
        add(.land(record), in: .milliseconds(1))
    }

    private func terms(in record: LogRecord) -> [Term] {
        switch reference.book.content(of: record) {
        case .report(let report), .fact(.groupObserved(let report)): report.groups.map(\.term)
        case .fact, .request, .heartbeat, nil: []
        }
    }

    /// Repeats an old observation of an agent as if it were new.
    private mutating func repeatObservation() {
        let topic = dice.one(of: [Topic.events, .heartbeats, .heartbeats])
        let old = log.records[TopicPartition(topic, reference.home)] ?? []
        // Not one of the newest, which still describe the current state.
        guard old.count > 20 else { return }
        for _ in 0..<12 {
            let one = old[dice.pick(old.count - 20)]
            switch reference.book.content(of: one) {
            case .report, .fact(.groupObserved): return say(again: one, one.position.partition)
            case .fact, .request, .heartbeat, nil: continue
            }
        }
    }

    private mutating func say(again one: LogRecord, _ place: TopicPartition) {
        let record = NewRecord(place, key: one.key, headers: one.headers, value: one.value)
        add(.land(record), in: .milliseconds(1))
    }

    /// The affected manager or node as text.
    private func victim(of fault: WorldFault) -> String {
        switch fault.kind {
        case .managerCrash, .managerPause, .managerCut, .journalLag, .producerReplaced:
            " of M\(fault.victim % managers.count)"
        case .nodeCrash, .nodePause, .nodeCut, .diskLost, .agentCrash, .agentCut, .oldIncarnation,
            .logShortened, .wrongServer, .otherCluster, .serverStop, .strayCluster, .diskCopied,
            .diskSwapped:
            " of \(nodes[fault.victim % nodes.count].identity.node)"
        case .ownershipOverlap, .partition, .logAway, .massOutage, .drift, .hostileBytes,
            .staleObservation, .duplicatedInput, .clockLeap, .clockBack, .lateFollowers,
            .groupRecreated:
            ""
        }
    }

    /// Repeats a recent message as if it were new.
    private mutating func repeatInput() {
        let topic = dice.one(of: [Topic.events, .events, .heartbeats, .requests])
        let old = log.records[TopicPartition(topic, reference.home)] ?? []
        guard !old.isEmpty else { return }
        let one = old[max(0, old.count - 1 - dice.pick(40))]
        var place = one.position.partition
        if topic != .heartbeats, !options.rough.elsewhere.isEmpty, dice.happens(perMille: 500) {
            place.partition = anotherPartition
        }
        say(again: one, place)
    }
}
