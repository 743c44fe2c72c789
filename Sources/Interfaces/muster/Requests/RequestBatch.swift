import MusterCommandLine
import MusterModel
import MusterRequests
import MusterRuntime
import MusterViews

/// The requests of one command, such as `muster remove n3 n4`.
enum RequestBatch {
    /// Sends a request for each action and prints the outcomes: one after another, up to the first
    /// that fails.
    ///
    /// - Returns: the exit code of the first failure.
    static func run(_ call: Invocation, _ actions: [Request.Action]) async throws -> ExitCode {
        let sent = SentRequests()
        let timeout = call.duration(CommonOptions.timeout.name) ?? .seconds(30)
        let limit = call.flag("no-wait") ? nil : timeout
        let isAlone = actions.count == 1
        let runs = try actions.map { action in
            RequestRun(
                call: call, request: try RequestOptions.request(call, action, isAlone: isAlone),
                limit: limit, showsProgress: isAlone, sent: sent)
        }
        let isWaiting = limit != nil && !call.flag("dry-run")
        // A live line may be visible on the terminal.
        let start: EscapedText = call.context.errorIsTerminal ? "\n" : ""
        let watch = isWaiting ? call.endOnSignal { start + sent.words } : nil
        defer { watch?.end() }
        var outcomes: [RequestOutcome] = []
        // New nodes may have to wait for each other.
        let areSentTogether = if case .add? = actions.first { true } else { false }
        if call.flag("dry-run"), let first = runs.first {
            outcomes = try await first.dryRun(
                followedBy: Array(runs.dropFirst()), areSentTogether: areSentTogether)
        } else if areSentTogether {
            outcomes = try await together(runs)
        } else {
            for run in runs where outcomes.allSatisfy({ $0.exitCode == .ok }) {
                if run.request.action.asksForPermit, isWaiting {
                    let permit = PatientPermitRequest(
                        run: run, patience: RequestOptions.patience(of: call))
                    outcomes.append(try await permit.outcome())
                } else {
                    outcomes.append(try await run.outcome())
                }
            }
        }
        try show(outcomes, call)
        let rest = runs.dropFirst(outcomes.count).compactMap { $0.request.action.node?.text }
        if !rest.isEmpty {
            let names = EscapedText.joined(rest.map { EscapedText($0) }, by: " ")
            call.output.note("not requested after this problem: \(names)")
        }
        return outcomes.first { $0.exitCode != .ok }?.exitCode ?? .ok
    }

    private static func together(_ runs: [RequestRun]) async throws -> [RequestOutcome] {
        try await withThrowingTaskGroup(of: (Int, RequestOutcome).self) { group in
            for (index, run) in runs.enumerated() {
                group.addTask { (index, try await run.outcome()) }
            }
            var found: [(index: Int, outcome: RequestOutcome)] = []
            for try await (index, outcome) in group { found.append((index, outcome)) }
            return found.sorted { $0.index < $1.index }.map(\.outcome)
        }
    }

    /// Prints separate results for people, and one value for programs.
    private static func show(_ outcomes: [RequestOutcome], _ call: Invocation) throws {
        switch call.output.form {
        case .table, .wide, .name:
            if call.context.takeResult != nil { break }
            for (index, outcome) in outcomes.enumerated() {
                if index > 0, call.output.form != .name { try call.output.print("") }
                if call.output.form == .name, outcome.exitCode != .ok {
                    call.output.note(EscapedText(outcome.sentence))
                    // A script would take the name for that of its permit.
                    if outcome.request.action.asksForPermit { continue }
                }
                let isBrief = call.output.form == .table && outcome.word == .completed
                try call.show(isBrief ? outcome.brief : outcome)
            }
            return
        case .json, .jsonl, .yaml, .csv: break
        }
        guard var first = outcomes.first else { return }
        first.others = Array(outcomes.dropFirst())
        try call.show(first)
    }
}
