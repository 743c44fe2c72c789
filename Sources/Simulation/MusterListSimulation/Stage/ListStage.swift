package import MusterLog
internal import MusterManager
package import MusterModel
package import MusterTesting
internal import MusterWire

/// A log with managers, in simulated time. Scripts and random schedules both play on it.
///
/// The stage knows nothing of the rules. Its user appends inputs, lets time pass, and reads what the
/// managers have published. Equal options and equal calls give the same log.
package final class ListStage {
    /// What stays the same during a run.
    package struct Options: Sendable {
        package var seed: UInt64 = 0
        package var partitions: Int32 = 2
        /// The longest time that a record or an answer is under way, in milliseconds.
        package var latencyMax: Int64 = 1
        package var windowMax = 256
        package var snapshotEvery: UInt64 = 8

        package init() {}
    }

    private enum Event {
        case turn(ManagerProcess)
        case assign(ManagerProcess, Set<Int32>)
        /// The regular work of a session, with the number of this round.
        case watch(ManagerProcess, round: Int)
        case land(NewRecord, sender: (process: ManagerProcess, token: UInt64)?)
    }

    /// The time at which each run begins.
    package static let dawn = Timestamp(milliseconds: 1_700_000_000_000)

    package private(set) var now = dawn
    package private(set) var log: SimulatedLog
    /// Until when nobody reaches the log.
    package var logAwayUntil = Timestamp.zero
    /// Decides about each append of a manager that reaches the log.
    package var fate: (Topic) -> AppendFate = { _ in .written }
    /// Gets what the managers do, line by line.
    package var trace: ((String) -> Void)?
    package private(set) var stepCount = 0

    private let options: Options
    private var dice: SeededGenerator
    private var queue = EventQueue<Event>()
    private var subscriber = Subscriber()
    private var managers: [Int: ManagerProcess] = [:]
    private var startCount: UInt64 = 0
    /// The appends and assignments that are under way.
    private var inFlightCount = 0
    /// The arrival of the last assignment. Assignments keep their order.
    private var assignedAt = Timestamp.zero

    package init(_ options: Options) {
        self.options = options
        dice = SeededGenerator(seed: options.seed)
        log = SimulatedLog(width: options.partitions)
        let header = JournalHeader(
            log: Identifier(high: 7, low: options.seed), partitions: UInt32(options.partitions))
        for partition in 0..<options.partitions {
            _ = log.append(
                NewRecord(header.outgoing(partition: UInt32(partition)), partition), at: now)
        }
    }

    /// Lets time pass.
    package func wait(_ duration: Duration) throws {
        let end = now + duration
        while let (at, event) = queue.next(upTo: end) {
            now = at
            stepCount += 1
            try perform(event)
        }
        now = end
    }

    // MARK: The log

    package var isLogAway: Bool { now < logAwayUntil }

    /// What services have read about a cluster.
    package func published(_ cluster: String) -> PublishedList {
        subscriber.lists[cluster] ?? PublishedList()
    }

    /// Appends an input to the partition of its cluster, or to the next one. The log must not be away.
    package func append(_ input: ListInput, toOtherPartition: Bool = false) throws {
        let home = Partitioner.partition(
            of: ClusterID(unchecked: input.cluster), count: UInt32(log.width))
        _ = try write(input.record(in: (home + (toOtherPartition ? 1 : 0)) % log.width))
    }

    /// Appends any record, as a publisher could.
    package func append(_ record: NewRecord) throws { _ = try write(record) }

    /// Ends all managers, and continues on a new log that has only these records.
    package func replaceLog(with records: [TopicPartition: [LogRecord]]) {
        (managers, queue, inFlightCount) = ([:], EventQueue(), 0)
        (log.records, subscriber) = (records, Subscriber())
    }

    /// Whether every input so far is decided, and all that follows from it is published.
    package var isSettled: Bool {
        let all = managers.values
        return !isLogAway && inFlightCount == 0
            && Set(all.flatMap(\.share)).count == Int(log.width)
            && all.allSatisfy { max($0.pausedUntil, $0.cutUntil) <= now && $0.isIdle(on: log) }
    }

    /// What keeps the managers from being settled, in words.
    var unfinishedWork: [String] {
        managers.sorted { $0.key < $1.key }.flatMap { number, process in
            process.unfinishedWork.map { "m\(number): \($0)" }
        }
    }

    // MARK: Managers

    /// The numbers of the managers that run.
    package var runningManagers: [Int] { managers.keys.sorted() }

    /// The partitions of a topic that a manager reads.
    package func partitions(of topic: Topic, readBy number: Int) -> [Int32] {
        (0..<log.width).filter { managers[number]?.isReading(TopicPartition(topic, $0)) == true }
    }

    /// Starts a manager, which has no partitions yet. The log must not be away.
    package func startManager(_ number: Int) async throws {
        startCount += 1
        var settings = ManagerSettings(
            identity: ManagerIdentity(
                id: Identifier(high: UInt64(number), low: startCount), version: Release.version))
        settings.windowMax = options.windowMax
        settings.snapshotEvery = options.snapshotEvery
        settings.allowsShortRemovalDelay = true
        settings.driverReportsPartitionEnds = true
        settings.driverLoadsPartitions = true
        settings.forwardingSecret = startCount
        settings.publishesSyncState = true
        let process = try await ManagerProcess(settings, on: log, at: now)
        managers[number] = process
        queue.add(.watch(process, round: 0), at: now)
    }

    /// Kills a manager, at once or after more appends. Records that it has sent are still written.
    package func crashManager(_ number: Int, afterAppends count: Int? = nil) {
        if let count { managers[number]?.appendsUntilCrash = count } else { managers[number] = nil }
    }

    /// Asks a manager to end in order.
    package func stopManager(_ number: Int) {
        guard let process = managers[number] else { return }
        (process.share, process.isStopping) = ([], true)
        give(.stop, to: process)
    }

    /// Freezes the process of a manager.
    package func pauseManager(_ number: Int, for duration: Duration) {
        managers[number]?.pausedUntil = now + duration
    }

    /// Keeps a manager from reaching the log.
    package func cutManager(_ number: Int, for duration: Duration) {
        managers[number]?.cutUntil = now + duration
    }

    /// Tells a manager on which partitions to work. Nothing keeps two managers from having the same.
    package func assign(_ partitions: Set<Int32>, to number: Int, after delay: Duration = .zero) {
        guard let process = managers[number] else { return }
        inFlightCount += 1
        assignedAt = max(assignedAt, now + delay)
        queue.add(.assign(process, partitions), at: assignedAt)
    }

    // MARK: Events

    private func perform(_ event: Event) throws {
        switch event {
        case .turn(let process): if process.turnAt == now { try turn(process) }
        case .assign(let process, let partitions):
            inFlightCount -= 1
            if process.isStopping { return }
            process.share = partitions
            give(.assigned(partitions), to: process)
        case .watch(let process, let round):
            guard number(of: process) != nil else { return }
            queue.add(.watch(process, round: round + 1), at: now + .seconds(5))
            guard process.pausedUntil <= now else { return }
            let isReached = reachesLog(process)
            if isReached, round.isMultiple(of: 2) { _ = try write(process.presence) }
            let ends = log.ends(of: log.partitions(of: .heartbeats))
            give(.heartbeatEnds(isReached ? ends : nil), to: process)
            if isReached {
                give(.memberEnds(log.ends(of: log.partitions(of: .members))), to: process)
            }
        case .land(let record, let sender):
            inFlightCount -= 1
            if let sender {
                try land(record, token: sender.token, of: sender.process)
            } else if !isLogAway {
                _ = try write(record)
            }
        }
    }

    private func turn(_ process: ManagerProcess) throws {
        process.turnAt = nil
        guard let number = number(of: process) else { return }
        guard process.pausedUntil <= now else { return wake(process, at: process.pausedUntil) }
        let isReached = reachesLog(process)
        let appends = try process.turn(on: isReached ? log : nil, at: now) {
            trace?("m\(number) says: \($0)")
        }
        for (token, record) in appends {
            if process.appendsUntilCrash == 0 {
                trace?("m\(number) crashes")
                return crashManager(number)
            }
            process.appendsUntilCrash? -= 1
            process.landsAt = max(process.landsAt, now + latency())
            inFlightCount += 1
            queue.add(.land(record, sender: (process, token)), at: process.landsAt)
        }
        if process.hasEnded { return crashManager(number) }
        if let due = process.wakeUp { wake(process, at: due) }
        if process.hasInputs(in: log) {
            wake(process, at: now + (isReached ? latency() : .milliseconds(500)))
        }
    }

    private func land(_ record: NewRecord, token: UInt64, of process: ManagerProcess) throws {
        let isRefused = process.runs.refusal(of: record) != nil || !reachesLog(process)
        let fate = isRefused ? .lost : fate(record.partition.topic)
        if fate != .written { trace?("an append to \(record.partition.topic.name) is \(fate)") }
        switch fate {
        case .written: return give(.appended(token: token, try write(record)), to: process)
        case .repeated:
            _ = try write(record)
            return give(.appended(token: token, try write(record)), to: process)
        case .lost: break
        case .unacknowledged: _ = try write(record)
        case .late:
            inFlightCount += 1
            queue.add(.land(record, sender: nil), at: now + dice.time(1000, 3000))
        }
        let error = LogError.unavailable(log: "simulated", reason: "a fault")
        process.runs.noteFailure(of: record, error)
        give(.appendFailed(token: token, error), to: process)
    }

    private func write(_ record: NewRecord) throws -> Appended {
        let written = log.append(record, at: now)
        try subscriber.read(written)
        if let trace, ![.heartbeats, .snapshots].contains(record.partition.topic) {
            let value = String(decoding: record.value ?? [], as: UTF8.self)
            trace("\(record.partition.topic.name) \(record.partition.partition): \(value)")
        }
        for (_, process) in managers.sorted(by: { $0.key < $1.key })
        where process.isReading(record.partition) {
            wake(process, at: now + latency())
        }
        return Appended(offset: written.position.offset, appended: now)
    }

    private func give(_ input: LoopInput, to process: ManagerProcess) {
        process.inbox.append(input)
        wake(process, at: now + latency())
    }

    private func wake(_ process: ManagerProcess, at moment: Timestamp) {
        let moment = max(moment, now + .milliseconds(1))
        if let planned = process.turnAt, planned <= moment { return }
        process.turnAt = moment
        queue.add(.turn(process), at: moment)
    }

    /// Nil if the process has ended.
    private func number(of process: ManagerProcess) -> Int? {
        managers.first { $0.value === process }?.key
    }

    private func reachesLog(_ process: ManagerProcess) -> Bool {
        !isLogAway && process.cutUntil <= now
    }

    private func latency() -> Duration { dice.time(1, options.latencyMax) }
}
