import MusterLog
import MusterModel
import MusterRemote
import MusterRuntime
import MusterWire

/// One request for records. The newest ones come from the tail, and others from the archive.
struct Fetch {
    private let source: LogSource
    private let rights: any Rights
    private let charge: LogSource.Charge
    private let question: LogQuestion
    /// How far each partition is in the answer.
    private var positions: [TopicPartition: Offset] = [:]
    private var records: [TopicPartition: [LogRecord]] = [:]
    /// Offsets that the partitions are known to have reached.
    private var ends: [TopicPartition: Offset] = [:]
    private var room: (records: Int, bytes: Int)

    private static let recordsMax = 512
    private static let bytesMax = 2 << 20
    /// How long to wait for records that exist, whatever the client's own limit is.
    private static let patience = Duration.seconds(3)

    init(
        _ question: LogQuestion, from source: LogSource, _ rights: any Rights,
        _ charge: @escaping LogSource.Charge
    ) {
        self.charge = charge
        self.source = source
        self.rights = rights
        self.question = question
        room = (max(1, min(Self.recordsMax, Int(question.max))), Self.bytesMax)
        for start in question.positions { positions[start.partition] = start.offset }
    }

    /// Waits until there is something to tell, or the time is over.
    mutating func answer() async throws(LogError) -> LogAnswer {
        let (begin, starts) = (ContinuousClock.now, positions)
        let deadline = begin + min(LogQuestion.waitMax, question.wait)
        let waiter = LogTail.Waiter(positions.keys, rights)
        source.tail.add(waiter)
        defer { source.tail.remove(waiter) }
        var trustsTail = question.isFollowing
        while true {
            try await takeNewest(trustingTail: trustsTail)
            let wasAtEnd = behind.isEmpty
            try await takeOlder()
            trustsTail = true
            let isNews = question.isFollowing ? !records.isEmpty : positions != starts
            let limit = behind.isEmpty ? deadline : max(deadline, begin + Self.patience)
            if isNews || .now >= limit || source.hasEnded { break }
            if wasAtEnd { _ = await waiter.bell.next(until: deadline) }
        }
        var answer = LogAnswer.zero
        answer.isAtEnd = behind.isEmpty
        answer.batches = positions.filter { $0.value != starts[$0.key] }.map { place, next in
            LogAnswer.Batch(records[place] ?? [], next: Position(place, next))
        }
        return answer
    }

    /// The positions, in the order of the client.
    private var current: [Position] {
        question.positions.map { Position($0.partition, positions[$0.partition] ?? $0.offset) }
    }

    private var behind: [Position] { current.filter { $0.offset < ends[$0.partition] ?? .zero } }

    private var isFull: Bool { room.records <= 0 || room.bytes <= 0 }

    /// The tail may be a moment late, so only the log can tell a new reader where the end is.
    private mutating func takeNewest(trustingTail: Bool) async throws(LogError) {
        for position in current {
            let place = position.partition
            let newest = source.tail.records(from: position)
            if newest == nil || !trustingTail {
                let kept = try await source.log.range(of: place)
                guard kept.lowerBound...kept.upperBound ~= position.offset else {
                    throw .offsetOutOfRange(position, kept: kept)
                }
                let isEnd = source.tail.follow(from: Position(place, kept.upperBound))
                ends[place] = isEnd ? kept.upperBound : kept.upperBound.next
            }
            if let newest { add(newest.records, to: place, next: newest.next) }
        }
    }

    private mutating func takeOlder() async throws(LogError) {
        let wanted = behind
        if wanted.isEmpty || isFull { return }
        let batches = try await source.archive.read(from: wanted, max: room.records)
        for batch in batches {
            add(batch.indices.map { batch.record(at: $0) }, to: batch.partition, next: batch.next)
        }
        guard batches.isEmpty else { return await pay(for: batches.reduce(0) { $0 + $1.bytes }) }
        // Compaction may have deleted the last records.
        for position in wanted where [.members, .snapshots].contains(position.partition.topic) {
            let (place, end) = (position.partition, ends[position.partition] ?? position.offset)
            if try await !source.log.hasRecord(in: position.offset..<end, of: place) {
                positions[place] = end
            }
        }
    }

    /// A client that reads much is slowed down, so that the archive has time for others.
    private func pay(for bytes: Int) async {
        let end = ContinuousClock.now + Self.patience
        // The only refusal is that the units are used up, and nobody cancels this task.
        while (try? charge(Allowance.cost(ofReading: bytes))) == nil, .now < end {
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Adds the records that follow the position of a partition, as far as they fit.
    private mutating func add(_ found: [LogRecord], to place: TopicPartition, next: Offset) {
        ends[place] = max(next, ends[place] ?? next)
        if isFull { return }
        for record in found where rights.sees(record) {
            if isFull { return }
            records[place, default: []].append(record)
            room = (room.records - 1, room.bytes - record.weight)
            positions[place] = record.position.offset.next
        }
        positions[place] = next
    }
}
