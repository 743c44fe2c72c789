import MusterCommandLine
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterRequests
import MusterRuntime
import MusterViews
import MusterWire

/// `rebase --lost`: gives up inputs that were deleted from the log, so that managers continue.
///
/// The arguments are compared with the log: only inputs that stop a manager can be given up. First
/// each affected cluster gets a record, then the checkpoint is moved. An interrupted command can be
/// repeated.
struct LostInputsRecovery {
    let call: Invocation
    let log: any EventLog
    private var isDry: Bool { call.flag("dry-run") }

    /// - Parameter names: the inputs as a manager names them: `TOPIC/PARTITION:NEXT`, separated by
    ///   commas.
    func run(_ names: String) async throws -> ExitCode {
        var all: [(lost: LostInputs, decisions: [LostInputsDecision])] = []
        for name in names.split(separator: ",", omittingEmptySubsequences: false) {
            all.append(try await giveUp(String(name), after: all.map(\.lost)))
        }
        try call.show(result(all))
        return .ok
    }

    /// - Parameter before: the inputs that this run has already given up, or would have.
    private func giveUp(
        _ name: String, after before: [LostInputs]
    ) async throws -> (LostInputs, [LostInputsDecision]) {
        let projection = try await ProjectionLoader().load(log)
        let lost = try find(name, try await LostInputs.all(in: projection, of: log))
        let partitions = Int32(clamping: projection.reader.header?.partitions ?? 1)
        let share = lost.place.partition % partitions
        let affected = projection.reader.sorted.filter { lost.concern($0, share: share) }
        if let stopped = affected.first(where: { $0.stopped != nil }) {
            throw CommandError(
                .conflict,
                "cluster \"\(stopped.state.id.text)\" is stopped and cannot record the loss",
                advice: "`muster status` shows the reason; solve this problem first")
        }
        var decisions: [LostInputsDecision] = []
        for cluster in affected {
            let count =
                isDry
                ? before.count { $0.concern(cluster, share: $0.place.partition % partitions) } : 0
            decisions.append(
                try await record(cluster, lost, newest: projection.newest, after: count))
        }
        if !isDry { try await move(projection.checkpoints, lost, share) }
        return (lost, decisions)
    }

    private func find(_ name: String, _ all: [LostInputs]) throws -> LostInputs {
        let parts = name.split(separator: ":", omittingEmptySubsequences: false)
        let place = parts[0].split(separator: "/", omittingEmptySubsequences: false)
        guard parts.count == 2, place.count == 2, UInt64(parts[1]) != nil, Int32(place[1]) != nil,
            let topic = Topic(name: String(place[0])), topic == .events || topic == .requests
        else {
            throw CommandError.usage(
                "--lost needs TOPIC/PARTITION:NEXT, like events/0:812, not \"\(name)\"",
                advice: "the last log line of a manager names this value")
        }
        if let found = all.first(where: { $0.name == name }) { return found }
        let names = all.map(\.name).joined(separator: ", ")
        throw CommandError(
            .conflict,
            all.isEmpty
                ? "no inputs are lost, so managers can continue"
                : "the lost inputs are \(EscapedText(trusted: names)), not \"\(name)\"",
            advice: "check what happened to the topic before you give inputs up")
    }

    private func record(
        _ cluster: JournalReader.Cluster, _ lost: LostInputs, newest: Timestamp?, after count: Int
    ) async throws -> LostInputsDecision {
        let state = cluster.state
        var place: Position?
        if !isDry {
            let decision = try RebaseCommand.decision(
                call,
                .inputsLost(
                    lost.place, from: lost.from, next: lost.next,
                    reason: call.text("reason") ?? ""),
                at: max(state.at, newest ?? state.at))
            place = try await RebaseCommand.append(decision, state.head, cluster, log)
        }
        return LostInputsDecision(
            cluster: state.id,
            sequence: SequenceNumber(state.head.sequence.next.value + UInt64(count)),
            offset: place?.offset)
    }

    /// Moves the checkpoint, so that the next manager begins at the first input that is left.
    private func move(
        _ checkpoints: [Checkpoint], _ lost: LostInputs, _ share: Int32
    ) async throws {
        guard var checkpoint = checkpoints.first(where: { $0.partition == share }) else { return }
        checkpoint.positions[lost.place] = lost.next
        checkpoint.marks[lost.place] = nil
        _ = try await log.append(checkpoint.outgoing(), to: share)
    }

    private func result(
        _ all: [(lost: LostInputs, decisions: [LostInputsDecision])]
    ) -> RebaseResult {
        let sentences = all.map { lost, _ in
            isDry
                ? "inputs of \(lost.place) from \(lost.from) on would be given up, and managers "
                    + "would continue at \(lost.next)"
                : "inputs of \(lost.place) from \(lost.from) on are given up; managers continue at "
                    + "\(lost.next)"
        }
        let lost = all.map { lost, _ in "\(lost.place):\(lost.from)-\(lost.next)" }
        return RebaseResult(
            sentence: sentences.joined(separator: "; ") + (isDry ? "; nothing was changed" : ""),
            lost: lost.joined(separator: ","), decisions: all.flatMap(\.decisions))
    }
}

/// The decision of a cluster that records the loss of inputs.
struct LostInputsDecision: ResultObject {
    let cluster: ClusterID
    let sequence: SequenceNumber
    /// Nil for a dry run.
    let offset: Offset?

    static let form = ResultForm<LostInputsDecision>([
        .init("cluster", "the cluster's name") { $0.cluster },
        .init("seq", "the number of the decision", title: "decision") { $0.sequence },
        .init("offset", "the offset of the decision's record", .hidden) { $0.offset },
    ])
}
