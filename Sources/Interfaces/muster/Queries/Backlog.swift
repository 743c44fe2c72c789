import MusterCommandLine
import MusterCore
import MusterFindings
import MusterJournal
import MusterLog
import MusterModel
import MusterReading
import MusterViews
import MusterWire

/// The facts and requests that no manager has considered yet, according to the newest checkpoints.
/// Heartbeats do not count, because they are read again after every takeover.
struct Backlog {
    var count: UInt64 = 0
    var oldest: Timestamp?

    /// Managers write a checkpoint every few seconds. Older inputs were not handled.
    private static let limit: Duration = .seconds(20)

    /// - Parameter only: the journal partition whose inputs count; nil: all. The checkpoints of
    ///   others may not have been read.
    static func measure(_ query: Query, only: Int32? = nil) async throws -> Backlog {
        var backlog = Backlog()
        // Each journal partition has a share of the input partitions.
        let shares = query.shares
        for topic in [Topic.events, .requests] {
            for number in try await query.log.partitions(of: topic)
            where only == nil || number % shares == only {
                let partition = TopicPartition(topic, number)
                let range = try await query.log.range(of: partition)
                let passed = query.projection.checkpoints.compactMap { $0.positions[partition] }
                let next = max(range.lowerBound, passed.max() ?? .zero)
                guard next < range.upperBound else { continue }
                let open = try await open(query, partition, next..<range.upperBound)
                backlog.count += open.count
                backlog.oldest = [backlog.oldest, open.oldest].compactMap { $0 }.min()
            }
        }
        return backlog
    }

    /// How many inputs after a checkpoint are checked individually.
    private static let looksMax: UInt64 = 512

    /// The inputs after the checkpoint that still wait. A checkpoint is a few seconds old, so some
    /// were processed since.
    private static func open(
        _ query: Query, _ partition: TopicPartition, _ range: Range<Offset>
    ) async throws -> (count: UInt64, oldest: Timestamp?) {
        let count = range.upperBound.value - range.lowerBound.value
        if count > looksMax {
            let first = try await query.log.readOne(Position(partition, range.lowerBound))
            return (count, first?.appended)
        }
        let inputs = InputReader()
        var waiting: [Timestamp] = []
        try await query.log.read(partition, in: range) { record in
            if isWaiting(record, query, inputs) { waiting.append(record.appended) }
        }
        return (UInt64(waiting.count), waiting.first)
    }

    private static func isWaiting(
        _ record: LogRecord, _ query: Query, _ inputs: InputReader
    ) -> Bool {
        // Unreadable inputs wait until they are quarantined.
        guard let incoming = try? inputs.read(record) else { return true }
        guard let state = query.projection.reader.fold(of: incoming.message.cluster) else {
            // Nothing is known about the clusters that the query has left out.
            return query.projection.only == nil
        }
        guard let input = incoming.input(at: record.position, appended: record.appended) else {
            return false
        }
        if record.position.offset < state.next[record.position.partition] ?? .zero { return false }
        return !state.decideUnheard(input, at: max(record.appended, state.at)).events.isEmpty
    }

    /// Nil if no input waits.
    var sentence: String? {
        oldest.map {
            counted(count, "input") + (count == 1 ? " waits" : " wait")
                + " for a manager (the oldest since \(Messages.moment($0)))"
        }
    }

    func problems(now: Timestamp) -> [Problem] {
        guard let oldest, now - oldest > Self.limit else { return [] }
        let what = counted(count, "input") + (count == 1 ? " waits" : " wait")
        return [
            Problem(
                .decisionsLate, what + ", the oldest since \(Messages.moment(oldest))",
                steps: ["check that a manager runs and can write to the log"], since: oldest)
        ]
    }
}
