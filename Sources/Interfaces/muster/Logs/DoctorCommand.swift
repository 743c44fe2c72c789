import MusterCommandLine
import MusterFindings
import MusterHTTP
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterManager
import MusterModel
import MusterReading
import MusterRemote
import MusterRuntime
import MusterViews

enum DoctorCommand {
    static let command = Command(
        "doctor", "check the installation: log, topics, permissions, clocks, managers, quarantine",
        discussion: """
            The command performs all checks, even if one of them fails. Without --write, it \
            changes nothing. With --write, it writes a record without a value to the topics \
            members and snapshots, where the record has no effect. This checks the write access of \
            the user and compares this machine's clock with the clock of the log.
            """,
        examples: [
            .init("doctor", "check everything"),
            .init("doctor --write", "also check write access and the clock"),
        ],
        options: [
            CommandOption(
                flag: "write", summary: "also write two empty records, to check write access"),
            ManagerCommand.group,
        ],
        exitCodes: [.unhealthy, .unreachable, .notPermitted],
        result: .page(Checkup.self, rows: "checks", name: "check")
    ) { call in
        var checkup = Checkup(call: call)
        await checkup.run()
        try call.show(checkup)
        return checkup.exitCode
    }
}

struct Checkup: ResultObject {
    let call: Invocation
    private(set) var findings: [Finding] = []
    fileprivate var failure: ExitCode?

    struct Finding: ResultObject {
        let check: String
        let verdict: CheckResult
        let sentence: String
        let code: FindingCode?

        static let form = ResultForm<Finding>([
            .init("check", "the subject of the check") { $0.check },
            .init(
                "verdict", "the result of the check",
                tones: ["ok": .good, "warning": .warning, "failed": .bad]
            ) { $0.verdict },
            .init("sentence", "details and advice", title: "details") { $0.sentence },
            .init(
                "code", "the code that `muster status` has for it; `muster help CODE` explains it"
            ) { $0.code },
        ])
    }

    enum CheckResult: String, CaseIterable, ResultConvertible {
        case ok
        /// The subject works, but the user should change something.
        case warning
        case failed
        /// The check was not possible.
        case skipped
    }

    static let form = ResultForm<Checkup>([
        .init("isWell", "whether no check failed", .hidden) { $0.isWell },
        .init("program", "this program and its version", .hidden) { $0.program },
        .init("checks", "the checks, in order", .table(nil)) { $0.findings },
    ])

    private var program: String { "\(call.program.name) \(call.program.version)" }

    var isWell: Bool { !findings.contains { $0.verdict == .failed } }

    /// The exit code of the error if the log does not answer; otherwise 3 if a check failed, or 0.
    var exitCode: ExitCode { failure ?? (isWell ? .ok : .unhealthy) }

    mutating func run() async {
        let (call, start) = (call, ContinuousClock.now)
        do {
            try await call.withLog(for: call.flag("write") ? .publish : .read) { log in
                if let owner = try await (log as? RemoteLog)?.owner() {
                    note("rights", .ok, "\(log.url) accepts the credential of the \(owner)")
                    lookAtCertificate(of: log)
                    if owner.role.isOfCluster {
                        if let full = try await LogJudgement.Finding.fullDisk(of: log) {
                            note(full)
                        }
                        return
                    }
                }
                try await look(at: log, since: start)
            }
        } catch {
            fail("log", error)
            failure = (error as? CommandError)?.exitCode ?? .failed
            skip(
                "versions", "topics", "rights", "clock", "journal", "managers", "lag", "quarantine")
        }
    }

    /// Further checks would only wait, and then repeat the same cause.
    private var isLogUnusable: Bool { findings.contains { $0.code == .kafkaFault } }

    private mutating func skip(_ checks: String...) {
        for check in checks { note(check, .skipped, "the log cannot be used") }
    }

    /// The certificate that this client gets may be that of a proxy.
    private mutating func lookAtCertificate(of log: any EventLog) {
        if let own = (log as? RemoteLog)?.ownCertificate,
            let warning = ServedCertificates.warning(aboutClientFile: own)
        {
            note("credential", .warning, warning)
        }
        guard let left = (log as? RemoteLog)?.certificateLeft,
            let warning = ServedCertificates.warning(
                about: "the certificate of \(log.url)", secondsLeft: Int64(left))
        else { return }
        note("certificate", left > 0 ? .warning : .failed, warning)
    }

    private mutating func look(at log: any EventLog, since start: ContinuousClock.Instant)
        async throws
    {
        let took = DurationText.text(milliseconds: (.now - start).milliseconds)
        note("log", .ok, "\(log.url) answers, in \(took)")
        let projection: Result<Projection, any Error>
        do {
            projection = .success(try await ProjectionLoader().load(log))
        } catch {
            projection = .failure(error)
        }
        if case .failure(let error as LogError) = projection, error.isTransient { throw error }
        // The check of the journal reports the error.
        let judgement = await lookAtTopics(log, try? projection.get())
        if isLogUnusable {
            return skip("rights", "clock", "journal", "managers", "lag", "quarantine")
        }
        await lookAtRights(log)
        if call.flag("write"), !(log is RemoteLog) {
            await lookAtClockByWriting(log)
        } else {
            do { try await lookAtClock(log) } catch { fail("clock", error) }
        }
        do {
            try await lookAtJournal(
                Query(call: call, log: log, projection: projection.get()), judgement)
        } catch {
            fail("journal", error)
            note("lag", .skipped, "unknown without a journal")
        }
        do { try await lookAtManagers(log, judgement) } catch { fail("managers", error) }
        do {
            try await lookAtQuarantine(log)
        } catch LogError.permission {
            note("quarantine", .skipped, "this user may not read it")
        } catch {
            fail("quarantine", error)
        }
    }

    private mutating func note(
        _ check: String, _ verdict: CheckResult, _ sentence: String, code: FindingCode? = nil
    ) {
        if check == "log", verdict == .failed {
            findings.removeAll {
                $0.check == check && ($0.verdict == .ok || $0.sentence == sentence)
            }
        }
        findings.append(Finding(check: check, verdict: verdict, sentence: sentence, code: code))
    }

    /// A manager may start after this check, so its absence is only a warning here.
    private mutating func note(_ finding: LogJudgement.Finding) {
        let check =
            switch finding.aspect {
            case .journal: "journal"
            case .inputs: "lag"
            case .ownership, .managers, .kubernetes: "managers"
            case .space, .brokers: "log"
            case .settings: "topics"
            case .rights: "rights"
            }
        let isWarning = finding.weight == .warning || finding.aspect == .managers
        note(check, isWarning ? .warning : .failed, finding.sentence, code: finding.code)
    }

    /// Notes the findings about these aspects, and returns whether there are none.
    private mutating func note(_ aspects: LogJudgement.Aspect..., of judgement: LogJudgement?)
        -> Bool
    {
        let found = judgement?.findings.filter { aspects.contains($0.aspect) } ?? []
        for finding in found { note(finding) }
        return found.isEmpty
    }

    private mutating func fail(_ check: String, _ error: any Error, topic: Topic? = nil) {
        if case LogError.brokers = error {
            return note("log", .failed, "\(error)", code: .kafkaFault)
        }
        let error = CommandError.of(error)
        let text = (error as? CommandError)?.message.text ?? String(describing: error)
        note(check, .failed, (topic.map { "\($0.name): " } ?? "") + text)
    }

    /// - Returns: the judgement of the log; nil if there is none.
    private mutating func lookAtTopics(_ log: any EventLog, _ projection: Projection?) async
        -> LogJudgement?
    {
        do {
            let now = Timestamp(milliseconds: call.context.now())
            let judgement = try await LogJudgement(of: log, projection, now: now)
            let report = judgement.report
            _ = note(.space, .brokers, of: judgement)
            let brokers =
                report.brokers.isEmpty ? "" : ", brokers " + report.brokers.joined(separator: ", ")
            note("versions", .ok, "\(program), \(log.library)\(brokers)")
            noteTopics(report)
            if report.findings.isEmpty {
                note("topics", .ok, "all eight topics have the required settings")
            }
            _ = note(.rights, of: judgement)
            return judgement
        } catch {
            note("versions", .ok, "\(program), \(log.library)")
            fail("topics", error)
            return nil
        }
    }

    private mutating func noteTopics(_ report: LogReport) {
        if report.topics.isEmpty {
            note(
                "topics", .failed,
                "no topic exists; create them with `muster topics create` or start a manager",
                code: .logSettings)
            return
        }
        for finding in report.findings {
            let topic = finding.topic.name
            let fault =
                finding.severity == .missing
                ? "\(topic) does not exist"
                : "\(topic) has \(finding.found), wanted is \(finding.wanted)"
            let verdict: CheckResult =
                switch finding.severity {
                case .blocking, .suspending, .missing: .failed
                case .unchecked: .skipped
                case .advice: .warning
                }
            note(
                "topics", verdict, "\(fault): \(finding.cost)",
                code: verdict == .skipped ? nil : .logSettings)
        }
    }

    /// Reads one record of each topic. Write access is checked elsewhere, and only with `--write`.
    private mutating func lookAtRights(_ log: any EventLog) async {
        var readable: [String] = []
        for topic in Topic.allCases {
            do {
                let place = TopicPartition(topic, 0)
                let range = try await log.range(of: place)
                if !range.isEmpty {
                    _ = try await log.readOne(Position(place, range.lowerBound))
                }
                readable.append(topic.name)
            } catch LogError.topicMissing {
                continue
            } catch LogError.permission(_, let reason) {
                note("rights", .warning, "\(topic.name): \(reason)")
            } catch {
                fail("rights", error, topic: topic)
            }
        }
        if !readable.isEmpty {
            note("rights", .ok, "may read \(readable.joined(separator: ", "))")
        }
        await lookAtGroup(log)
        if !call.flag("write"), !(log is RemoteLog) {
            note("rights", .skipped, "write access is only checked with --write")
        }
    }

    /// Only managers need this right, so its lack is a warning.
    private mutating func lookAtGroup(_ log: any EventLog) async {
        let group = call.text(ManagerCommand.group.name) ?? ManagerOptions().group
        do {
            guard let name = try await log.checkRight(toGroup: group) else { return }
            note("rights", .ok, "may join the consumer group \(name)")
        } catch .permission(_, let reason) {
            note(
                "rights", .warning,
                "\(reason), so it cannot run a manager; grant Read on that group")
        } catch {
            note("rights", .warning, "the consumer group of the managers does not answer: \(error)")
        }
    }

    private static let clockMax: Duration = .seconds(5)

    private mutating func lookAtClock(_ log: any EventLog) async throws {
        // Records are written to these topics all the time.
        let counts = try await log.partitionCounts()
        let places = [Topic.journal, .heartbeats, .events].flatMap { topic in
            (0..<(counts[topic] ?? 0)).map { TopicPartition(topic, $0) }
        }
        guard let newest = try await log.newestTime(of: places) else {
            return note("clock", .skipped, "the log contains no record to compare with")
        }
        let ahead = newest - Timestamp(milliseconds: call.context.now())
        if ahead > Self.clockMax {
            note(
                "clock", .failed,
                "the newest record is \(Messages.length(ahead)) ahead of this machine's clock; "
                    + "set the clocks by NTP")
        } else {
            note("clock", .ok, "no record is newer than this machine's clock")
        }
    }

    private mutating func lookAtClockByWriting(_ log: any EventLog) async {
        for topic in [Topic.members, .snapshots] {
            do {
                let before = call.context.now()
                let record = NewRecord(
                    TopicPartition(topic, 0), key: Array("doctor".utf8), headers: [], value: nil)
                let place = try await log.append(record)
                let after = call.context.now()
                note("rights", .ok, "may write \(topic.name)")
                // If the time of the log is between `before` and `after`, the clocks do not differ.
                let stamp = place.appended.milliseconds
                let off = stamp < before ? before - stamp : max(0, stamp - after)
                let text = DurationText.text(milliseconds: off)
                if topic == .snapshots { continue }
                if .milliseconds(off) > Self.clockMax {
                    note(
                        "clock", .failed,
                        "this machine's clock is \(text) from the log's; set the clocks by NTP")
                } else {
                    note("clock", .ok, "this machine's clock is \(text) from the log's, at most")
                }
            } catch {
                fail("rights", error, topic: topic)
            }
        }
    }

    private mutating func lookAtJournal(_ query: Query, _ judgement: LogJudgement?) async throws {
        let troubles = JournalTrouble.all(in: query.projection)
        for trouble in troubles {
            note("journal", .failed, trouble.sentence.text, code: .journalDamaged)
        }
        if note(.journal, of: judgement), troubles.isEmpty {
            let clusters = counted(query.projection.clusters.count, "cluster")
            note("journal", .ok, "\(clusters), each chain unbroken as far as it was read")
        }
        let areVisible = note(.inputs, of: judgement)
        do {
            let backlog = try await Backlog.measure(query)
            let problems = backlog.problems(now: query.asked)
            for problem in problems {
                note("lag", .failed, problem.sentence, code: problem.symptom.code)
            }
            if areVisible, problems.isEmpty {
                note("lag", .ok, "\(counted(backlog.count, "input")) behind the newest checkpoints")
            }
        } catch LogError.permission {
            note("lag", .skipped, "this user may not read the inputs")
        }
    }

    private mutating func lookAtManagers(_ log: any EventLog, _ judgement: LogJudgement?)
        async throws
    {
        guard note(.ownership, .managers, of: judgement) else { return }
        let now = Timestamp(milliseconds: call.context.now())
        if try await LiveManagers.find(in: log, now: now).managers.isEmpty {
            note(
                "managers", .warning,
                "no manager has reported itself; start one with `muster manager`. A manager of version 0.1 "
                    + "may run nevertheless, because it does not report", code: .noManager)
        } else {
            note("managers", .ok, "`muster managers` lists them")
        }
    }

    private mutating func lookAtQuarantine(_ log: any EventLog) async throws {
        let count = try await log.quarantinedCount()
        if count == 0 { return note("quarantine", .ok, "the quarantine is empty") }
        note(
            "quarantine", .warning,
            "\(counted(count, "record")); `muster quarantine list` says why each is there")
    }
}
