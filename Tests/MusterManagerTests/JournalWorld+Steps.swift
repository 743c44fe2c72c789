import MusterLog
import MusterManager
import MusterModel
import MusterTesting
import MusterWire

// The random steps of the world.

extension JournalWorld {
    mutating func pick(_ count: Int) -> Int { random.pick(count) }

    mutating func chance(_ perMille: Int) -> Bool { random.happens(perMille: perMille) }

    private var living: [Int] { managers.indices.filter { managers[$0] != nil } }

    /// Takes one random step.
    mutating func takeStep() async throws {
        step += 1
        switch pick(100) {
        case 0..<18: publishInput()
        case 18..<26:
            now = now + .milliseconds(Int64(pick(chance(100) ? 900 : 60) + 1))
            try tellOne { _ in [] }
        case 26..<50: try readSome()
        case 50..<72: try landOne()
        case 72..<82: try answerOne()
        case 82..<93: try lookUpOne()
        case 93..<95: landOrphan()
        case 95..<97: try assignSome()
        case 97..<98: try replaceProducer()
        default: try await crashOrBegin()
        }
    }

    private mutating func tellOne(_ inputs: (Int) -> [LoopInput]) throws {
        let living = living
        guard !living.isEmpty else { return }
        let index = living[pick(living.count)]
        try tell(index, inputs(index))
    }

    private mutating func randomManager() -> Int? {
        let living = living
        return living.isEmpty ? nil : living[pick(living.count)]
    }

    /// Draws the random properties of this world.
    mutating func drawCharacter() {
        windowMax = [1, 2, 4, 8][pick(4)]
        checkpointInterval = .milliseconds([5, 20, 200][pick(3)])
        journalFirst = [0, 300, 700][pick(3)]
        faults = [20, 160, 300][pick(3)]
        isTerse = pick(3) > 0
        clustersPerCallMax = [1, 2, 256][pick(3)]
    }

    // MARK: Reading

    private mutating func readSome() throws {
        guard let index = randomManager(), let manager = managers[index] else { return }
        let open = manager.reads.keys.sorted().filter { (manager.reads[$0] ?? .zero) < end(of: $0) }
        guard !open.isEmpty else { return }
        // The journal is preferred with the probability `journalFirst`.
        let journal = open.filter { $0.topic == .journal }
        let choice = !journal.isEmpty && chance(journalFirst) ? journal : open
        try read(index, choice[pick(choice.count)], upTo: chance(500) ? 1 : 50)
    }

    mutating func read(_ index: Int, _ partition: TopicPartition, upTo limit: Int) throws {
        guard let from = managers[index]?.reads[partition],
            let batch = log.batch(of: partition, from: from, upTo: limit)
        else { return }
        managers[index]?.reads[partition] = batch.next
        try tell(index, [.records(batch)])
    }

    /// Starts the second manager, and answers its first questions to the log.
    mutating func takeOver() async throws {
        try await begin(1)
        try tell(1, [.assigned([0, 1])])
        lookUp(1, 0)
        lookUp(1, 0)
        try tell(1, managers[1]?.answers ?? [])
        managers[1]?.answers = []
    }

    // MARK: Appending

    private mutating func landOne() throws {
        guard let index = randomManager(), managers[index]?.outgoing.isEmpty == false else {
            return
        }
        if isCalm || !chance(faults) { return land(index, doubled: false) }
        let fault = pick(160)
        faultCount += 1
        if fault >= 120 {
            // The records of a producer may be appended in any order.
            let later = pick(managers[index]?.outgoing.count ?? 1)
            managers[index]?.outgoing.swapAt(0, later)
            return land(index, doubled: false)
        }
        guard let (token, record) = managers[index]?.outgoing.removeFirst() else { return }
        let failure = LogError.unavailable(log: "w", reason: "made on purpose")
        switch fault {
        case 0..<30: break
        case 30..<60: _ = append(record)
        case 60..<90:
            // Only journal records may be appended late. Readers ignore a late view because of its
            // sequence number.
            if record.partition.topic != .members { orphans.append([record]) }
        default:
            managers[index]?.outgoing.insert((token, record), at: 0)
            return land(index, doubled: true)
        }
        managers[index]?.answers.append(.appendFailed(token: token, failure))
    }

    mutating func land(_ index: Int, doubled: Bool) {
        guard let (token, record) = managers[index]?.outgoing.removeFirst() else { return }
        if leaderless.contains(record.partition) {
            let error = LogError.unavailable(log: "w", reason: "there is no leader")
            managers[index]?.answers.append(.appendFailed(token: token, error))
            return
        }
        let place = append(record)
        if doubled { _ = append(record) }
        managers[index]?.answers.append(.appended(token: token, place))
    }

    private mutating func landOrphan() {
        guard !orphans.isEmpty else { return }
        let index = pick(orphans.count)
        let record = orphans[index].removeFirst()
        if chance(700) { _ = append(record) }
        if orphans[index].isEmpty { orphans.remove(at: index) }
    }

    private mutating func replaceProducer() throws {
        guard let index = randomManager(), let manager = managers[index] else { return }
        faultCount += 1
        leave(manager.outgoing.map(\.1))
        let failure = LogError.unavailable(log: "w", reason: "the producer was replaced")
        managers[index]?.outgoing = []
        // The outcome of decisions stays unknown. All other records get an answer.
        for (token, record) in manager.outgoing where record.partition.topic != .journal {
            managers[index]?.answers.append(.appendFailed(token: token, failure))
        }
        try tell(index, [.producerReplaced])
    }

    private mutating func leave(_ records: [NewRecord]) {
        let left = records.filter { $0.partition.topic != .members }
        if !left.isEmpty { orphans.append(left) }
    }

    // MARK: Answers

    private mutating func answerOne() throws {
        guard let index = randomManager(), let manager = managers[index], !manager.answers.isEmpty
        else { return }
        let count = chance(500) ? 1 : manager.answers.count
        managers[index]?.answers.removeFirst(count)
        try tell(index, Array(manager.answers.prefix(count)))
    }

    private mutating func lookUpOne() throws {
        guard let index = randomManager(), let manager = managers[index], !manager.questions.isEmpty
        else { return }
        lookUp(index, pick(manager.questions.count))
    }

    mutating func lookUp(_ index: Int, _ place: Int) {
        guard let question = managers[index]?.questions.remove(at: place) else { return }
        let found = answer(to: question)
        managers[index]?.answers.append(found)
    }

    private func answer(to question: WorldManager.Question) -> LoopInput {
        switch question {
        case .end(let ask, let partition):
            return .journalEnd(ask: ask, end(of: TopicPartition(.journal, partition)))
        case .begin(let ask, let partition, let lookBack):
            let heartbeats = (0..<Int32(Self.partitions)).map { TopicPartition(.heartbeats, $0) }
            let places =
                [Topic.events, .requests].flatMap { topic in
                    heartbeats.map { TopicPartition(topic, $0.partition) }
                } + heartbeats
            let kept = places.map { (partition: $0, range: Offset.zero..<end(of: $0)) }
            var first = SortedMap<TopicPartition, Offset>()
            var from: Timestamp?
            for place in heartbeats where readsOnlyRecent {
                guard let all = records[place], let newest = all.last else { continue }
                let recent = newest.appended - lookBack
                first[place] = all.first { $0.appended >= recent }?.position.offset
                from = max(from ?? recent, recent)
            }
            return .began(
                TakeoverOffsets(
                    ask: ask, partition: partition, kept: kept, heartbeats: first,
                    heardFrom: from,
                    journalEnd: end(of: TopicPartition(.journal, partition))))
        }
    }

    // MARK: Managers

    private mutating func assignSome() throws {
        guard let index = randomManager() else { return }
        let all: [Set<Int32>] = [[0, 1], [0, 1], [0], [1], []]
        try tell(index, [.assigned(all[pick(all.count)])])
    }

    private mutating func crashOrBegin() async throws {
        let index = pick(managers.count)
        guard let manager = managers[index] else {
            try await begin(index)
            return try tell(index, [.assigned([0, 1])])
        }
        guard chance(300) else { return }
        faultCount += 1
        leave(manager.outgoing.map(\.1))
        managers[index] = nil
    }
}
