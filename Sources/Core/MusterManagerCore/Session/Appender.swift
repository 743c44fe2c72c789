import Dispatch
import MusterLog
import Synchronization

/// Submits the records of a loop to the log, in their order.
///
/// A few records leave at once, because a change of threads would delay them. Many go to another thread, so that
/// the loop can work on.
final class Appender: Sendable {
    typealias Append = (token: UInt64, record: NewRecord)

    private let log: any EventLog
    private let report: @Sendable (UInt64, Result<Appended, LogError>) -> Void
    private let queue = DispatchQueue(label: "muster.appender")
    private let queuedCount = Atomic(0)

    private static let directMax = 32

    init(
        _ log: any EventLog,
        report: @escaping @Sendable (UInt64, Result<Appended, LogError>) -> Void
    ) {
        self.log = log
        self.report = report
    }

    /// Only one task at a time may call it.
    func submit(_ appends: [Append]) {
        if appends.count <= Self.directMax, queuedCount.load(ordering: .acquiring) == 0 {
            return submitNow(appends)
        }
        queuedCount.add(1, ordering: .relaxed)
        queue.async { [self] in
            submitNow(appends)
            queuedCount.subtract(1, ordering: .releasing)
        }
    }

    /// Waits until the log has got all records.
    func drain() async {
        await withCheckedContinuation { waiting in queue.async { waiting.resume() } }
    }

    private func submitNow(_ appends: [Append]) {
        for (token, record) in appends {
            log.submit(record) { [self] in report(token, $0) }
        }
    }
}
