import MusterLog
import MusterValues

/// The state of a reader: its positions, the batches read in advance, and the waiting request.
///
/// A `Look` is one search for records. It copies the positions and their generation. Its result
/// counts only if the generation is still the same. Therefore several threads may search at the
/// same time, and `assign` may be called at any moment.
struct ReaderState {
    /// The positions after the returned records and after those in `ready`.
    var positions = ReaderPositions()
    /// The waiting request. While there is one, `ready` is empty.
    var request: Request?
    /// Batches that were read in advance, in order.
    var ready: [RecordBatch] = []
    /// Whether the last search found no more records.
    var isCaughtUp = true
    /// Increased with each change of the positions.
    private var generation: UInt64 = 0
    /// The number of records in the last request.
    private var max = 0

    /// If this number of batches is ready, the writing thread reads no more for the reader.
    private static let readyMax = 64
    /// The maximum number of records that the writing thread reads at once.
    private static let servedMax = 256

    struct Request {
        let max: Int
        let deadline: ContinuousClock.Instant
        let waiting: CheckedContinuation<Result<[RecordBatch], LogError>, Never>
    }

    struct Look {
        let positions: [Position]
        let generation: UInt64
        let max: Int
        let deadline: ContinuousClock.Instant
    }

    enum Step {
        case end
        case idle
        case scan(Look)
    }

    mutating func assign(_ partition: TopicPartition, from offset: Offset) {
        unassign(partition)
        positions.assign(partition, from: offset)
        isCaughtUp = false
    }

    mutating func unassign(_ partition: TopicPartition) {
        generation += 1
        ready.removeAll { $0.partition == partition }
        positions.unassign(partition)
    }

    /// Takes at most `max` records from `ready`.
    mutating func takeReady(_ max: Int) -> [RecordBatch] {
        self.max = max
        var (taken, left): ([RecordBatch], Int) = ([], max)
        while left > 0, let batch = ready.first {
            ready.removeFirst()
            if batch.count > left {
                let (head, tail) = batch.split(at: left)
                taken.append(head)
                ready.insert(tail, at: 0)
                break
            }
            taken.append(batch)
            left -= batch.count
        }
        return taken
    }

    /// The next step of the reader's thread.
    mutating func step() -> Step {
        if positions.isClosed { return .end }
        if let request {
            return .scan(look(positions.inTurn(), max: max, until: request.deadline))
        }
        if max == 0 || isCaughtUp || !ready.isEmpty { return .idle }
        return .scan(look(positions.inTurn(), max: max))
    }

    /// The positions to read on the writing thread after a commit of this process; nil if the
    /// reader must read by itself.
    mutating func lookToServe(_ ends: [TopicPartition: Int64]) -> Look? {
        if positions.isClosed || !isCaughtUp || max == 0 || ready.count >= Self.readyMax {
            isCaughtUp = false
            return nil
        }
        let behind = positions.inTurn().filter { ends[$0.partition] != nil }
        return look(behind, max: min(request?.max ?? max, Self.servedMax))
    }

    /// Uses the result of a search for the waiting request, or stores it in `ready`. An error
    /// without a waiting request is dropped, because the next request meets it again.
    ///
    /// - Returns: the request to answer with the result, and whether to continue. It is false if
    ///   nothing was found and a request waits.
    mutating func deliver(
        _ result: Result<[RecordBatch], LogError>, of look: Look
    ) -> (answered: Request?, goesOn: Bool) {
        // The positions have changed in the meantime, so a new search is necessary.
        if generation != look.generation { return (nil, true) }
        switch result {
        case .failure: isCaughtUp = true
        case .success(let batches):
            isCaughtUp = batches.isEmpty
            if batches.isEmpty, let request, ContinuousClock.now < request.deadline {
                return (nil, false)
            }
            for batch in batches { positions.advance(batch.partition, to: batch.next) }
            if !batches.isEmpty { generation += 1 }
            if request == nil { ready += batches }
        }
        return (request.take(), true)
    }

    private func look(
        _ positions: [Position], max: Int, until deadline: ContinuousClock.Instant = .now
    ) -> Look {
        Look(positions: positions, generation: generation, max: max, deadline: deadline)
    }
}
