package import MusterFormat
package import MusterLog
package import MusterValues

/// The managers that have recently reported to the log.
package struct LiveManagers {
    package private(set) var managers: [Found] = []
    /// Whether a manager has recently written a checkpoint. Managers of the first release report
    /// only in this way.
    package private(set) var hasCheckpoint = false

    /// The last report of a manager.
    package struct Found {
        package let record: ManagerRecord
        package let heard: Timestamp
    }

    /// When any manager has last reported. Nil if a manager has reported recently, or if no manager
    /// has ever reported.
    package private(set) var lastReport: Timestamp?

    /// For each partition, until when a manager is known to have worked on it.
    private var workedUntil: [Int32: Timestamp] = [:]

    /// Whether no manager writes to the log: no manager runs, or the running managers cannot write.
    package var isMissing: Bool { managers.isEmpty && !hasCheckpoint }

    /// Managers write a checkpoint within seconds after an input.
    private static let checkpointAgeMax: Duration = .seconds(30)
    /// How far the log's clock may be ahead of this machine's. Records that are further ahead were
    /// written while a clock was wrong, and say nothing about now.
    private static let skewMax: Duration = .seconds(60)

    /// Reads the recent reports and checkpoints.
    package static func find(in log: any EventLog, now: Timestamp) async throws -> LiveManagers {
        var result = LiveManagers()
        try await result.readReports(log, now)
        if result.managers.isEmpty {
            for number in try await log.partitions(of: .snapshots) {
                let place = TopicPartition(.snapshots, number)
                try await log.read(place, since: now - checkpointAgeMax) { record in
                    if record.key == Checkpoint.key(of: number), record.appended - now <= skewMax {
                        result.hasCheckpoint = true
                    }
                }
            }
            try await log.read(TopicPartition(.snapshots, 0)) { record in
                if isReport(record) { result.lastReport = record.appended }
            }
        }
        return result
    }

    private mutating func readReports(_ log: any EventLog, _ now: Timestamp) async throws {
        let json = JSONReader()
        var found: [[UInt8]: Found] = [:]
        let place = TopicPartition(.snapshots, 0)
        try await log.read(place, since: now - ManagerRecord.ageMax) { record in
            guard let key = record.key, Self.isReport(record),
                record.appended - now <= Self.skewMax
            else { return }
            for partition in found[key]?.record.partitions ?? [] {
                workedUntil[partition] = record.appended
            }
            // Records that only a later version can read are not listed.
            let report = record.value.flatMap { try? ManagerRecord($0, reader: json) }
            found[key] = report.map { Found(record: $0, heard: record.appended) }
        }
        managers = found.values.filter { now - $0.heard <= $0.record.interval * 3 }
    }

    /// The partitions on which none of the running managers has worked since that moment.
    ///
    /// - Parameter count: the number of partitions of the journal.
    func unownedPartitions(of count: Int32, since moment: Timestamp) -> [Int32] {
        guard managers.contains(where: { $0.record.started < moment }) else { return [] }
        let owned = Set(managers.flatMap(\.record.partitions))
        return (0..<count).filter { !owned.contains($0) && workedUntil[$0] ?? .zero < moment }
    }

    private static func isReport(_ record: LogRecord) -> Bool {
        record.key?.starts(with: ManagerRecord.keyStart.utf8) ?? false
    }

    /// The owner of a partition. If several managers claim the partition, the newest report counts,
    /// because the other managers may have crashed.
    package func owner(of partition: Int32, in group: String) -> Identifier? {
        managers.filter { $0.record.group == group && $0.record.partitions.contains(partition) }
            .max { $0.heard < $1.heard }?.record.manager
    }
}
