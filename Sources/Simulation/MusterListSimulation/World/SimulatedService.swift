internal import MusterModel
internal import MusterTesting

/// The nodes of one cluster and their watcher. They behave as the guide "Publish events" says, and
/// note the truth in a `ClusterHistory`.
///
/// Each name has one machine, one address and at most one process. Events whose order matters go to
/// the partition of the cluster.
final class SimulatedService {
    var history: ClusterHistory
    /// How many copies fail without a cause, in thousandths.
    var copyFailures = 0
    private(set) var nodes: [ServiceNode]

    private let stage: ListStage
    private var dice: SeededGenerator
    private var outbox = Outbox()
    private var readCommandCount = 0
    private var eventCount = 0
    private var diskCount = 0

    init(_ plan: ClusterPlan, on stage: ListStage, seed: UInt64) {
        history = ClusterHistory(plan: plan)
        nodes = plan.nodes.map { ServiceNode(name: $0) }
        self.stage = stage
        dice = SeededGenerator(seed: seed)
    }

    var plan: ClusterPlan { history.plan }

    /// Whether the log has all events so far.
    var hasSentEverything: Bool { outbox.waiting.isEmpty }

    /// Lets each node do what is due.
    func work() throws {
        history.end = stage.now
        if !stage.isLogAway { readCommands() }
        for index in nodes.indices {
            continueCopy(index)
            if let (due, event) = nodes[index].obituary, due <= stage.now { report(index, event) }
        }
        try flush()
        for index in nodes.indices where plan.sendsHeartbeats { try beat(index) }
    }

    func flush() throws { try outbox.flush(to: stage, &history) }

    // MARK: The life of a node

    /// Starts a node. If it runs, it first dies without a word.
    func start(_ index: Int, losingDisk: Bool = false) {
        let name = nodes[index].name
        // Muster cannot notice a lost disk without one of these fields.
        if nodes[index].disk == nil || losingDisk && (plan.statesBlank || plan.statesProcess) {
            insertDisk(index)
        }
        nodes[index].disk?.startCount += 1
        let isBlank = nodes[index].disk?.isBlank ?? true
        nodes[index].process = ServiceNode.Run(
            started: stage.now, hasStatedData: plan.statesBlank && !isBlank,
            nextHeartbeat: stage.now + plan.heartbeatInterval)
        (history[name].isRunning, history[name].isLeaving) = (true, false)
        // Without `start`, a late `nodeDown` would count for the new process.
        if !plan.statesProcess { nodes[index].obituary = nil }

        var fields: [String: ListInput.Value] = ["address": .text("\(name):7000")]
        if plan.statesBlank { fields["blank"] = .flag(isBlank) }
        if plan.setUp != .explicit && !plan.hasData { fields["keepsData"] = .flag(false) }
        outbox.add(.init(event: event("nodeUp", index, fields), node: name, signal: .up))
    }

    /// Ends the process. The `nodeDown` follows after the delay; nil: never.
    func stop(_ index: Int, reportedAfter delay: Duration?) {
        guard nodes[index].process != nil else { return }
        nodes[index].process = nil
        history[nodes[index].name].isRunning = false
        nodes[index].obituary = delay.map { (stage.now + $0, event("nodeDown", index)) }
    }

    func leave(_ index: Int) {
        guard nodes[index].process != nil else { return }
        history[nodes[index].name].isLeaving = true
        outbox.add(
            .init(event: event("nodeLeaving", index), node: nodes[index].name, signal: .leaving))
    }

    func mute(_ index: Int, for duration: Duration) {
        nodes[index].mutedUntil = stage.now + duration
    }

    /// The watcher says that a running node is down. Only its heartbeats can correct that.
    func slander(_ index: Int) {
        guard plan.sendsHeartbeats, nodes[index].process != nil else { return }
        outbox.add(.init(event: event("nodeDown", index), node: nodes[index].name, signal: .down))
    }

    /// Sends an earlier event again, with its id.
    func repeatEvent() {
        guard !outbox.sent.isEmpty else { return }
        var (sent, entry) = dice.one(of: outbox.sent)
        entry.signal = nil
        // On another partition, it could otherwise overtake the events before its original.
        if sent < history.settled.last ?? .zero, dice.happens(perMille: 500) {
            entry.takesOtherPartition = true
        }
        outbox.add(entry)
    }

    private func insertDisk(_ index: Int) {
        let name = nodes[index].name
        let hasOwnData = nodes[index].disk == nil && plan.statesBlank && dice.happens(perMille: 200)
        diskCount += 1
        nodes[index].disk = ServiceNode.Disk(
            number: diskCount, created: stage.now, content: diskCount, isBlank: !hasOwnData)
        history[name].contents.append((stage.now, diskCount))
        if hasOwnData { history[name].ownContent = diskCount }
    }

    private func report(_ index: Int, _ obituary: ListInput) {
        let isLate = nodes[index].process != nil
        nodes[index].obituary = nil
        outbox.add(
            .init(
                event: obituary, node: nodes[index].name, signal: isLate ? nil : .down,
                takesOtherPartition: isLate && dice.happens(perMille: 500)))
    }

    private func beat(_ index: Int) throws {
        guard let due = nodes[index].process?.nextHeartbeat, due <= stage.now else { return }
        nodes[index].process?.nextHeartbeat = due + plan.heartbeatInterval
        guard !stage.isLogAway, nodes[index].mutedUntil <= stage.now else { return }
        try stage.append(event("heartbeat", index))
        history[nodes[index].name].signals.append((stage.now, .heartbeat))
    }

    private func event(_ name: String, _ index: Int, _ fields: [String: ListInput.Value] = [:])
        -> ListInput
    {
        var fields = fields
        if plan.statesProcess, let disk = nodes[index].disk {
            let digits = String(disk.number, radix: 16)
            fields["store"] = .text(String(repeating: "0", count: 32 - digits.count) + digits)
            fields["start"] = .number(disk.startCount)
        }
        eventCount += 1
        return ListInput(
            event: name, of: nodes[index].name, in: plan.name, id: "e\(eventCount)", fields)
    }

    // MARK: Commands

    private func readCommands() {
        history.published = stage.published(plan.name)
        let commands = history.published.commands
        for command in commands[readCommandCount...] {
            guard let index = plan.nodes.firstIndex(of: command.node),
                let process = nodes[index].process, process.started < command.appended,
                nodes[index].process?.seenCommands.insert(command.id).inserted == true
            else { continue }
            switch command.action {
            case "syncGroup":
                nodes[index].process?.copies.append(
                    commands.first { $0.id == command.id } ?? command)
            case "addMember" where command.version == 1: nodes[index].disk?.isBlank = false
            case "removeMember" where history[command.node].isLeaving:
                stop(index, reportedAfter: .zero)
            default: break
            }
        }
        readCommandCount = commands.count
    }

    private func continueCopy(_ index: Int) {
        guard let process = nodes[index].process, let copy = process.copies.first else { return }
        guard let end = process.copyEnd else {
            nodes[index].process?.copyEnd =
                stage.now + dice.time(0, dice.one(of: [500, 3000, 12_000]))
            return
        }
        guard end <= stage.now else { return }
        nodes[index].process?.copies.removeFirst()
        nodes[index].process?.copyEnd = nil

        let name = nodes[index].name
        let content = dice.happens(perMille: copyFailures) ? nil : content(servedFor: copy)
        if let content {
            nodes[index].disk?.content = content
            nodes[index].disk?.isBlank = false
            history[name].contents.append((stage.now, content))
            history[name].finishedCopies.append((stage.now, content))
        }
        let fields: [String: ListInput.Value] =
            plan.statesCommand ? ["command": .text(copy.id)] : [:]
        outbox.add(
            .init(
                event: event(content == nil ? "syncFailed" : "synced", index, fields), node: name,
                takesOtherPartition: plan.statesCommand && dice.happens(perMille: 200)))
    }

    /// A source serves whatever it has, so that a wrong source leads to wrong data. The exception is a
    /// disk of which the manager could not know when it chose the source.
    private func content(servedFor copy: PublishedCommand) -> Int? {
        guard let source = nodes.first(where: { $0.name == copy.source }), source.process != nil,
            let disk = source.disk, disk.created < history.window(of: copy).lowerBound
        else { return nil }
        return disk.content
    }
}
