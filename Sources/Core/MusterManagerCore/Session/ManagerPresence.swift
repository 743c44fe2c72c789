internal import MusterFormat
internal import MusterLog
internal import MusterRuntime
internal import MusterValues
import Synchronization

/// Regularly writes to the log that this manager is running, and which partitions it works on.
///
/// No decision depends on these records. They let people list their managers on every backend.
final class ManagerPresence: Sendable {
    private let log: any EventLog
    private let record: Mutex<ManagerRecord>
    private let warning: @Sendable () -> String
    private let problem: @Sendable () -> String

    /// The interval while nothing changes.
    private static let interval: Duration = .seconds(10)
    /// How long the record of a manager that died is kept.
    private static let deadManagerRetention: Duration = .seconds(60 * 60)

    /// `problem` and `warning` return the texts for the record; empty if there is nothing to
    /// report.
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

    func setPartitions(to partitions: Set<Int32>) {
        record.withLock { $0.partitions = partitions.sorted() }
    }

    /// Writes the record until the task is cancelled, and then removes it.
    func run() async {
        var lastWritten: (record: ManagerRecord, at: ContinuousClock.Instant)?
        while !Task.isCancelled {
            var new = record.withLock { $0 }
            (new.problem, new.warning) = (problem(), warning())
            addFaults(to: &new)
            if lastWritten.map({ $0.record != new || .now - $0.at >= Self.interval }) ?? true {
                let isFirst = lastWritten == nil
                await append(NewRecord(new.outgoing(), 0))
                lastWritten = (new, .now)
                // The partition now ends with a real record. A gap in the offsets would hide the
                // end from the reader.
                if isFirst { await removeRecordsOfDeadManagers() }
            }
            // A cancellation ends the loop.
            try? await Task.sleep(for: .milliseconds(500))
        }
        if let lastWritten {
            await append(NewRecord(ManagerRecord.outgoing(ended: lastWritten.record.manager), 0))
        }
    }

    private func addFaults(to record: inout ManagerRecord) {
        for fault in log.faults {
            let sentence = "a manager reports that \(fault.sentence)"
            switch fault.cause {
            // Readers see too few replicas for themselves, and this record shows that the brokers answer.
            case .replicas, .unreachable: break
            case .quota, .renewal: record.warning += (record.warning.isEmpty ? "" : "; ") + sentence
            case .login, .tls, .permission, .address, .recordSize:
                record.fault += (record.fault.isEmpty ? "" : "; ") + sentence
            }
        }
    }

    private func append(_ record: NewRecord) async {
        // A failed write does not matter, because the record is written again regularly.
        _ = try? await log.append(record)
    }

    /// A manager that has crashed could not remove its own record.
    private func removeRecordsOfDeadManagers() async {
        var old: [[UInt8]: Timestamp] = [:]
        // After an incomplete read, a manager that seems dead may have a newer record. The cleanup
        // is then left to the next manager that starts.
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
        let limit = Self.now - Self.deadManagerRetention
        for (key, lastWritten) in old where lastWritten < limit {
            await append(NewRecord(TopicPartition(.snapshots, 0), key: key, value: nil))
        }
    }
}
