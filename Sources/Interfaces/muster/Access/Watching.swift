import MusterCommandLine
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
    static func list<Row: ResultObject>(
        _ call: Invocation, evidence depth: HeardMessages.Depth? = .whole,
        _ rows: @escaping (ClusterSnapshot) -> [Row]
    ) async throws -> ExitCode {
        try await Query.run(call) { query in
            let state = try query.cluster()
            let evidence =
                if let depth { try await query.evidence(of: state, depth) } else { Evidence() }
            var shown = rows(ClusterSnapshot(state, evidence, now: query.now))
            guard call.flag(option.name) else {
                try call.show(list: shown)
                return .ok
            }
            try await query.follow { follower in
                try redraw(shown, call)
                while !Task.isCancelled {
                    _ = try await follower.next(waitingUpTo: .seconds(1))
                    let snapshot = try await query.snapshot(
                        of: state.id, follower, evidence: depth)
                    guard let next = snapshot.map(rows) else { continue }
                    if isScreen(call) || next.resultValue?.lasting != shown.resultValue?.lasting {
                        try redraw(next, call)
                    }
                    shown = next
                }
            }
            return .ok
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
