package import MusterLog
internal import MusterRuntime
internal import MusterValues

/// Is it useless to wait for the orderly stop of a manager?
///
/// A manager that stops reads its decisions back and writes a checkpoint, which only saves the next manager time.
/// Nothing is lost without them. So it does not wait for a log that takes no records.
package enum StopObstacle {
    /// Most stops are over by then, and write no test record.
    private static let usualLength = Duration.seconds(2)
    private static let answerTimeMax = Duration.seconds(3)

    /// Tests the log until it takes no record, and says that in a sentence.
    ///
    /// - Returns: nil if the log is closed or the task is cancelled first.
    package static func wait(in log: any EventLog) async -> String? {
        let record = NewRecord(TopicPartition(.snapshots, 0), key: Array("stop".utf8), value: nil)
        let results = Mailbox<Result<Appended, LogError>>()
        // A cancellation ends the loop.
        while (try? await Task.sleep(for: usualLength)) != nil {
            log.submit(record) { results.send($0) }
            switch await results.next(until: .now + answerTimeMax).first {
            case .success: continue
            case .failure(.closed): return nil
            case .failure, nil:
                return Task.isCancelled
                    ? nil
                    : "the log takes no records, so the manager stops without a checkpoint; nothing is lost"
            }
        }
        return nil
    }
}
