import Dispatch
import MusterLog
import MusterRuntime
import MusterValues
import Synchronization

/// Writes to the log on its own queue. It commits all records submitted so far in one transaction.
/// This way any number of appends waits only once for the disk.
final class Appender: Sendable {
    private let file: LogFile
    private let readers: ReaderList
    private let queue = DispatchQueue(label: "muster.sqlite.append")
    private let state = Mutex(State())
    /// Used only on the queue. nil before the file is open, and after the log is closed.
    private let group = Mutex<AppendGroup?>(nil)

    private struct State {
        var submissions: [Submission] = []
        /// Whether new submissions are rejected.
        var isClosed = false
    }

    /// The approximate limits of one transaction, so that no append waits for long.
    private static let groupRecordsMax = 4096
    private static let groupBytesMax = 8 << 20
    /// After a commit with at most this number of records, this queue reads them for the readers,
    /// which has the lowest latency. After a larger commit the readers read by themselves, so that
    /// this queue can continue to write.
    private static let servedMax = 16

    init(_ file: LogFile, readers: ReaderList) {
        self.file = file
        self.readers = readers
    }

    /// Opens the file, and creates it if it does not exist.
    func open() async throws(LogError) {
        try await queue.answer { [self] () throws(LogError) in
            try group.withLock { group throws(LogError) in
                let table = try LogTable.withHeartbeats(
                    file.openForWriting(.eachCommit), checkpointPages: file.options.checkpointPages)
                group = AppendGroup(table, AppendClock(override: file.options.clock))
            }
        }
        scheduleUpkeep(Upkeep(), in: file.options.upkeepInterval)
    }

    func submit(_ submission: Submission) {
        let isClosed = state.withLock { state in
            if state.isClosed { return true }
            state.submissions.append(submission)
            // The first submission has already scheduled the commit.
            if state.submissions.count == 1 { queue.async { [self] in commitAll() } }
            return false
        }
        // The completion never runs inside `submit` or on the caller's thread, as `EventLog`
        // requires.
        if isClosed {
            DispatchQueue.global().async { [file] in
                submission.completion(.failure(.closed(log: file.url)))
            }
        }
    }

    /// Runs transactions other than appends.
    func write<Answer: Sendable>(
        _ body: @escaping @Sendable (AppendGroup) throws(LogError) -> Answer
    ) async throws(LogError) -> Answer {
        try await queue.answer { [self] () throws(LogError) in
            try withGroup { group throws(LogError) in
                defer {
                    group.forget()
                    announce(group.table)
                }
                return try body(group)
            }
        }
    }

    /// Commits the submitted records, and returns when the file is closed. The last connection that
    /// may write copies the `-wal` file into the main file.
    func close() async {
        state.withLock { $0.isClosed = true }
        await queue.answer { [self] in group.withLock { $0 = nil } }
    }
}

// The work on the queue.

extension Appender {
    private func withGroup<Answer: Sendable>(
        _ body: @Sendable (inout AppendGroup) throws(LogError) -> Answer
    ) throws(LogError) -> Answer {
        try group.withLock { group throws(LogError) in
            guard var open = group.take() else { throw .closed(log: file.url) }
            defer { group = open }
            return try body(&open)
        }
    }

    private func commitAll() {
        var rest = state.withLock { state in
            defer { state.submissions = [] }
            return state.submissions[...]
        }
        while !rest.isEmpty {
            let some = rest.prefix(Self.size(of: rest))
            rest = rest.dropFirst(some.count)
            do throws(LogError) {
                try withGroup { group throws(LogError) in try commit(some, &group) }
            } catch {
                for submission in some { submission.completion(.failure(error)) }
            }
        }
    }

    private func commit(
        _ submissions: ArraySlice<Submission>, _ group: inout AppendGroup
    ) throws(LogError) {
        let results = try group.commit(submissions)
        file.options.onCommit?(submissions.count)
        if submissions.count <= Self.servedMax {
            readers.serve(from: group.table, group.written)
        } else {
            readers.ring()
        }
        for (submission, result) in zip(submissions, results) { submission.completion(result) }
        ChangeWatch.announce(
            walPath: group.table.database.walPath,
            ofHeartbeats: group.written.keys.allSatisfy { $0.topic == .heartbeats })
    }

    /// The number of these submissions that fit into one transaction, at least one.
    private static func size(of submissions: ArraySlice<Submission>) -> Int {
        var (count, bytes) = (0, 0)
        for submission in submissions.prefix(groupRecordsMax) {
            bytes += submission.record.bytes
            if count > 0 && bytes > groupBytesMax { break }
            count += 1
        }
        return count
    }

    private func announce(_ table: LogTable) {
        readers.ring()
        ChangeWatch.announce(walPath: table.database.walPath)
    }

    /// Continues a round of upkeep after a pause, with one transaction at a time. Appends have
    /// priority.
    private func scheduleUpkeep(_ upkeep: Upkeep, in pause: Duration) {
        queue.asyncAfter(deadline: .now() + pause / .seconds(1)) { [weak self] in
            guard let self else { return }
            if state.withLock({ !$0.submissions.isEmpty }) {
                return scheduleUpkeep(upkeep, in: .zero)
            }
            do throws(LogError) {
                let (rest, isDone) = try withGroup { group throws(LogError) in
                    var rest = upkeep
                    let (changed, isDone) = try rest.step(group.table, now: group.now)
                    if changed { announce(group.table) }
                    return (rest, isDone)
                }
                scheduleUpkeep(rest, in: isDone ? file.options.upkeepInterval : .zero)
            } catch .closed {
                return
            } catch {
                // An error ends the round. Appends report the problems of the file.
                scheduleUpkeep(Upkeep(), in: file.options.upkeepInterval)
            }
        }
    }
}
