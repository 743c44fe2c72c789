internal import MusterCommandLine
internal import MusterModel
internal import MusterRequests
internal import MusterRuntime
internal import MusterViews

extension Cluster {
    /// Runs `work` when a node may stop, and waits until that node is healthy again.
    ///
    /// ```swift
    /// try await orders.withStopPermit(of: "n3", named: "ticket-4711", as: "ops") {
    ///     try await restart("n3")
    /// }
    /// ```
    ///
    /// If `work` throws, the permit stays until it expires, because nobody knows what the work has ordered.
    /// Another call with the same name continues with that permit.
    ///
    /// - Parameters:
    ///   - node: the node that `work` may stop, any number of times.
    ///   - name: stands for this piece of work.
    ///   - principal: the owner of the permit.
    ///   - lasting: after this time, the permit expires and `work` is cancelled.
    ///   - settling: how long the node has to stay healthy after the work.
    ///   - patience: how long to ask again after refusals.
    ///   - work: runs at most once.
    /// - Returns: the result of `work`.
    /// - Throws: `Answer.Refusal` if the node may not stop or does not return, `ClientError`, and errors of `work`.
    public func withStopPermit<Result: Sendable>(
        of node: String, named name: String, as principal: String,
        lasting: Duration = .seconds(3600),
        settling: Duration = .seconds(30), waitingUpTo patience: Duration = .seconds(3600),
        _ work: @escaping @Sendable () async throws -> Result
    ) async throws -> Result {
        let node: NodeID = try ClientError.name(node, "node")
        let name: RequestID = try ClientError.name(name, "claim")
        let end = try await permit(
            .init(
                .named(name, .permit(node: node, lasting: lasting)), because: "",
                as: principal), patience)
        let left = min(lasting, end - Timestamp(milliseconds: SystemClock.wallMilliseconds()))
        guard left > .zero else {
            throw ClientError.unavailable("the permit has expired before the work could begin")
        }
        let result = try await ServiceCall.cancelled(after: left, work)
        let finish = MusterModel.Request.Action.named(
            name, .finish(node: node, settling: settling, needsBoot: false))
        switch try await ask(.init(finish, because: "", as: principal), waitingUpTo: lasting)
            .outcome
        {
        case .completed: return result
        case .rejected(let refusal), .failed(let refusal): throw refusal
        case .unanswered, .accepted:
            throw ClientError.unavailable("no manager has seen \(node) healthy again")
        }
    }

    /// - Returns: the expiry of the permit.
    private func permit(_ request: MusterModel.Request, _ patience: Duration) async throws
        -> Timestamp
    {
        let run = RequestRun(
            request, from: ClientRequester(cluster: self), limit: request.validFor, isDry: false)
        do {
            let outcome = try await ClientError.translating {
                try await PatientPermitRequest(run: run, patience: patience).outcome()
            }
            if let refusal = outcome.refusal { throw Answer.Refusal(refusal) }
            guard let grant = outcome.grant else { throw ClientError.unavailable(outcome.sentence) }
            return grant.permit.claim.until
        } catch let error as CommandError {
            throw error.exitCode == .unreachable
                ? ClientError.unavailable(error.message.text) : .invalid(error.message.text)
        }
    }
}
