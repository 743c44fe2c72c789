import MusterAPI
import MusterCommandLine
import MusterFindings
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterReading
import MusterRuntime
import MusterViews

/// `--watch`: a table that is updated continuously.
enum Watching {
    static let option = CommandOption(
        flag: "watch",
        summary:
            "keep running; a terminal shows a new table every second, a pipe gets one after each "
            + "change")

    /// Lists something of a cluster once, or until the command is stopped.
    ///
    /// A table on a terminal is redrawn in place. A pipe receives the result again when it changes;
    /// a change of relative times alone does not count.
    ///
    /// - Parameters:
    ///   - describesLists: whether `rows` asks for the whole description of the cluster.
    ///   - isUseful: for rows that can do without evidence, whether it is worth reading.
    ///   - rows: gets the overview of the cluster with its evidence, and the whole cluster.
    static func list<Rows: Collection>(
        _ call: Invocation, evidence depth: HeardMessages.Depth = .whole,
        describesLists: Bool = false, onlyIf isUseful: (@Sendable (ClusterState) -> Bool)? = nil,
        _ rows: @escaping (ClusterSnapshot, AnyCluster) -> Rows
    ) async throws -> ExitCode where Rows.Element: ResultConvertible {
        try await Query.run(call, describesLists: describesLists) { query in
            func table(of cluster: AnyCluster) async throws -> Rows {
                rows(
                    try await snapshot(of: cluster.overview, query, depth, onlyIf: isUseful),
                    cluster)
            }
            let id = try query.fold().id
            let first = try await table(of: query.fold())
            // A server has no standard error for each client.
            if SharedLog.current == nil, !call.readsCopy { try await query.sayIfBehind(id) }
            guard call.flag(option.name) else {
                try call.show(list: first)
                return .ok
            }
            try await query.follow { follower in
                var shown = first.compactMap { $0.resultValue }
                try redraw(shown, call)
                while !Task.isCancelled {
                    _ = try await follower.next(waitingUpTo: .seconds(1))
                    guard let current = follower.projection.reader.fold(of: id) else { continue }
                    let next = try await table(of: current).compactMap { $0.resultValue }
                    if isScreen(call) || next.map(\.lasting) != shown.map(\.lasting) {
                        try redraw(next, call)
                    }
                    shown = next
                }
            }
            return .ok
        }
    }

    private static func snapshot(
        of state: ClusterState, _ query: Query, _ depth: HeardMessages.Depth,
        onlyIf isUseful: (@Sendable (ClusterState) -> Bool)?
    ) async throws -> ClusterSnapshot {
        let now = max(query.present, state.at)
        guard isUseful?(state) ?? true else { return ClusterSnapshot(state, now: now) }
        do {
            let evidence = try await query.evidence(of: [state], depth, at: now)[state.id]
            var snapshot = ClusterSnapshot(state, evidence ?? Evidence(), now: now)
            if !state.changes.isEmpty || !state.seats.all.isEmpty {
                snapshot.missingManager = await query.missingManager()
            }
            return snapshot
        } catch LogError.permission where isUseful != nil {
            // This user may read only the journal.
            return ClusterSnapshot(state, now: now)
        }
    }

    private static func isScreen(_ call: Invocation) -> Bool {
        call.context.outputIsTerminal && call.context.environment["TERM"] != "dumb"
            && (call.output.form == .table || call.output.form == .wide)
    }

    private static func redraw(_ rows: [ResultValue], _ call: Invocation) throws {
        // Move to the upper left corner and clear the screen.
        if isScreen(call) {
            try call.context.writeOutput("\u{1B}[H\u{1B}[J")
        } else if call.output.form == .yaml {
            try call.context.writeOutput("---\n")
        }
        try call.show(rows: rows) { $0 }
    }
}

extension Query {
    /// Says that the state of a cluster lacks inputs that were there before the question.
    fileprivate func sayIfBehind(_ cluster: ClusterID) async throws {
        do {
            let backlog = try await Backlog.measure(self, only: log.partition(of: cluster))
            guard let oldest = backlog.oldest, oldest <= now, let sentence = backlog.sentence
            else { return }
            context.note("this answer is behind: \(sentence)")
        } catch LogError.permission {
            context.note("this answer may be behind: this user may not read the inputs")
        }
    }

    /// The problem that no manager reports. Nil also if that cannot be read; `status` reports that error.
    func missingManager() async -> Problem? {
        let now = Timestamp(milliseconds: context.now())
        guard let live = try? await LiveManagers.find(in: log, now: now), live.isMissing,
            let last = live.lastReport
        else { return nil }
        return Problem(
            .noManager, "no manager has reported since \(Messages.moment(last))",
            steps: ["start one with `muster manager`, or read the output of the one that runs"],
            since: last)
    }
}
