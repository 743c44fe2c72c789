internal import MusterAgent
internal import MusterFleet
internal import MusterLog
internal import MusterModel
internal import MusterTesting
internal import MusterWire

/// A node with its disk, its servers and its agent.
struct SimulatedMachine {
    var identity: NodeIdentity
    var servers = SortedMap<GroupID, SimulatedNode.Server>()
    /// The content of the agent's local journal, and how much of it is durable.
    var journal: [UInt8] = []
    var durable = 0
    /// Whether the process of the servers runs.
    var isUp = false
    /// How often its machine has gone down, and how often its servers have.
    var boots: UInt64 = 0
    var serverStops: UInt64 = 0
    var process: SimulatedProcess<AgentLoop>?
    /// Counts the processes of the agent. Events of an earlier one are ignored.
    var epoch: UInt64 = 0
    var inbox: [AgentInput] = []
    var turnAt: Timestamp?
    var pausedUntil = World.dawn
    /// Until when other nodes cannot reach it.
    var peerCutUntil = World.dawn
    /// The sides of a network partition that it belongs to, one bit each. Two nodes reach each
    /// other if they share a side. A node on both sides reaches all nodes.
    var sides: UInt8 = 1
    /// The last observation of each group that it led when it was cut off.
    var lastLed = SortedMap<GroupID, SimulatedGroup>()
    /// The groups for which a command has started a server on that disk, until it is a member.
    var joining = SortedMap<GroupID, StoreID>()
    var mistakes = NodeMistakes()
    var disks = NodeDisks()
    /// The groups whose servers have crashed beside the agent.
    var stopped: [GroupID] = []
    /// Until when its agent cannot reach the log.
    var agentCutUntil = World.dawn
    /// How many records for agents it has read.
    var commandsFrom = 0
    var membersFrom = 0
    /// Commands that had an effect, to check that none is carried out twice.
    var carried: Set<CommandID> = []
    /// Commands that were begun on this disk, with the agent process that began them.
    var begun: [CommandID: UInt64] = [:]

    init(identity: NodeIdentity) { self.identity = identity }
}

extension World {
    func machineIndex(of node: NodeID) -> Int? { machines.machineIndex(of: node) }

    /// The monotonic clock of the agent, which may be slightly wrong.
    func clock(ofAgent index: Int) -> Duration {
        clock(rate: options.rates[managers.count + index])
    }

    /// Starts a new process of the agent on the same disk.
    mutating func beginAgent(_ index: Int) {
        guard nodes[index].process == nil else { return }
        nodes[index].epoch += 1
        nodes[index].identity.start = nodes[index].identity.start.next
        let journal = LocalJournal.Content(nodes[index].journal)
        nodes[index].journal.removeLast(nodes[index].journal.count - journal.length)
        nodes[index].durable = journal.length
        var settings = AgentSettings(cluster: Self.cluster)
        settings.address = "\(nodes[index].identity.node).example:4000"
        if !options.zones.isEmpty {
            let turn = index + (options.zonesChange ? Int(nodes[index].epoch) : 0)
            settings.zone = options.zones[turn % options.zones.count]
        }
        if options.rough.replicas.contains(index) { settings.role = .replica }
        settings.heartbeatInterval = paced(1500)
        settings.observationInterval = paced(1500)
        let loop = AgentLoop(
            settings: settings, identity: nodes[index].identity,
            boot: Identifier(high: UInt64(index), low: nodes[index].epoch), memory: journal.memory,
            now: clock(ofAgent: index))
        nodes[index].process = SimulatedProcess(loop)
        nodes[index].inbox = []
        nodes[index].turnAt = nil
        nodes[index].commandsFrom = commandsRead.count
        nodes[index].membersFrom = 0
        tell("the agent of \(nodes[index].identity.node) begins, start \(nodes[index].epoch)")
        wakeAgent(index, in: .milliseconds(1))
    }

    mutating func crashAgent(_ index: Int) {
        guard nodes[index].process != nil else { return }
        tell("the agent of \(nodes[index].identity.node) crashes")
        nodes[index].process = nil
        nodes[index].epoch += 1
        nodes[index].inbox = []
        loseUnwrittenNotes(index)
    }

    /// Loses a random part of what the agent was writing to its journal.
    private mutating func loseUnwrittenNotes(_ index: Int) {
        let unsaid = nodes[index].journal.count - nodes[index].durable
        if unsaid == 0 { return }
        var dice = SeededGenerator(seed: UInt64(index) << 32 | nodes[index].epoch)
        nodes[index].journal.removeLast(dice.pick(unsaid + 1))
    }

    mutating func wakeAgent(_ index: Int, in delay: Duration) {
        let at = max(now + delay, nodes[index].pausedUntil)
        if let turn = nodes[index].turnAt, turn <= at { return }
        nodes[index].turnAt = at
        queue.add(.agent(index), at: at)
    }

    mutating func give(_ index: Int, _ input: AgentInput, in delay: Duration) {
        nodes[index].inbox.append(input)
        wakeAgent(index, in: delay)
    }

    mutating func turnAgent(_ index: Int) throws {
        guard nodes[index].turnAt == now, nodes[index].process != nil else { return }
        nodes[index].turnAt = nil
        if nodes[index].pausedUntil > now {
            return wakeAgent(index, in: nodes[index].pausedUntil - now)
        }
        var inputs = nodes[index].inbox
        nodes[index].inbox = []
        // The agent is informed of everything that it has written.
        nodes[index].durable = nodes[index].journal.count
        if max(logAwayUntil, nodes[index].agentCutUntil) <= now { inputs += ingest(index) }
        guard let process = nodes[index].process else { return }
        let effects = process.loop.handle(inputs, now: clock(ofAgent: index))
        let wake = process.loop.wakeUp
        for effect in effects { try perform(effect, ofAgent: index) }
        if nodes[index].process != nil, let wake {
            wakeAgent(index, in: max(.milliseconds(5), wake - clock(ofAgent: index)))
        }
    }

    private mutating func ingest(_ index: Int) -> [AgentInput] {
        var inputs: [AgentInput] = []
        for case let input? in commandsRead[nodes[index].commandsFrom...] { inputs.append(input) }
        for case let input? in membersRead[nodes[index].membersFrom...] { inputs.append(input) }
        nodes[index].commandsFrom = commandsRead.count
        nodes[index].membersFrom = membersRead.count
        return inputs
    }

    /// Reads the records for agents once for all of them. Agents ignore unreadable ones.
    mutating func readForAgents(_ record: LogRecord) {
        guard record.position.partition.partition == reference.home else { return }
        let topic = record.position.partition.topic
        guard topic == .commands || topic == .members else { return }
        // Unreadable records keep their place.
        let input = try? AgentInput(record, decoder)
        if topic == .commands { commandsRead.append(input) } else { membersRead.append(input) }
    }

    private mutating func perform(_ effect: AgentEffect, ofAgent index: Int) throws {
        let epoch = nodes[index].epoch
        switch effect {
        case .append(let token, let message, let causation):
            append(token, message, causation, ofAgent: index)
        case .note(let token, let note):
            nodes[index].journal += LocalJournal.lines([note])
            // The agent does not wait for this note.
            if case .permits = note { return }
            give(index, .noted(token: token), in: dice.time(1, 8))
        case .carryOut(let work): try carryOut(work, on: index)
        case .observe:
            let seen: AgentInput =
                nodes[index].isUp
                ? .observed(observation(index))
                : .notObserved(NodeProblem(untyped: .unobserved, "it does not run"))
            give(index, seen, in: dice.time(1, 10))
        case .answer(let question):
            let machine = StopAnswer.Machine(start: nodes[index].boots)
            give(
                index, .answered(machine, question.needsCheck ? .notOffered : nil),
                in: dice.time(1, 10))
        case .renewStore(let id):
            let identity = NodeIdentity(
                node: nodes[index].identity.node, store: identifier(), start: Incarnation(1))
            nodes[index].identity = identity
            give(index, .storeRenewed(id, identity), in: dice.time(1, 8))
        // Engines of this world are never restored from a backup.
        case .rebindStore, .repair: break
        case .say(_, let text): tell("\(nodes[index].identity.node) says: \(text)")
        case .ended where !isCalm:
            // A node that has left stays away until the faults have stopped or somebody starts it.
            crashAgent(index)
        case .halt, .ended:
            if let start = nodes[index].process?.loop.startToExceed {
                nodes[index].identity.start = start
            }
            crashAgent(index)
            if nodes[index].epoch > epoch { add(.beginAgent(index), in: dice.time(2000, 4000)) }
        }
    }

    private mutating func append(
        _ token: UInt64, _ message: InputMessage, _ causation: String?, ofAgent index: Int
    ) {
        let origin = EventOrigin(
            id: "\(index)-\(nodes[index].epoch)-\(token)", source: "/muster/agent",
            causation: causation)
        let partition = partition(of: message.topic, fromAgent: index)
        let record = NewRecord(message.outgoing(origin), partition)
        let sender = RecordSender.agent(index, epoch: nodes[index].epoch, token: token)
        add(.land(record, from: sender), in: dice.time(1, 8))
    }
}
