import Foundation
import MusterBackup
import MusterListSimulation
import MusterLog
import MusterModel
import MusterTesting
import MusterWire

/// A real backup of a simulated log, in a temporary file.
final class ScriptBackup {
    private let path = FileManager.default.temporaryDirectory
        .appendingPathComponent("muster-list-\(UUID().uuidString).backup").path

    init(of stage: ListStage) async throws {
        _ = try await Backup.write(
            stage.log.memoryLog(), to: path, withInputs: false, now: stage.now
        ) { _, _ in }
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    /// The records of a new log after `muster restore`.
    func restoredRecords(at now: Timestamp) async throws -> [TopicPartition: [LogRecord]] {
        let log = MemoryLog(MemoryStore { now })
        var restore = try await Restore.prepare(BackupLog.open(path), for: nil) { _, _ in }
        try await restore.fill(
            log, replication: nil, reason: "simulated",
            decision: { cause, time in
                Decision(
                    at: time, cause: .manager(cause), considered: [], evidence: nil,
                    principal: Principal(unchecked: "operator"), correlation: "",
                    manager: ManagerIdentity(
                        id: Identifier(high: 9, low: 9), version: Release.version),
                    events: [])
            }, progress: { _, _ in })
        var records: [TopicPartition: [LogRecord]] = [:]
        for number in try await log.partitions(of: .journal) {
            let partition = TopicPartition(.journal, number)
            _ = try await log.eachRecord(of: partition) { batch, index in
                records[partition, default: []].append(batch.record(at: index))
            }
        }
        return records
    }
}
