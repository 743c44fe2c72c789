import MusterLog
import MusterModel

/// Reads older records for any number of clients with a few readers.
///
/// A client that reads on gets the reader that stands at its positions, because moving one takes long
/// on Kafka.
actor LogArchive {
    private let log: any EventLog
    private var idle: [Cursor] = []
    private var free = 4
    private var waiting: [CheckedContinuation<Void, Never>] = []

    private struct Cursor {
        let reader: any LogReader
        var positions: Set<Position> = []
        var used = ContinuousClock.now
    }

    init(_ log: any EventLog) { self.log = log }

    /// Some of the records from these positions on; none if they do not arrive within a second.
    func read(from positions: [Position], max: Int) async throws(LogError) -> [RecordBatch] {
        if free > 0 { free -= 1 } else { await withCheckedContinuation { waiting.append($0) } }
        defer { if waiting.isEmpty { free += 1 } else { waiting.removeFirst().resume() } }
        var cursor = try await cursor(at: Set(positions))
        do {
            let batches = try await cursor.reader.next(max: max, waitingUpTo: .seconds(1))
            for batch in batches {
                cursor.positions = cursor.positions.filter { $0.partition != batch.partition }
                cursor.positions.insert(Position(batch.partition, batch.next))
            }
            idle.append(cursor)
            return batches
        } catch {
            await cursor.reader.close()
            throw error
        }
    }

    private func cursor(at wanted: Set<Position>) async throws(LogError) -> Cursor {
        let best = idle.firstIndex { !$0.positions.isDisjoint(with: wanted) } ?? idle.indices.first
        let old =
            if let best { idle.remove(at: best) } else {
                Cursor(reader: try await log.makeReader())
            }
        for position in old.positions.subtracting(wanted) {
            old.reader.unassign(position.partition)
        }
        for position in wanted.subtracting(old.positions) {
            old.reader.assign(position.partition, from: position.offset)
        }
        return Cursor(reader: old.reader, positions: wanted)
    }

    /// Closes the readers that were not used for this time.
    func closeReaders(idleFor time: Duration) async {
        let limit = ContinuousClock.now - time
        let old = idle.filter { $0.used <= limit }
        idle.removeAll { $0.used <= limit }
        for cursor in old { await cursor.reader.close() }
    }
}
