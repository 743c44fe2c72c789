package import MusterLog
internal import Synchronization

/// The unused readers of a cluster's log.
///
/// Closing a reader is asynchronous, and a dropped iterator cannot wait. So its reader is reused,
/// and all readers are closed with the log.
package final class ReaderPool: Sendable {
    private let log: any EventLog
    private let idle = Mutex<[any LogReader]>([])

    package init(_ log: any EventLog) { self.log = log }

    /// An idle reader, or a new one.
    package func take() async throws(LogError) -> any LogReader {
        if let reader = idle.withLock({ $0.popLast() }) { return reader }
        return try await log.makeReader()
    }

    /// Returns a reader without partitions.
    package func put(_ reader: any LogReader) { idle.withLock { $0.append(reader) } }
}
