import MusterCommandLine
import MusterJournal
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRequests
import MusterRuntime
import MusterViews
import MusterWire

/// `rebase`: lets a cluster continue after a record of its chain that cannot be read.
///
/// This is not a request, because the managers of a stopped cluster would not decide it. The
/// command itself appends the next record of the chain, which changes nothing except that it names
/// the skipped record.
enum RebaseCommand {
    static let command = Command(
        "rebase", "skip a damaged journal record or lost inputs, so that a cluster can continue",
        discussion: """
            A cluster stops at a record of its chain that cannot be read. With --past, the command \
            continues the chain after this record, as if the record had no events. The events and \
            commands of that decision are lost. If there is a copy of the log, restore the record \
            instead. Use this command only for damaged records. For records of a newer version, \
            use the newer version of Muster.

            Managers stop if inputs were deleted from the log before they were processed, by \
            retention or because the topic was created again. The last log line of a manager names \
            the partition and the next available offset. With --lost, the command gives these \
            inputs up and records the loss in the journal of every affected cluster. If there is a \
            copy of the topic, restore it instead.
            """,
        examples: [
            .init(
                "rebase --past 1843:2d71…4881 --reason \"bad disk\"",
                "skip the damaged record that `status` names"),
            .init(
                "rebase --lost events/0:812 --reason \"retention was too short\"",
                "give up the lost inputs that the manager names"),
        ],
        options: [
            CommandOption(
                "cluster", "c", value: "CLUSTER", .listed(by: ["clusters"]),
                "the cluster to continue with --past; default: the one that is stopped",
                isSetting: true),
            CommandOption(
                "past", value: "SEQ:HASH", .text,
                "the newest record of the chain, as printed by `muster status`"),
            CommandOption(
                "lost", value: "TOPIC/PARTITION:NEXT", .text,
                "the lost inputs: all before the offset NEXT; separate several by commas"),
            CommonOptions.reason, CommonOptions.principal,
            CommandOption(flag: "dry-run", summary: "print the change and write nothing"),
        ],
        exitCodes: [.notFound, .conflict, .notPermitted],
        result: .page(RebaseResult.self, name: "seq")
    ) { call in
        if call.flag("dry-run") {
            return try await call.withLog(for: .read) { try await run(call, $0) }
        }
        return try await call.withExistingLog { try await run(call, $0) }
    }

    private static func run(_ call: Invocation, _ log: any EventLog) async throws -> ExitCode {
        guard let lost = call.text("lost") else { return try await pass(call, log) }
        if call.text("past") != nil {
            throw CommandError.usage("--past and --lost cannot be used together")
        }
        return try await LostInputsRecovery(call: call, log: log).run(lost)
    }

    private static func pass(_ call: Invocation, _ log: any EventLog) async throws -> ExitCode {
        let query = try await Query(call, log)
        let past = try head(call)
        let stopped = try stopped(query)
        let state = stopped.state
        guard let beyond = stopped.beyond, beyond == past else {
            let newest = stopped.beyond.map { JournalTrouble.text($0) } ?? "none"
            throw CommandError(
                .conflict,
                """
                the newest record of the chain of cluster "\(state.id.text)" is \
                \(EscapedText(trusted: newest)), \
                not \(EscapedText(trusted: JournalTrouble.text(past)))
                """,
                advice: "check the record with `muster status` before you skip it")
        }
        let decision = try decision(
            call, .skipped(past.sequence, past.hash, reason: call.text("reason") ?? ""),
            at: max(state.at, query.newest ?? state.at))
        let isDry = call.flag("dry-run")
        let position = isDry ? nil : try await append(decision, past, stopped, log)
        let sequence = past.sequence.next
        let sentence =
            isDry
            ? "decision \(sequence) of cluster \(state.id.text) would skip the damaged "
                + "\(past.sequence); nothing was changed"
            : "decision \(sequence) of cluster \(state.id.text) skips the damaged "
                + "\(past.sequence); managers continue after it"
        try call.show(
            RebaseResult(cluster: state.id, sentence: sentence, past: past, position: position))
        return .ok
    }

    /// Creates a decision of this command. It has a cause but no events.
    static func decision(
        _ call: Invocation, _ cause: ManagerCause, at moment: Timestamp
    ) throws -> Decision {
        Decision(
            at: moment, cause: .manager(cause), considered: [], evidence: nil,
            principal: try RequestOptions.principal(call), correlation: "",
            manager: ManagerIdentity(
                id: Identifier(high: .random(in: 0...(.max)), low: .random(in: 0...(.max))),
                version: Table.program.version),
            events: [])
    }

    static func append(
        _ decision: Decision, _ past: Head, _ cluster: JournalReader.Cluster, _ log: any EventLog
    ) async throws -> Position {
        let record = JournalRecord(JournalEnvelope(extending: past, of: cluster.state.id), decision)
        let bytes = record.bytes
        let outgoing = record.outgoing(value: bytes, hash: SHA256.hash(of: bytes))
        return try await log.append(outgoing, to: cluster.partition).position
    }

    /// Returns the cluster that has stopped at a damaged record.
    private static func stopped(_ query: Query) throws -> JournalReader.Cluster {
        let name = query.scope.cluster
        let all = query.projection.reader.sorted.filter { name == nil || $0.state.id == name }
        if all.isEmpty, let name { throw Query.unknown(name) }
        let found = all.filter { $0.stopped != nil }
        guard found.count == 1, let only = found.first else {
            throw CommandError(
                .conflict,
                found.isEmpty
                    ? "no cluster is stopped by a record that cannot be read"
                    : "several clusters are stopped: choose one with --cluster",
                advice: "`muster status` names the record")
        }
        guard case .damaged? = only.stopped else {
            throw CommandError(
                .conflict,
                """
                the next record of cluster "\(only.state.id.text)" \
                \(EscapedText(trusted: only.stopped?.description ?? ""))
                """,
                advice: "only damaged records can be skipped")
        }
        return only
    }

    private static func head(_ call: Invocation) throws -> Head {
        let text = call.text("past") ?? ""
        let parts = text.split(separator: ":", omittingEmptySubsequences: false)
        if text.isEmpty {
            throw CommandError.usage(
                "--past SEQ:HASH or --lost TOPIC/PARTITION:NEXT is missing",
                advice:
                    "`muster status` names a damaged record, and the last log line of a manager "
                    + "names lost inputs")
        }
        guard parts.count == 2, let sequence = UInt64(parts[0]), sequence > 0,
            let hash = Hash(hex: String(parts[1]))
        else {
            throw CommandError.usage(
                "--past needs SEQ:HASH, a number and 64 hex digits, not \"\(text)\"",
                advice: "`muster status` names the record")
        }
        return Head(sequence: SequenceNumber(sequence), hash: hash)
    }
}

struct RebaseResult: ResultObject {
    var cluster: ClusterID?
    let sentence: String
    var past: Head?
    var lost: String?
    var position: Position?
    var decisions: [LostInputsDecision] = []

    static let form = ResultForm<RebaseResult>([
        .init("cluster", "the cluster's name", .hidden) { $0.cluster },
        .init("sentence", "the description of the change, also for --dry-run", .lines) {
            $0.sentence
        },
        .init("past", "the skipped record: SEQ:HASH") { $0.past.map(JournalTrouble.text) },
        .init("lost", "the lost inputs: TOPIC/PARTITION:FROM-NEXT, separated by commas") {
            $0.lost
        },
        .init("seq", "the decision that continues the chain", title: "decision") {
            $0.past?.sequence.next
        },
        .init("topic", "the topic of the decision's record", .hidden) {
            $0.position?.partition.topic.name
        },
        .init("partition", "the partition of that record", .hidden) {
            $0.position?.partition.partition
        },
        .init("offset", "the offset of that record", .hidden) { $0.position?.offset },
        .init("decisions", "the decisions that record the loss of inputs", .table(nil)) {
            $0.decisions
        },
    ])
}
