import MusterCommandLine
import MusterCore
import MusterFindings
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterReading
import MusterViews
import MusterWire

/// The facts and requests that no manager has considered yet.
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

    /// After so many waiting inputs of a partition, all later ones count as waiting too.
    private static let checkedMax = 512

    private struct LongBacklog: Error {
        let rest: UInt64
    }

    /// The inputs after the checkpoint that still wait. A manager may have processed any number of them, and a
    /// manager that was killed has written no checkpoint for those.
    private static func open(
        _ query: Query, _ partition: TopicPartition, _ range: Range<Offset>
    ) async throws -> (count: UInt64, oldest: Timestamp?) {
        let inputs = InputReader()
        let quarantined = try await quarantined(query, from: Position(partition, range.lowerBound))
        var waiting: [Timestamp] = []
        do {
            try await query.log.readInPlace(partition, in: range) { batch, index in
                if isBeforeLastDecision(batch, index, query) { return }
                let record = batch.record(at: index)
                guard !quarantined.contains(record.position, value: record.value),
                    isWaiting(record, query, inputs)
                else { return }
                if waiting.count == checkedMax {
                    throw LongBacklog(rest: range.upperBound.value - record.position.offset.value)
                }
                waiting.append(record.appended)
            }
        } catch let long as LongBacklog {
            return (UInt64(waiting.count) + long.rest, waiting.first)
        }
        return (UInt64(waiting.count), waiting.first)
    }

    /// Empty if this user may not read the quarantine, or if it is missing.
    private static func quarantined(_ query: Query, from start: Position) async throws
        -> KnownQuarantine
    {
        let since = try await query.log.readOne(start)?.appended ?? .zero
        do {
            return try await KnownQuarantine(
                of: start.partition.partition % query.shares, since: since, in: query.log)
        } catch LogError.permission, LogError.topicMissing {
            return KnownQuarantine()
        }
    }

    /// Whether a decision about the cluster in the key covers the record. This spares most records the parser.
    private static func isBeforeLastDecision(_ batch: RecordBatch, _ index: Int, _ query: Query)
        -> Bool
    {
        guard let key = batch[index].key,
            let state = query.projection.reader.fold(
                of: ClusterID(unchecked: String(decoding: key, as: UTF8.self)))
        else { return false }
        return batch[index].offset < state.next[batch.partition] ?? .zero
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
