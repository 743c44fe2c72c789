import MusterCommandLine
import MusterCore
import MusterLogChoice
import MusterModel
import MusterRuntime
import MusterViews

/// Asks whether a node may stop now. Programs ask again and again, so a request is sent only if a dry
/// run allows it, and neither refusals nor repetitions fill the journal.
struct StopGate {
    let run: RequestRun
    /// How long it asks again after a refusal.
    let patience: Duration

    static let untilBack = CommandOption(
        flag: "until-back",
        summary: "ask whether the node may stop now; the hold ends when it has caught up again")
    static let wait = CommandOption(
        flag: "wait",
        summary: "with --until-back: ask until the node may stop, for an hour or for --timeout")

    /// How long the transfers of leaderships delay the answer at most.
    private static let transferLimit = Duration.seconds(10)

    /// How long the command waits for its turn.
    static func patience(of call: Invocation) -> Duration {
        guard call.flag(wait.name) else { return .zero }
        let option = CommonOptions.timeout.name
        if case .builtIn = call.configuration[option].origin { return .seconds(3600) }
        return call.duration(option) ?? .zero
    }

    /// Only the outcome `completed` allows the stop.
    ///
    /// - Throws: an error if no manager answers. An HTTP client could take "accepted" for a yes.
    func outcome() async throws -> RequestOutcome {
        let end = ContinuousClock.now + patience
        var said: String?
        while true {
            let reason: String
            do {
                let outcome = try await attempt()
                guard outcome.exitCode == .conflict, let refusal = outcome.refusal,
                    ![.outOfRange, .changed].contains(refusal.code), .now < end
                else { return outcome }
                reason = refusal.sentence
            } catch let error as CommandError where error.exitCode == .unreachable && .now < end {
                reason = error.message.text
            }
            // Ages in a sentence change with every attempt.
            let essence = reason.filter { !$0.isNumber }
            if essence != said { run.call.output.note("waiting: \(reason)") }
            said = essence
            try await Task.sleep(for: .seconds(1))
        }
    }

    private func attempt() async throws -> RequestOutcome {
        let (request, foreseen) = try await run.call.withLog(for: .read) { log in
            let query = try await Query(run.call, log)
            let look = try await query.snapshot(of: try query.cluster())
            let request = fresh(in: look.state)
            let outcome = RequestOutcome.dryRun(
                request, look.state, look.evidence ?? Evidence(),
                at: max(look.healthTime, look.state.at), namesCluster: query.namesCluster)
            return (request, outcome)
        }
        if foreseen.word == .rejected { return foreseen }
        // Every other proof knows the hold already.
        if foreseen.isIdle {
            var repeated = RequestOutcome(cluster: foreseen.cluster, request: request, .completed)
            repeated.isIdle = true
            return repeated
        }
        let outcome = try await RequestRun(
            call: run.call, request: request, limit: request.validFor, sent: run.sent
        ).outcome()
        if outcome.word == .unanswered {
            throw CommandError(
                .unreachable, "no manager has answered, so the node may not stop",
                advice: "see `muster managers`")
        }
        if outcome.word == .completed { try await waitForTransfers(of: request) }
        return outcome
    }

    /// The request with an unused id, because an earlier answer says nothing about now. It is valid
    /// only while somebody waits for it.
    private func fresh(in state: ClusterState) -> Request {
        var request = run.request
        request.validFor = min(request.validFor, run.limit ?? request.validFor)
        if state.requests.contains(where: { $0.id == request.id }) {
            request.id = RequestOptions.randomID()
        }
        return request
    }

    private func waitForTransfers(of request: Request) async throws {
        let end = ContinuousClock.now + Self.transferLimit
        while .now < end {
            // The stop is allowed also if the log fails now.
            let state = try? await run.call.withLog(for: .read) {
                try await Query(run.call, $0).cluster()
            }
            guard state?.changes.hasValue({ $0.correlation == request.id.text }) == true else {
                return
            }
            try await Task.sleep(for: .milliseconds(200))
        }
    }
}
