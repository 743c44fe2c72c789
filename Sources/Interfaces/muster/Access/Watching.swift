import MusterCommandLine
import MusterFindings
import MusterLog
import MusterManager
import MusterModel
import MusterReading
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
    /// - Parameter isUseful: for rows that can do without evidence, whether it is worth reading.
    static func list<Row: ResultObject>(
        _ call: Invocation, evidence depth: HeardMessages.Depth = .whole,
        onlyIf isUseful: (@Sendable (ClusterState) -> Bool)? = nil,
        _ rows: @escaping (ClusterSnapshot) -> [Row]
    ) async throws -> ExitCode {
        try await Query.run(call) { query in
            let state = try query.cluster()
            var shown = rows(try await snapshot(of: state, query, depth, onlyIf: isUseful))
            guard call.flag(option.name) else {
                try call.show(list: shown)
                return .ok
            }
            try await query.follow { follower in
                try redraw(shown, call)
                while !Task.isCancelled {
                    _ = try await follower.next(waitingUpTo: .seconds(1))
                    guard let current = follower.state(of: state.id) else { continue }
                    let next = rows(try await snapshot(of: current, query, depth, onlyIf: isUseful))
                    if isScreen(call) || next.resultValue?.lasting != shown.resultValue?.lasting {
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

    private static func redraw(_ rows: [some ResultObject], _ call: Invocation) throws {
        // Move to the upper left corner and clear the screen.
        if isScreen(call) {
            try call.context.writeOutput("\u{1B}[H\u{1B}[J")
        } else if call.output.form == .yaml {
            try call.context.writeOutput("---\n")
        }
        try call.show(list: rows)
    }
}

extension Query {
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
