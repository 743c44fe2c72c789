import MusterLog
import MusterModel
import MusterRuntime
import Synchronization

/// The newest records of the partitions at whose end clients wait. One reader serves all of them.
final class LogTail: Sendable {
    private let state = Mutex(State())

    private struct State {
        /// Nil before it is made, and after it has failed.
        var reader: (any LogReader)?
        var recent: [TopicPartition: Recent] = [:]
        var waiters: [ObjectIdentifier: Waiter] = [:]
    }

    /// All records of a range of offsets.
    private struct Recent {
        var offsets: ClosedRange<Offset>
        var records: [LogRecord] = []
        var bytes = 0
        var used = ContinuousClock.now

        static let bytesMax = 512 << 10

        mutating func add(_ news: [LogRecord], next: Offset) {
            records += news
            bytes = news.reduce(bytes) { $0 + $1.weight }
            offsets = offsets.lowerBound...max(next, offsets.upperBound)
            if bytes <= 2 * Self.bytesMax { return }
            let old = records.dropLast(news.count).prefix { record in
                if bytes <= Self.bytesMax { return false }
                bytes -= record.weight
                return true
            }
            if let last = old.last { offsets = last.position.offset.next...offsets.upperBound }
            records.removeFirst(old.count)
        }
    }

    /// A client that waits for records which it may see.
    final class Waiter: Sendable {
        let bell = Mailbox<Void>()
        fileprivate let partitions: Set<TopicPartition>
        fileprivate let rights: any Rights

        init(_ partitions: some Sequence<TopicPartition>, _ rights: any Rights) {
            self.partitions = Set(partitions)
            self.rights = rights
        }
    }

    func add(_ waiter: Waiter) { state.withLock { $0.waiters[ObjectIdentifier(waiter)] = waiter } }

    func remove(_ waiter: Waiter) { state.withLock { $0.waiters[ObjectIdentifier(waiter)] = nil } }

    /// What has arrived from a position on; nil if that is not known.
    func records(from position: Position) -> (records: [LogRecord], next: Offset)? {
        state.withLock { state in
            state.recent[position.partition]?.used = .now
            guard let recent = state.recent[position.partition],
                recent.offsets.contains(position.offset)
            else { return nil }
            let known = recent.records.lastIndex { $0.position.offset < position.offset } ?? -1
            return (Array(recent.records[(known + 1)...]), recent.offsets.upperBound)
        }
    }

    /// Follows a partition from its end, unless it is followed already.
    ///
    /// - Returns: false if it is followed from a later offset, so that this was not the end.
    func follow(from end: Position) -> Bool {
        state.withLock { state in
            if let known = state.recent[end.partition] {
                return known.offsets.lowerBound <= end.offset
            }
            state.recent[end.partition] = Recent(offsets: end.offset...end.offset)
            state.reader?.assign(end.partition, from: end.offset)
            return true
        }
    }

    /// Reads until the task is cancelled.
    func run(on log: any EventLog) async {
        while !Task.isCancelled {
            // Each client that is woken below asks the log itself, and so gets the error.
            try? await log.withReader(read)
            state.withLock { state in
                (state.reader, state.recent) = (nil, [:])
                for waiter in state.waiters.values { waiter.bell.send(()) }
            }
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .seconds(1))
        }
    }

    private func read(_ reader: any LogReader) async throws {
        state.withLock { state in
            state.reader = reader
            for (place, recent) in state.recent {
                reader.assign(place, from: recent.offsets.upperBound)
            }
        }
        while !Task.isCancelled {
            for batch in try await reader.next(max: 512, waitingUpTo: .seconds(5)) { take(batch) }
            state.withLock { state in
                for (place, recent) in state.recent where .now - recent.used > .seconds(60) {
                    state.recent[place] = nil
                    reader.unassign(place)
                }
            }
        }
    }

    private func take(_ batch: RecordBatch) {
        let news = batch.indices.map { batch.record(at: $0) }
        let waiters = state.withLock { state in
            state.recent[batch.partition]?.add(news, next: batch.next)
            return Array(state.waiters.values)
        }
        for waiter in waiters where waiter.partitions.contains(batch.partition) {
            if news.contains(where: waiter.rights.sees) { waiter.bell.send(()) }
        }
    }
}

extension LogRecord {
    /// About the bytes that it takes in memory or in an answer.
    var weight: Int {
        headers.reduce(128 + (key?.count ?? 0) + (value?.count ?? 0)) {
            $0 + 64 + $1.name.count + ($1.value?.count ?? 0)
        }
    }
}
