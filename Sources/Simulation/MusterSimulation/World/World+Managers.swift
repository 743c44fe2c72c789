internal import MusterAgent
internal import MusterFleet
internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterTesting
internal import MusterVerdicts
internal import MusterWire

/// A manager: the loop while its process runs, and the messages on their way to it.
struct SimulatedManager {
    var process: SimulatedProcess<ManagerLoop>?
    /// Counts the processes. Events of an earlier one are ignored.
    var epoch: UInt64 = 0
    var reads = SortedMap<TopicPartition, Offset>()
    var inbox: [LoopInput] = []
    /// When the loop is called next.
    var turnAt: Timestamp?
    var pausedUntil = World.dawn
    /// Until when it cannot reach the log.
    var cutUntil = World.dawn
    /// Until when it does not see new records of the journal.
    var lagUntil = World.dawn
    var share: Set<Int32> = []
    /// How often partitions were assigned while it was running.
    var divisions = 0
    /// A decision that stays in flight, and since when.
    var stuck: (text: String, since: Timestamp)?
    /// Until when it does not see new records of a partition.
    var lateUntil = SortedMap<TopicPartition, Timestamp>()
    /// The earliest time at which its next append is written.
    var landsAt = World.dawn

    var loop: ManagerLoop? { process?.loop }
}

extension World {
    /// The monotonic clock of the manager, which may be slightly wrong.
    func clock(ofManager index: Int) -> Duration {
        clock(rate: options.rates[index]) + .seconds(index * 3600)
    }

    mutating func beginManager(_ index: Int) async throws {
        guard managers[index].process == nil else { return }
        let away = max(logAwayUntil, managers[index].cutUntil)
        if away > now { return queue.add(.beginManager(index), at: away + .milliseconds(50)) }
        let projection = try await ProjectionLoader().load(log.memoryLog())
        managers[index].epoch += 1
        let epoch = managers[index].epoch
        let identity = ManagerIdentity(
            id: Identifier(high: UInt64(index + 1), low: epoch), version: "s")
        var settings = ManagerSettings(identity: identity)
        settings.windowMax = options.windowMax
        settings.snapshotEvery = options.snapshotEvery
        settings.checkpointInterval = options.checkpointInterval
        settings.allowsShortRemovalDelay = true
        // Forwarding adds many steps to a schedule, so only worlds with misplaced inputs have it.
        if !options.rough.elsewhere.isEmpty {
            settings.forwardingSecret = UInt64(index) << 32 | epoch
        }
        let loop = ManagerLoop(
            settings: settings, reader: projection.reader, checkpoints: projection.checkpoints,
            newest: projection.newest, now: clock(ofManager: index))
        managers[index].process = SimulatedProcess(loop)
        managers[index].reads = SortedMap()
        managers[index].inbox = []
        managers[index].turnAt = nil
        for (partition, offset) in projection.reader.positions {
            managers[index].reads[TopicPartition(.journal, partition)] = offset
            let snapshots = TopicPartition(.snapshots, partition)
            managers[index].reads[snapshots] = log.end(of: snapshots)
        }
        tell("M\(index) begins as process \(epoch)")
        share()
    }

    /// Ends the process of a manager. Records that it has sent may still be written.
    mutating func crashManager(_ index: Int) {
        guard managers[index].process != nil else { return }
        tell("M\(index) crashes")
        managers[index].process = nil
        managers[index].epoch += 1
        managers[index].reads = SortedMap()
        managers[index].share = []
        share()
    }

    /// Assigns the partitions to the running managers, sometimes with a delay.
    mutating func share() {
        let living = managers.indices.filter { managers[$0].process != nil }
        for (place, index) in living.enumerated() {
            let own = (0..<Self.partitions).filter { Int($0) % living.count == place }
            managers[index].divisions += 1
            add(
                .assign(index, Set(own), division: managers[index].divisions),
                in: dice.time(5, isCalm ? 50 : 800))
        }
    }

    /// After the faults have stopped, only the newest assignment counts, even if it arrives first.
    /// Otherwise a partition could stay without an owner.
    mutating func assign(_ index: Int, _ partitions: Set<Int32>, division: Int) {
        guard managers[index].process != nil, !isCalm || division == managers[index].divisions
        else {
            return
        }
        managers[index].share = partitions
        managers[index].inbox.append(.assigned(partitions))
        wakeManager(index, in: .milliseconds(1))
    }

    mutating func wakeManager(_ index: Int, in delay: Duration) {
        let at = max(now + delay, managers[index].pausedUntil)
        if let turn = managers[index].turnAt, turn <= at { return }
        managers[index].turnAt = at
        queue.add(.manager(index), at: at)
    }

    mutating func turnManager(_ index: Int) throws {
        guard managers[index].turnAt == now, managers[index].process != nil else { return }
        managers[index].turnAt = nil
        if managers[index].pausedUntil > now {
            return wakeManager(index, in: managers[index].pausedUntil - now)
        }
        let inputs = managers[index].inbox
        managers[index].inbox = []
        try handle(index, inputs)
        if max(logAwayUntil, managers[index].cutUntil) <= now {
            for partition in managers[index].reads.keys {
                if partition.topic == .journal, managers[index].lagUntil > now { continue }
                guard let from = managers[index].reads[partition],
                    let batch = log.batch(of: partition, from: from), !isLate(index, partition)
                else { continue }
                managers[index].reads[partition] = batch.next
                try read(index, batch)
            }
        } else {
            wakeManager(index, in: max(logAwayUntil, managers[index].cutUntil) - now)
        }
        guard let loop = managers[index].loop else { return }
        if managers[index].lagUntil > now {
            wakeManager(index, in: managers[index].lagUntil - now)
        }
        if let wake = loop.wakeUp {
            wakeManager(index, in: max(.milliseconds(1), wake - clock(ofManager: index)))
        }
        if let text = loop.violations.first {
            throw violation(.booksAreRight, "M\(index): \(text)")
        }
        let breach =
            disagreement(with: loop, whole: false) ?? unpublishedCommand(by: loop)
            ?? stuck(index, loop)
        try demand(breach, of: index)
    }

    private mutating func read(_ index: Int, _ batch: RecordBatch) throws {
        let isHome = batch.partition == TopicPartition(.journal, reference.home)
        let mayReset = !isHome || neighbour != nil || mayReset(index, batch)
        let before = managers[index].process?.loop.counts.resets
        try handle(index, [.records(batch)])
        if !mayReset, managers[index].process?.loop.counts.resets != before {
            throw violation(
                .noStorm, "M\(index) takes back what it decided, and none of it is lost")
        }
    }

    private mutating func handle(_ index: Int, _ inputs: [LoopInput]) throws {
        guard let process = managers[index].process else { return }
        let effects = process.loop.handle(inputs, now: clock(ofManager: index))
        for effect in effects { try perform(effect, index) }
    }

    private mutating func perform(_ effect: LoopEffect, _ index: Int) throws {
        let epoch = managers[index].epoch
        switch effect {
        case .append(let token, let record):
            let sender = RecordSender.manager(index, epoch: epoch, token: token)
            let isDecision = record.partition.topic == .journal
            if isDecision {
                noteWhatIsKnown(index, record)
                try demand(countsStoppedServer(index, record), of: index)
            }
            add(
                .land(record, from: sender),
                in: isDecision ? appendDelay(index) : dice.time(1, 6))
        case .askJournalEnd(let ask, let partition):
            let end = log.end(of: TopicPartition(.journal, partition))
            managers[index].inbox.append(.journalEnd(ask: ask, end))
            wakeManager(index, in: dice.time(1, 10))
        case .begin(let takeover):
            managers[index].inbox.append(.began(log.offsets(for: takeover)))
            wakeManager(index, in: dice.time(1, 10))
        case .read(let partition, let offset):
            managers[index].reads[partition] = offset
            wakeManager(index, in: .milliseconds(1))
        case .stopReading(let partition): managers[index].reads[partition] = nil
        // No transaction hides inputs here, and the loop follows the whole journal. So it does not ask.
        case .askInputEnds, .load: break
        case .check(let position, let hash):
            let value = log.record(at: position)?.value ?? []
            if SHA256.hash(of: value) != hash {
                throw violation(.nobodyGivesUp, "M\(index): a check finds another record")
            }
        case .writeLogLine(let remark):
            tell("M\(index) says: \(remark.text)")
            if remark.level == .error {
                throw violation(.nobodyGivesUp, "M\(index): \(remark.text)")
            }
        case .restart(let reason), .halt(let reason):
            throw violation(.nobodyGivesUp, "M\(index) stops: \(reason)")
        case .ended: throw violation(.nobodyGivesUp, "M\(index) ended by itself")
        }
    }

    // MARK: Landing

    /// The type of the messages in which nodes say how long their logs are.
    private static let announcement = Array("muster.nodeUp.v1".utf8)

    /// Writes a record to the log, or loses, delays or repeats it.
    mutating func land(_ record: NewRecord, from sender: RecordSender) {
        let away = isAway(sender)
        if away || !isCalm && dice.happens(perMille: options.appendFaults) {
            let fate = away ? 0 : dice.pick(5)
            if case .agent = sender, fate == 0 || fate == 2 {
                diagnosisMemory.lastFailedAppend = now
            }
            switch fate {
            case 0: break
            case 1: append(record)
            case 2:
                if case .agent(let index, _, _) = sender,
                    record.headers.contains(where: { $0.value == Self.announcement })
                {
                    announcedLate.insert(nodes[index].identity)
                }
                add(.land(record), in: dice.time(10, 4000))
            case 3:
                append(record)
                return answer(sender, append(record))
            default: return add(.land(record, from: sender), in: dice.time(2, 60))
            }
            return answer(sender, nil)
        }
        answer(sender, append(record))
    }

    private func isAway(_ sender: RecordSender) -> Bool {
        if logAwayUntil > now { return true }
        switch sender {
        case .nobody: return false
        case .manager(let index, _, _): return managers[index].cutUntil > now
        case .agent(let index, _, _): return nodes[index].agentCutUntil > now
        }
    }

    /// - Parameter place: where the record is; nil if the sender does not learn this.
    private mutating func answer(_ sender: RecordSender, _ place: Appended?) {
        let error = LogError.unavailable(log: "w", reason: "made on purpose")
        switch sender {
        case .nobody: break
        case .manager(let index, let epoch, let token):
            guard managers[index].epoch == epoch else { return }
            let answer =
                place.map { LoopInput.appended(token: token, $0) }
                ?? .appendFailed(token: token, error)
            managers[index].inbox.append(answer)
            wakeManager(index, in: place == nil ? dice.time(20, 300) : dice.time(1, 60))
        case .agent(let index, let epoch, let token):
            guard nodes[index].epoch == epoch else { return }
            let answer =
                place.map { AgentInput.appended(token: token, at: $0.appended) }
                ?? .appendFailed(token: token, error)
            give(index, answer, in: place == nil ? dice.time(20, 300) : dice.time(1, 60))
        }
    }
}
