internal import Foundation
internal import MusterJournal
internal import MusterLog
package import MusterModel
internal import MusterSQLite
internal import MusterWire
internal import Synchronization

/// The journal on SQLite: write decisions and read them back, and rebuild the state from them.
package struct JournalBenchmark {
    private let directory: String

    /// - Parameter directory: an empty folder for the log files; the caller removes it.
    package init(directory: String) { self.directory = directory }

    /// Decides facts, appends the decisions and reads them back, with `window` decisions in flight.
    ///
    /// - Returns: the seconds, the bytes of a record, the hash of the last record, and the number
    ///   of records in each transaction.
    package func decideAppendReadBack(
        _ count: Int, window: Int
    ) async throws -> (seconds: Double, bytes: [UInt8], head: Hash, groups: [Int]) {
        let groups = Mutex<[Int]>([])
        var options = SQLiteLog.Options()
        options.onCommit = { count in groups.withLock { $0.append(count) } }
        let log = try await SQLiteLog.open(path: unusedPath(), options: options)
        var chain = try await SampleChain(on: log)
        groups.withLock { $0 = [] }
        var journal = JournalReader()
        try journal.take(header: SampleChain.header.bytes, of: 0)
        let reader = try await log.makeReader()
        reader.assign(SampleChain.partition, from: Offset(1))
        var (sent, read) = (0, 0)
        var last: [UInt8] = []
        let began = ContinuousClock.now
        while read < count {
            while sent < count && sent - read < window {
                let record = chain.nextRecord()
                last = record.value ?? []
                log.submit(record) { _ in }
                sent += 1
            }
            for batch in try await reader.next(max: window, waitingUpTo: .seconds(1)) {
                try withExtendedLifetime(batch) {
                    for index in batch.indices {
                        let view = batch[index]
                        guard
                            case .accepted = try journal.read(
                                view.value, at: view.offset, of: 0)
                        else { continue }
                        read += 1
                    }
                }
            }
        }
        let seconds = (ContinuousClock.now - began) / .seconds(1)
        await reader.close()
        await log.close()
        return (
            seconds, last, journal.state(of: SampleChain.cluster)?.head.hash ?? .zero,
            groups.withLock { $0 }
        )
    }

    /// Writes the same rows with plain SQLite, in the same transactions, and reads them back.
    package func bareAppendReadBack(_ value: [UInt8], groups: [Int]) throws -> Double {
        let bare = try BareSQLite(path: unusedPath())
        try bare.createTable()
        let seconds = try Stopwatch.seconds {
            try bare.insertAndReadBack(value, groups: groups)
        }
        bare.close()
        return seconds
    }

    private func unusedPath() -> String { "\(directory)/append-\(UUID().uuidString).db" }

    /// Writes a journal of `count` decisions for the rebuild.
    package func fill(_ count: Int) async throws {
        let log = try await SQLiteLog.open(path: directory + "/journal.db")
        var chain = try await SampleChain(on: log)
        try await log.appendAll(count) { _ in [chain.nextRecord()] }
        await log.close()
    }

    /// Rebuilds the projection from that journal.
    ///
    /// - Returns: the seconds, and the number of accepted decisions.
    package func rebuild() async throws -> (seconds: Double, accepted: UInt64) {
        var options = SQLiteLog.Options()
        options.isReadOnly = true
        let log = try await SQLiteLog.open(path: directory + "/journal.db", options: options)
        var loader = ProjectionLoader()
        loader.usesSnapshots = false
        let began = ContinuousClock.now
        let projection = try await loader.load(log)
        let seconds = (ContinuousClock.now - began) / .seconds(1)
        await log.close()
        return (seconds, projection.reader.acceptedCount)
    }

    /// Reads and hashes the same rows with plain SQLite.
    package func bareRead() throws -> (seconds: Double, count: Int) {
        let bare = try BareSQLite(path: directory + "/journal.db")
        var count = 0
        let seconds = try Stopwatch.seconds { count = try bare.readAndHash().count }
        bare.close()
        return (seconds, count)
    }
}
