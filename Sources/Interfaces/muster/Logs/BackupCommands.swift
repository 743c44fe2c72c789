import Glibc
import MusterBackup
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterModel
import MusterRuntime
import MusterViews

enum BackupCommands {
    static let backup = Command(
        "backup", "write the journal to a compressed file, or continue an earlier backup",
        discussion: """
            Managers may run meanwhile. If FILE is a backup of this log, the command checks it and \
            adds the new records. It changes no other file. An interrupted run leaves the earlier \
            backup valid. The history commands and `verify` read a backup with --file.
            """,
        examples: [
            .init("backup muster.backup", "back up the journal"),
            .init("backup audit.backup --inputs", "also keep the facts and requests, for an audit"),
        ],
        arguments: [CommandArgument("FILE", .file, "the backup")],
        options: [CommandOption(flag: "inputs", summary: "also copy the facts and requests")],
        exitCodes: [.notFound, .conflict, .notPermitted, .altered],
        result: .page(BackupResult.self, name: "file")
    ) { call in
        let path = call.argument("FILE") ?? ""
        let progress = RecordProgress("backing up", call)
        defer { progress.end() }
        let summary = try await call.translating {
            try await call.withLog(for: .read) { log in
                try await Backup.write(
                    log, to: path, withInputs: call.flag("inputs"),
                    now: Timestamp(milliseconds: call.context.now()), progress: progress.update)
            }
        }
        progress.end()
        try call.show(BackupResult(path: path, summary: summary))
        if !summary.journalGaps.isEmpty {
            let numbers = summary.journalGaps.map(String.init).joined(separator: ", ")
            throw CommandError(
                .conflict,
                """
                the backup was continued, except for partition \(numbers) of the journal: the log has \
                deleted records there that the backup lacks too; a restore sets the clusters in that \
                partition back to the earlier backup
                """)
        }
        guard let gap = summary.inputGap else { return .ok }
        throw CommandError(
            .conflict, "the journal is complete, but not the inputs: \(gap.description)")
    }

    static let restore = Command(
        "restore", "fill an empty log with the journal of a backup",
        discussion: """
            Stop all managers first. The command checks the whole file, creates the topics, and \
            records the restore in the chain of each cluster. It refuses a log that has another \
            journal. If it is interrupted, run it again; until it has ended, no program uses the log.

            Removal delays start again, and commands in progress are not sent again. Changes that \
            were in progress at the time of the backup continue. Inputs are not restored.
            """,
        examples: [
            .init(
                "restore muster.backup --log kafka://broker1:9092/muster",
                "restore a backup, or move a log to Kafka")
        ],
        arguments: [CommandArgument("FILE", .file, "the backup")],
        options: [CommonOptions.replication, CommonOptions.reason, CommonOptions.principal],
        exitCodes: [.notFound, .conflict, .notPermitted, .altered],
        result: .page(RestoreResult.self, rows: "clusters", name: "cluster")
    ) { call in
        try await call.translating {
            let replication = try call.replication()
            _ = try RequestOptions.principal(call)
            // A new log is not created for an unusable file.
            let reading = RecordProgress("reading", call)
            defer { reading.end() }
            var restore = try await Restore.prepare(
                BackupLog.open(call.argument("FILE") ?? ""),
                for: call.logFile(), progress: reading.update)
            reading.end()
            let progress = RecordProgress("restoring", call)
            defer { progress.end() }
            try await call.withLog(for: .write) { log in
                try await restore.fill(
                    log, replication: replication, reason: call.text("reason") ?? "",
                    decision: { try RebaseCommand.decision(call, $0, at: $1) },
                    progress: progress.update)
            }
            progress.end()
            for cluster in restore.projection.reader.sorted
            where cluster.stopped != nil || cluster.cut.offset != nil {
                call.output.note(
                    """
                    warning: cluster \(cluster.state.id.text) continues after decision \
                    \(cluster.state.head.sequence), because the backup has no usable record after it
                    """)
            }
            try call.show(RestoreResult(restore: restore))
            return .ok
        }
    }
}

private struct BackupResult: ResultObject {
    let path: String
    let summary: Backup.Summary

    static let form = ResultForm<BackupResult>([
        .init("file", "the backup") { $0.path },
        .init("taken", "the time of the backup") { $0.summary.taken },
        .init("records", "number of journal records in the file", title: "journal records") {
            $0.summary.journalRecords
        },
        .init("inputs", "number of inputs in the file; absent if it keeps none") {
            $0.summary.inputs
        },
        .init("added", "number of records that this run has added") { $0.summary.added },
        .init("bytes", "the size of the file") { $0.summary.bytes },
    ])
}

private struct RestoreResult: ResultObject {
    let restore: Restore

    static let form = ResultForm<RestoreResult>([
        .init("taken", "the time of the backup", title: "backup of") { $0.restore.taken },
        .init("written", "number of records that this run has written", title: "records written") {
            $0.restore.written
        },
        .init("clusters", "the clusters of the backup, by name", .table(nil, empty: "no clusters"))
        {
            $0.restore.projection.clusters.map(Cluster.init)
        },
    ])

    struct Cluster: ResultObject {
        let state: ClusterState

        static let form = ResultForm<Cluster>([
            .init("cluster", "the cluster's name") { $0.state.id },
            .init("seq", "the number of its last decision", title: "decision") {
                $0.state.head.sequence
            },
            .init("at", "the time of that decision", title: "decided") { $0.state.at },
            .init("changes", "the nodes whose changes continue", title: "changes in progress") {
                $0.state.changes.keys
            },
        ])
    }
}

extension CommandError {
    init(_ error: BackupError) {
        let code: ExitCode =
            switch error {
            case .system(_, EACCES), .system(_, EPERM): .notPermitted
            case .system(_, ENOENT), .foreign: .usage
            case .system, .newer: .failed
            case .cut, .damaged, .unfinished: .altered
            case .busy, .diverged, .occupied: .conflict
            }
        self.init(code, "\(error.description)")
    }
}
