internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
import Synchronization

/// Regularly writes to the log that this manager is running, and which partitions it works on.
///
/// No decision depends on this. It lets people list their managers on every backend.
final class ManagerPresence: Sendable {
    private let log: any EventLog
    private let record: Mutex<ManagerRecord>
    private let warning: @Sendable () -> String
    private let problem: @Sendable () -> String

    /// The interval while nothing changes.
    private static let interval: Duration = .seconds(10)
    /// How long the record of a manager that died is kept.
    private static let restMax: Duration = .seconds(60 * 60)

    /// `problem` and `warning` return what only this process can know; empty if there is nothing.
    init(
        _ log: any EventLog, _ identity: ManagerIdentity, group: String,
        problem: @escaping @Sendable () -> String, warning: @escaping @Sendable () -> String
    ) {
        self.log = log
        (self.problem, self.warning) = (problem, warning)
        let first = ManagerRecord(
            manager: identity.id, version: identity.version, host: SystemName.host,
            group: group, started: Self.now, interval: Self.interval, partitions: [])
        record = Mutex(first)
    }

    private static var now: Timestamp { Timestamp(milliseconds: SystemClock.wallMilliseconds()) }

    /// Sets the partitions that it works on.
    func works(on partitions: Set<Int32>) {
        record.withLock { $0.partitions = partitions.sorted() }
    }

    /// Writes the record until the task is cancelled, and then removes it.
    func run() async {
        var said: (record: ManagerRecord, at: ContinuousClock.Instant)?
        while !Task.isCancelled {
            var new = record.withLock { $0 }
            (new.problem, new.warning) = (problem(), warning())
            if said.map({ $0.record != new || .now - $0.at >= Self.interval }) ?? true {
                let isFirst = said == nil
                await append(NewRecord(new.outgoing(), 0))
                said = (new, .now)
                // Behind its own record there is no gap, which would hide the end from the reader.
                if isFirst { await sweep() }
            }
            // A cancellation ends the loop.
            try? await Task.sleep(for: .milliseconds(500))
        }
        if let said {
            await append(NewRecord(ManagerRecord.outgoing(ended: said.record.manager), 0))
        }
    }

    private func append(_ record: NewRecord) async {
        // A failed write does not matter: the next one contains the same.
        _ = try? await log.append(record)
    }

    /// Removes old records of managers that could not do this themselves.
    private func sweep() async {
        var old: [[UInt8]: Timestamp] = [:]
        // After an error or an early end, a newer record of a running manager may follow. Then the
        // next manager removes the old ones.
        let isComplete = try? await log.eachRecord(of: TopicPartition(.snapshots, 0)) {
            batch, index in
            try Task.checkCancellation()
            let record = batch[index]
            guard let key = record.key, key.starts(with: ManagerRecord.keyStart.utf8) else {
                return
            }
            old[[UInt8](key)] = record.value == nil ? nil : record.appended
        }
        guard isComplete == true else { return }
        let limit = Self.now - Self.restMax
        for (key, said) in old where said < limit {
            await append(NewRecord(TopicPartition(.snapshots, 0), key: key, value: nil))
        }
    }
}
