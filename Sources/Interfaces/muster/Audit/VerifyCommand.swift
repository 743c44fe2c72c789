import MusterBackup
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

enum VerifyCommand {
    static let command = Command(
        "verify", "check that the journal is complete, unchanged and consistent",
        discussion: """
            Reads the journal from its start, checks the chain of each cluster from the header of \
            its partition, and repeats each decision with the recorded input, state and evidence. \
            If the inputs are still in their topics, the command compares them with the decisions \
            and checks that no input was skipped. Void records, which lost a race between \
            managers, are counted and listed, but they are no error.

            A log cannot prove that its end was not cut off. So after a clean audit the command \
            stores the heads in the folder muster/audits of XDG_STATE_HOME, or of .local/state in \
            the home folder. The next audit of that log fails if it lacks one of them. An audit of \
            a --file neither reads nor changes that memory.

            The verdicts altered and incomplete have exit code 9. The verdict unconfirmed has exit \
            code 10: decisions that name an earlier version come out differently now. What you \
            accept with a flag in a clean audit is remembered too.
            """,
        examples: [
            .init("verify", "check the log, its inputs, and the heads of the last audit"),
            .init("verify --accept-new-history", "go on after the restore of an older backup"),
            .init(
                "verify -o name > heads.txt", "save the heads for another auditor, or for a copy"),
            .init("verify --expect-from heads.txt", "check that these heads still exist"),
            .init(
                "verify --file journal-0.txt --file journal-1.txt",
                "check a copy of the journal, with one file for each partition"),
        ],
        options: [
            CommandOption(
                "cluster", "c", value: "CLUSTER", .listed(by: ["clusters"]),
                "check only the partition of this cluster; as a setting, it only names the cluster "
                    + "of a head", isSetting: true),
            CommandOption(
                "file", value: "FILE", .text,
                "a backup, or a copy of a journal partition with one value per line; "
                    + "PARTITION=FILE if the partition cannot be determined",
                repeats: true),
            CommandOption(
                "expect", value: "HEAD", .text,
                "a head that must exist: SEQ:HASH, or CLUSTER=SEQ:HASH", repeats: true),
            CommandOption(
                "expect-from", value: "FILE", .file,
                "a file with heads that must exist, one per line"),
            CommandOption(flag: "journal-only", summary: "do not read the input topics"),
            CommandOption(
                flag: "strict",
                summary: "also fail for notes, such as duplicate records and accepted findings"),
        ] + AuditFinding.Concession.allCases.map(\.option),
        exitCodes: [.altered, .unconfirmed, .notFound, .notPermitted],
        result: .page(AuditView.self, rows: "clusters", name: "head", isOfPast: true)
    ) { call in
        let wanted = try ExpectedHeads(call)
        let files = call.texts("file")
        let clock = ContinuousClock()
        let start = clock.now
        var view: AuditView
        if files.isEmpty {
            view = try await call.withLog(for: .read) { log in
                try await AuditRun(call: call, log: log).view(wanted)
            }
        } else if let backup = try await call.backup(among: files) {
            view = try await call.translating {
                try await AuditRun(call: call, log: backup).view(wanted)
            }
        } else {
            view = try await CopyAudit.view(call, files, wanted)
            SourcePeriod(exportEndingAt: view.end).say(call)
        }
        view.elapsed = clock.now - start
        try call.show(view)
        view.advise(call)
        return view.verdict.exitCode(isStrict: call.flag("strict"))
    }
}
