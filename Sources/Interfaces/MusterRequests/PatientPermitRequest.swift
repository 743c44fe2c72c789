import MusterCommandLine
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRemote
import MusterRuntime
import MusterState
package import MusterViews

/// Asks for a permit to stop a node.
///
/// Programs ask again and again while it is not their turn. So a request is sent only if a dry run does
/// not refuse it for good, and such refusals do not fill the journal.
package struct PatientPermitRequest {
    let run: RequestRun
    /// How long it asks again after a refusal.
    let patience: Duration

    package init(run: RequestRun, patience: Duration) {
        self.run = run
        self.patience = patience
    }

    /// How long the transfers of leaderships delay the answer at most.
    private static let transferLimit = Duration.seconds(10)
    /// How long the refusal of a request may take to be read, after its validity has ended.
    private static let answerDelay = Duration.seconds(3)
    /// The longest pause after a refusal that the journal records, such as a veto of the engine.
    private static let pauseMax = Duration.seconds(15)

    /// Only the outcome `completed` allows the stop. The id of its request is that of the permit.
    ///
    /// - Throws: an error if no manager answers. An HTTP client could take "accepted" for a yes.
    package func outcome() async throws -> RequestOutcome {
        let end = ContinuousClock.now + patience
        var said: String?
        var pause = Duration.seconds(1)
        while true {
            let reason: String
            do {
                let outcome = try await attempt()
                guard outcome.exitCode == .conflict, let refusal = outcome.refusal,
                    ![.outOfRange, .changed, .superseded, .nameTaken].contains(refusal.code),
                    .now < end
                else { return outcome }
                reason = refusal.sentence + (outcome.background.map { "; " + $0 } ?? "")
                pause = outcome.sequence == nil ? .seconds(1) : min(pause * 2, Self.pauseMax)
            } catch let error as CommandError where error.exitCode == .unreachable && .now < end {
                reason = error.message.text
            }
            // Ages in a sentence change with every attempt.
            let essence = reason.filter { !$0.isNumber }
            if essence != said { run.requester.context.note("waiting: \(reason)") }
            said = essence
            try await Task.sleep(for: min(pause, max(.seconds(1), end - .now)))
        }
    }

    private func attempt() async throws -> RequestOutcome {
        let foreseen = try await run.requester.withQuery(for: .read) { query in
            let look = try await query.snapshot(of: try query.cluster())
            var request = fresh(in: look.state)
            // A server puts the name of the credential into the request.
            request.principal =
                try await (query.log as? RemoteLog)?.owner()?.name ?? request.principal
            return RequestOutcome.dryRun(
                request, look.state, look.evidence ?? Evidence(),
                at: max(look.healthTime, look.state.at), namesCluster: query.namesCluster)
        }
        if foreseen.isRefusedForGood { return foreseen }
        let request = foreseen.request
        let outcome = try await RequestRun(
            request, from: run.requester, limit: request.validFor + Self.answerDelay,
            isDry: run.isDry, sent: run.sent
        ).outcome()
        if outcome.word == .unanswered {
            try await takeBack(request)
            throw CommandError(
                .unreachable, "no manager has answered, so the node may not stop",
                advice: "see `muster managers`")
        }
        if outcome.word == .completed { try await waitForTransfers(of: request) }
        return outcome
    }

    /// A slow manager may still grant the permit, which nobody would use or end.
    private func takeBack(_ request: Request) async throws {
        guard let node = request.action.node, let name = request.claimName else { return }
        var release = Request(
            id: .random(), principal: request.principal,
            reason: "the answer has not arrived in time", validFor: Claim.lengthMax, onlyAt: nil,
            overrides: [], action: .named(name, .release(node: node)))
        release.permit = request.id
        _ = try await RequestRun(release, from: run.requester, limit: nil, isDry: false).outcome()
    }

    /// The request with an unused id, because an earlier answer says nothing about now. It is valid
    /// only while somebody waits for it.
    private func fresh(in state: ClusterState) -> Request {
        var request = run.request
        request.validFor = min(request.validFor, run.limit ?? request.validFor)
        let hasPermit = state.nodes.hasValue { $0.permits?[request.id] != nil }
        if hasPermit || state.waitingRequest(request.id) != nil
            || state.requests.contains(where: { $0.id == request.id })
        {
            request.id = RequestID.random()
        }
        return request
    }

    private func waitForTransfers(of request: Request) async throws {
        let end = ContinuousClock.now + Self.transferLimit
        while .now < end {
            // The stop is allowed also if the log fails now.
            let state = try? await run.requester.withQuery(for: .read) {
                try $0.cluster()
            }
            guard state?.changes.hasValue({ $0.correlation == request.id.text }) == true else {
                return
            }
            try await Task.sleep(for: .milliseconds(200))
        }
    }
}
