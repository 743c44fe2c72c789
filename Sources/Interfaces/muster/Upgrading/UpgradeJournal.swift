import MusterCommandLine
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRequests
import MusterRuntime
import MusterViews

/// The requests of one upgrade, and what the journal says about them.
///
/// The permits of each run have the name `upgrade-ID@RUN`. A node is done when the request with the id
/// `upgrade-ID-NODE-done` has completed.
struct UpgradeJournal {
    let call: Invocation
    let id: RequestID
    let principal: Principal

    private let run = UInt32.random(in: 0 ... .max)

    var reason: String { "upgrade \(id.text)" }

    /// The permits that runs of this upgrade have for the node, the oldest first.
    func permits(of node: NodeID, _ state: ClusterState) -> [Permit] {
        (state.nodes[node]?.permits?.all ?? []).filter { isOfUpgrade($0.claim) }
    }

    func isOfUpgrade(_ claim: Claim) -> Bool {
        claim.name?.text.hasPrefix(namePrefix) ?? false
    }

    /// The request for this run's permit.
    func requestForPermit(of node: NodeID, lasting: Duration) -> Request {
        request(
            .named(
                RequestID(unchecked: "\(namePrefix)\(run)"),
                .permit(node: node, lasting: lasting)))
    }

    private var namePrefix: String { "upgrade-\(id.text)@" }

    func isDone(_ node: NodeID, _ state: ClusterState) -> Bool {
        outcome(of: doneRequest(node, state), state) == .completed
    }

    /// The id of the request that ends the upgrade of the node. The answer to an id never changes, so
    /// each attempt after a failure has another one.
    func doneRequest(_ node: NodeID, _ state: ClusterState) -> RequestID {
        let first = "upgrade-\(id.text)-\(node.text)-done"
        var (text, attempt) = (first, 1)
        while true {
            switch outcome(of: RequestID(unchecked: text), state) {
            case .rejected, .failed:
                attempt += 1
                text = "\(first)-\(attempt)"
            case .accepted, .completed, nil: return RequestID(unchecked: text)
            }
        }
    }

    /// Records that the run with this permit has ended, and its program with it. The permit stays, because
    /// nobody knows what the program has ordered. Only the id of the request matters.
    func recordEnd(of permit: RequestID, on node: NodeID) async throws {
        var request = request(.extend(node: node, by: .seconds(1)), about: permit)
        request.id = Self.endRequest(permit)
        _ = try await RequestRun(call: call, request: request, limit: nil).outcome()
    }

    /// Whether the run with this permit is known to have ended.
    func hasEnded(_ permit: Permit, _ state: ClusterState) -> Bool {
        outcome(of: Self.endRequest(permit.id), state) != nil
    }

    private static func endRequest(_ permit: RequestID) -> RequestID {
        RequestID(unchecked: "upgrade-ended-" + permit.text)
    }

    /// Nil if the request is not decided.
    func outcome(of request: RequestID, _ state: ClusterState) -> RequestRecord.Outcome? {
        state.requests.first { $0.id == request }?.outcome
    }

    func request(_ action: Request.Action, about permit: RequestID? = nil) -> Request {
        var request = Request(
            id: RequestID.random(), principal: principal, reason: reason,
            validFor: Request.validityDefault, onlyAt: nil,
            overrides: call.flag(RequestOptions.protected.name) ? [.protected] : [], action: action)
        request.riskedGroups = call.texts(RequestOptions.riskGroup.name)
        request.permit = permit
        return request
    }

    /// Sends a request and waits for its end.
    ///
    /// - Throws: `ClusterUpgrade.Obstacle` if the request is not completed.
    func ask(_ action: Request.Action, about permit: RequestID? = nil) async throws {
        let run = RequestRun(
            call: call, request: request(action, about: permit), limit: .seconds(60))
        let outcome = try await run.outcome()
        if outcome.exitCode != .ok { throw ClusterUpgrade.Obstacle(outcome.sentence) }
    }

    func state() async throws -> ClusterState {
        try await call.withLog(for: .read) { try await Query(call, $0).cluster() }
    }

    /// The state with the newest reports.
    func look() async throws -> ClusterSnapshot {
        try await call.withLog(for: .read) { log in
            let query = try await Query(call, log)
            return try await query.snapshot(of: try query.cluster())
        }
    }
}
