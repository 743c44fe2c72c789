import MusterCommandLine
import MusterJournal
import MusterModel
import MusterReading
import MusterRuntime
import MusterVerdicts
import MusterViews
import MusterWire

struct AuditView: ResultObject {
    private let audit: JournalAudit
    private let scope: AuditScope
    private let place: (Position) -> String
    var elapsed: Duration = .zero

    /// - Parameter place: returns the name of a place in the journal.
    /// - Throws: an error if neither the journal nor a stored head has the cluster that `--cluster` names.
    init(
        _ audit: JournalAudit, _ scope: AuditScope, _ call: Invocation,
        place: @escaping (Position) -> String
    ) throws {
        if let name = try AuditScope.cluster(call),
            audit.reader.index(of: name) == nil, audit.reader.rootless[name] == nil,
            !audit.findings.contains(where: { $0.cluster == name })
        {
            throw Query.unknown(name)
        }
        self.audit = audit
        self.scope = scope
        self.place = place
    }

    /// The time of the newest decision that was checked.
    var end: Timestamp { audit.reader.clusters.map(\.fold.at).max() ?? .zero }

    var verdict: AuditVerdict { AuditVerdict(audit.found) }

    /// Prints on standard error what the result leaves out, and what the auditor can do.
    func advise(_ call: Invocation) {
        let found = audit.found
        if found.count > found.kept.count {
            call.output.note("only \(found.kept.count) of \(found.count) findings are shown")
        }
        if let unread = found.kept.first(where: { $0.kind == .unread })?.cluster {
            call.output.note(
                "warning: not all stored heads were checked, such as that of \(unread.text)")
        }
        // No flag mends a journal that has other faults too.
        guard found.kept.allSatisfy({ $0.isHarmless || $0.acceptable != nil }) else { return }
        for concession in AuditFinding.Concession.allCases where found.needed.contains(concession) {
            call.output.note(concession.advice)
        }
    }

    static let form = ResultForm<AuditView>([
        .init("verdict", "the result in short", tones: AuditVerdict.tones) { $0.verdict },
        .init("checked", "what the verdict is about") { $0.scope.checked(by: $0.audit) },
        .init("end", "how far the end of the journal is proved") { $0.scope.end(in: $0.audit) },
        .init("records", "number of journal records") { $0.audit.recordCount },
        .init("accepted", "records that extend the chain of their cluster") {
            $0.audit.reader.acceptedCount
        },
        .init("decided", "records whose decisions were repeated", title: "repeated decisions") {
            $0.audit.decidedCount
        },
        .init("void", "records that extend no chain, and therefore have no effect") {
            $0.audit.voidCounts.values.reduce(0, +)
        },
        .init(
            "inputs", "the inputs and their decisions; only if the input topics were read",
            .facts("inputs")
        ) { $0.audit.inputCounts },
        .init("elapsed", "the duration", title: "time") { $0.elapsed },
        .init("rate", "records per second", .wide, title: "records per second") {
            $0.audit.recordCount * 1000 / UInt64(max(1, $0.elapsed.milliseconds))
        },
        .init(
            "findings", "the findings, in the order of reading",
            .table("findings", empty: "no findings")
        ) { view in view.audit.findings.map { Finding($0, view.place) } },
        .init(
            "voids", "the void records, by kind", .table("void records", empty: "no void records")
        ) { view in
            VoidKind.allCases.compactMap { VoidRecords($0, view.audit, view.place) }
        },
        .init("clusters", "the clusters, by name", .table("clusters", empty: "no clusters")) {
            view in
            view.audit.reader.sorted.map { cluster in
                let findings = view.audit.findings.count { $0.cluster == cluster.fold.id }
                return Cluster(cluster: cluster, findings: findings)
            }
        },
    ])

    private struct Cluster: ResultObject {
        let cluster: JournalReader.Cluster
        let findings: Int

        static let form = ResultForm<Cluster>([
            .init("cluster", "the cluster's name") { $0.cluster.fold.id },
            .init("partition", "the journal partition of the cluster", .wide) {
                $0.cluster.partition
            },
            .init("seq", "the number of the newest decision") { $0.cluster.fold.head.sequence },
            .init("at", "the time of that decision", title: "decided") { $0.cluster.fold.at },
            .init("hash", "the hash of that decision's record", .hidden) {
                $0.cluster.fold.head.hash
            },
            .init("findings", "number of findings") { $0.findings },
            .init("head", "the head for --expect; save it outside of the log") {
                ExpectedHeads.text($0.cluster.fold.id, $0.cluster.fold.head)
            },
        ])
    }
}

extension InputCounts: ResultObject {
    static let form = ResultForm<InputCounts>([
        .init("checked", "inputs that are still in their topics") { $0.seen },
        .init("decided", "inputs with a decision") { $0.decided },
        .init("silent", "inputs that led to no decision", title: "without effect") { $0.silent },
        .init(
            "unproved",
            "inputs that cannot be checked, because their decision depended on heartbeats or on the "
                + "rules of an earlier version"
        ) {
            $0.unproved
        },
        .init("unreadable", "inputs in quarantine", .wide, title: "in quarantine") {
            $0.unreadable
        },
        .init("pending", "inputs that no manager has processed yet") { $0.pending },
        .init("skipped", "inputs that were skipped") { $0.skipped },
        .init("gone", "inputs that retention has deleted", title: "deleted") { $0.gone },
        .init("leftOut", "input partitions that were not read, as for --cluster", title: "not read")
        { counts in counts.leftOut.map { "\($0.topic.name)/\($0.partition)" } },
    ])
}

private struct VoidRecords: ResultObject {
    let kind: VoidKind
    let count: UInt64
    let places: [String]

    init?(_ kind: VoidKind, _ audit: JournalAudit, _ place: (Position) -> String) {
        guard let count = audit.voidCounts[kind] else { return nil }
        self.kind = kind
        self.count = count
        places = (audit.voids[kind] ?? []).map(place)
    }

    static let form = ResultForm<VoidRecords>([
        .init("kind", "the reason why the records are void") { $0.kind },
        .init("count", "number of records") { $0.count },
        .init("meaning", "the description of the reason") { $0.meaning },
        .init("places", "the places of the first records") { $0.places },
    ])

    private var meaning: String {
        switch kind {
        case .lostRace: "another record was accepted in their place"
        case .repeated: "they are duplicates of earlier records"
        case .orphan: "they extend a record that does not exist"
        case .homeless: "they belong to no chain of this partition"
        case .header: "they are headers after the first one of their partition"
        case .noRecord: "they are no journal records"
        }
    }
}

private struct Finding: ResultObject {
    private let finding: AuditFinding
    private let place: String?

    init(_ finding: AuditFinding, _ place: (Position) -> String) {
        self.finding = finding
        self.place = finding.position.map {
            $0.partition.topic == .journal ? place($0) : $0.description
        }
    }

    static let form = ResultForm<Finding>([
        .init("place", "the place: TOPIC/PARTITION/OFFSET, or FILE:LINE") { $0.place },
        .init("kind", "the kind of finding") { $0.finding.kind },
        .init("cluster", "the cluster's name") { $0.finding.cluster },
        .init("seq", "the number of the decision") { $0.finding.sequence },
        .init("accepted", "true if an auditor has accepted it; otherwise absent") {
            $0.finding.isAccepted ? true : nil
        }.unlessAllLackIt,
        .init("sentence", "the description of the finding", title: "description") { $0.sentence },
        .init("recorded", "the recorded events, as JSON", .hidden) {
            $0.finding.recorded.map(json)
        },
        .init("decided", "the events of the repeated decision, as JSON", .hidden) {
            $0.finding.decided.map(json)
        },
        .init("manager", "the process that wrote the record", .wide) { $0.finding.manager?.id },
        .init("version", "the version of that process", .wide) { $0.finding.manager?.version },
    ])

    private var sentence: String {
        let (recorded, decided) = (finding.recorded, finding.decided)
        guard finding.kind == .decidedOtherwise else {
            return finding.sentence + (decided.isEmpty ? "" : ": \(Self.words(decided))")
        }
        var sentence =
            finding.sentence + "; recorded: \(Self.words(recorded)); now: \(Self.words(decided))"
        if let version = finding.manager?.version, version != Table.program.version {
            sentence += "; this is version \(Table.program.version)"
        }
        // Different events may have the same text.
        if recorded.map(Messages.sentence) == decided.map(Messages.sentence),
            let pair = zip(recorded, decided).first(where: { $0 != $1 })
        {
            sentence += "; recorded JSON: \(Self.json(pair.0)); new JSON: \(Self.json(pair.1))"
        }
        return sentence
    }

    private static func words(_ events: [Event]) -> String {
        if events.isEmpty { return "nothing" }
        let shown = events.prefix(3).map { Messages.sentence($0) }
        let rest = events.count > 3 ? " and \(events.count - 3) more" : ""
        return shown.joined(separator: ", ") + rest
    }

    private static func json(_ event: Event) -> String {
        String(decoding: event.json(), as: UTF8.self)
    }
}
