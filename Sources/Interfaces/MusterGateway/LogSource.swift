package import MusterLog
import MusterModel
package import MusterRemote
import MusterRuntime
import MusterWire
import Synchronization

/// One generation of a log, as all clients of a server share it.
package final class LogSource: Sendable {
    let log: any EventLog
    let facts: LogFacts
    let tail = LogTail()
    let archive: LogArchive
    /// Why the last look at the log has failed; nil if it has not.
    let silence = Mutex<LogError?>(nil)
    private let pacer: HeartbeatPacer
    private let ended = Latch()

    package init(_ log: any EventLog, _ facts: LogFacts) {
        self.log = log
        self.facts = facts
        archive = LogArchive(log)
        pacer = HeartbeatPacer(log)
    }

    var hasEnded: Bool { ended.isOpen }

    /// Follows the log until the task is cancelled. Then the clients that wait get their answers.
    package func run() async {
        await withTaskCancellationHandler {
            await tail.run(on: log)
        } onCancel: {
            ended.open()
        }
        await archive.closeReaders(idleFor: .zero)
    }

    /// Appends records in order, and passes on their results when all are stored or have failed.
    func append(
        _ records: [NewRecord],
        then take: @escaping @Sendable ([Result<Appended, LogError>]) -> Void
    ) {
        if records.isEmpty { return take([]) }
        let count = records.count
        let results = Mutex<[Int: Result<Appended, LogError>]>([:])
        let note: @Sendable (Int, Result<Appended, LogError>) -> Void = { [self] index, result in
            let all = results.withLock { results in
                results[index] = result.mapError(forClient)
                return results.count == count ? (0..<count).compactMap { results[$0] } : nil
            }
            if let all { take(all) }
        }
        let submissions = records.enumerated().map { index, record -> Submission in
            (record, { note(index, $0) })
        }
        if records.allSatisfy({ $0.partition.topic == .heartbeats }) {
            return pacer.submit(submissions)
        }
        for (record, completion) in submissions { log.submit(record, completion: completion) }
    }

    /// A partition that has vanished is the server's problem, and the client has to wait.
    func forClient(_ error: LogError) -> LogError {
        guard case .topicMissing(_, let place) = error, facts.has(place) else { return error }
        return .unavailable(log: log.url, reason: "its topic \(place.topic.name) is gone")
    }
}
