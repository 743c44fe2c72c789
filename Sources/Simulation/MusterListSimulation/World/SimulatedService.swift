internal import MusterModel
internal import MusterTesting

/// The nodes of one cluster and their watcher. They behave as the guide "Publish events" says, and
/// note the truth in a `ClusterHistory`.
final class SimulatedService {
    /// The longest time between two calls of `work`.
    static let stepMax = Duration.milliseconds(1000)

    var history: ClusterHistory
    /// How many copies fail without a cause, in thousandths.
    var copyFailures = 0
    var outbox: Outbox
    /// Until when the clients have not connected again after an outage of the log.
    var disconnectedUntil = Timestamp.zero
    private(set) var needs = NeedForHelp()

    private let stage: ListStage
    private var dice: SeededGenerator
    private var data = SharedData()
    /// By process, while it runs.
    private var copiers: [Int: Copier] = [:]
    private var unready: Set<Int> = []
    /// The dead processes for which the watcher has not sent `nodeDown` yet. Without a time, it does so only
    /// when a person asks about the node.
    private var obituaries: [(process: Int, due: Timestamp?)] = []
    /// The newest record of each node.
    private var records: [String: PublishedNode] = [:]
    private var readRecordCount = 0
    private var readCommandCount = 0
    private var eventCount = 0

    init(_ plan: ClusterPlan, on stage: ListStage, seed: UInt64) {
        history = ClusterHistory(plan: plan)
        self.stage = stage
        dice = SeededGenerator(seed: seed)
        outbox = Outbox(seed: dice.next())
    }

    var plan: ClusterPlan { history.plan }

    func isCopying(_ process: Int) -> Bool { copiers[process]?.isCopying == true }

    /// Notes that everything is decided and published.
    func rest() {
        read()
        let forgotten = history.published.forgotten
        let nodes = forgotten.isEmpty ? records : records.filter { !forgotten.contains($0.key) }
        let rest = ClusterHistory.Rest(at: stage.now, nodes: nodes)
        history.rests.append(rest)
        needs.follow(history)
        data.follow(rest, &history)
        for process in history.running
        where history.disks[process.disk].content.owner == process.name {
            copiers[process.number]?.dropOrders()
        }
    }

    /// Lets each node do what is due.
    func work() throws {
        read()
        for process in history.running { continueCopy(process.number) }
        data.share(&history)
        for (process, due) in obituaries {
            let name = history.processes[process].name
            let isAsked = history.requests.contains { $0.node == name || $0.newcomer == name }
            if due.map({ $0 <= stage.now }) ?? isAsked { report(process) }
        }
        try flush()
        for process in history.running { try beat(process) }
    }

    func flush() throws {
        if disconnectedUntil <= stage.now { try outbox.flush(to: stage, &history) }
    }

    // MARK: The life of a process

    /// - Returns: the number of the process.
    @discardableResult
    func start(_ name: String, on machine: Machine, isReady: Bool = true) -> Int {
        let number = history.processes.count
        history.disks[machine.disk].startCount += 1
        var process = ProcessHistory(
            number: number, name: name, address: machine.address, disk: machine.disk,
            start: history.disks[machine.disk].startCount, started: stage.now)
        for earlier in history.processes(of: name) {
            if earlier.isRunning {
                (process.hasTwin, history.processes[earlier.number].hasTwin) = (true, true)
            }
            if plan.dialect.hidesDisks {
                for disk in [earlier.disk, machine.disk] {
                    history.disks[disk].change(at: stage.now) { $0.isVouchedFor = false }
                }
            }
            // Such a `nodeDown` would count for the new process.
            if !plan.dialect.tellsApart(earlier, process) {
                obituaries.removeAll { $0.process == earlier.number }
            }
        }
        history.processes.append(process)
        copiers[number] = Copier(process: number)
        if !isReady { unready.insert(number) }
        announce(number, statesBlank: plan.dialect.statesBlank)
        data.share(&history)
        return number
    }

    /// Starts a node on its usual machine.
    func start(_ name: String) {
        let machine = history.usualMachine(of: name)
        start(name, on: machine)
    }

    /// Ends a process. Its `nodeDown` follows after the delay.
    func stop(_ process: Int, reportedAfter delay: Duration = .zero) {
        guard end(process) else { return }
        if delay == .zero {
            report(process)
        } else {
            obituaries.append((process, stage.now + delay))
        }
    }

    /// Ends a process without a word if its silence will show that, and otherwise like `stop`.
    ///
    /// Rule 10.5 assumes that a node is not killed while the log is away and `members` shows it as unwatched.
    func kill(_ process: Int, reportedAfter delay: Duration) {
        let dying = history.processes[process]
        let isOverlooked = stage.isLogAway && records[dying.name]?.isWatched == false
        guard plan.isWatched(dying.name), !dying.heartbeats.isEmpty, !isOverlooked else {
            return stop(process, reportedAfter: delay)
        }
        end(process, isReported: false)
    }

    /// Ends a newcomer, which the watcher overlooks.
    func abandon(_ process: Int) {
        if end(process) { obituaries.append((process, nil)) }
    }

    func leave(_ process: Int) {
        history.processes[process].isLeaving = true
        copiers[process]?.dropOrders()
        send("nodeLeaving", about: process, signals: [.leaving])
    }

    func changeReadiness(_ process: Int) {
        if unready.remove(process) != nil {
            return send("nodeReady", about: process, signals: [.ready])
        }
        unready.insert(process)
        send("nodeUnready", about: process, ["reason": .text("busy")], signals: [.unready])
    }

    /// The watcher says that a running process is down. Only its heartbeats can correct that.
    func slander(_ process: Int) { send("nodeDown", about: process, signals: [.down]) }

    /// Sends a message about a process with a new id, long after its time.
    func sendLate(_ name: String, about process: Int) throws {
        let earlier = history.processes[process]
        if name == "heartbeat" {
            if !stage.isLogAway { try stage.append(event(name, about: earlier)) }
            return
        }
        // Without `process`, `blank: true` would mean that the node counts its starts anew.
        let wasBlank = history.disks[earlier.disk].content(at: earlier.started).kind == .empty
        let statesBlank = plan.dialect.statesBlank && (!wasBlank || plan.dialect.namesProcess)
        let fields =
            name == "nodeUp" ? profile(of: earlier, blank: statesBlank ? wasBlank : nil) : [:]
        send(name, about: process, fields)
    }

    @discardableResult
    private func end(_ process: Int, isReported: Bool = true) -> Bool {
        guard history.processes[process].isRunning else { return false }
        history.processes[process].ended = stage.now
        copiers[process] = nil
        data.noteDeath(of: process, isReported: isReported)
        return true
    }

    private func report(_ process: Int) {
        obituaries.removeAll { $0.process == process }
        send("nodeDown", about: process, signals: [.down])
    }

    // MARK: Messages

    private func announce(_ number: Int, statesBlank: Bool) {
        let process = history.processes[number]
        let isBlank = history.disks[process.disk].content.kind == .empty
        if statesBlank && !isBlank { history.processes[number].hasStatedData = true }
        var fields = profile(of: process, blank: statesBlank ? isBlank : nil)
        let isReady = !unready.contains(number)
        if !isReady { fields["ready"] = .flag(false) }
        send("nodeUp", about: number, fields, signals: [.up, isReady ? .ready : .unready])
    }

    private func profile(of process: ProcessHistory, blank: Bool?) -> [String: ListInput.Value] {
        var fields: [String: ListInput.Value] = [:]
        fields["blank"] = blank.map(ListInput.Value.flag)
        if plan.dialect.statesAddress { fields["address"] = .text(process.address) }
        if plan.dialect.statesLabels { fields["labels"] = .object(["pod": .text(process.id)]) }
        if plan.sendsHeartbeats(process.name) {
            fields["lease"] = plan.dialect.lease.map(ListInput.Value.duration)
        }
        if plan.setUp != .explicit && !plan.hasData { fields["keepsData"] = .flag(false) }
        return fields
    }

    /// A heartbeat goes out early if the next step could be too late for it.
    private func beat(_ process: ProcessHistory) throws {
        let now = stage.now
        guard plan.sendsHeartbeats(process.name), process.announced != nil, !stage.isLogAway,
            disconnectedUntil <= now, !process.mutes.contains(where: { $0.contains(now) }),
            now + Self.stepMax > (process.heartbeats.last ?? .zero) + plan.heartbeatInterval
        else { return }
        // Clients have different partitioners.
        try stage.append(
            event("heartbeat", about: process), toOtherPartition: process.number % 3 == 0)
        history.processes[process.number].heartbeats.append(now)
    }

    private func send(
        _ name: String, about process: Int, _ fields: [String: ListInput.Value] = [:],
        signals: [ProcessHistory.Signal] = []
    ) {
        let event = event(name, about: history.processes[process], fields)
        outbox.add(Outbox.Entry(event: event, process: process, signals: signals))
    }

    private func event(
        _ name: String, about process: ProcessHistory, _ fields: [String: ListInput.Value] = [:]
    ) -> ListInput {
        eventCount += 1
        return ListInput(
            event: name, of: process.name, in: plan.name, id: "e\(eventCount)",
            fields.merging(plan.dialect.fields(naming: process)) { $1 })
    }

    // MARK: What the nodes read

    private func read() {
        history.end = stage.now
        if stage.isLogAway { return }
        history.published = stage.published(plan.name)
        for record in history.published.nodeRecords[readRecordCount...]
        where record.seq >= records[record.node]?.seq ?? 0 {
            records[record.node] = record
        }
        readRecordCount = history.published.nodeRecords.count

        let commands = history.published.commands
        for command in commands[readCommandCount...] {
            for process in history.running
            where process.name == command.node && process.started < command.appended {
                if command.action == "syncGroup" && !process.isLeaving {
                    let first = commands.first { $0.id == command.id } ?? command
                    copiers[process.number]?.receive(first, by: process)
                } else if command.action == "removeMember" && process.isLeaving {
                    stop(process.number)
                }
            }
        }
        readCommandCount = commands.count
    }

    private func continueCopy(_ process: Int) {
        func fields(_ command: String) -> [String: ListInput.Value] {
            plan.dialect.statesCommand ? ["command": .text(command)] : [:]
        }
        switch copiers[process]?.work(&history, failures: copyFailures, &dice) {
        case .synced(let command): send("synced", about: process, fields(command))
        case .failed(let command): send("syncFailed", about: process, fields(command))
        case .hasData: announce(process, statesBlank: true)
        case nil: break
        }
    }
}
