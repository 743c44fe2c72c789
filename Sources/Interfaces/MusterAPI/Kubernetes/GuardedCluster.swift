import MusterCommandLine
import MusterJournal
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRequests
import MusterRuntime
import MusterState
import MusterViews

/// The cluster whose pods the gate guards. The gate reads its state, and sends requests in the
/// name of Kubernetes.
struct GuardedCluster: Sendable {
    let id: ClusterID
    let log: SharedLog
    /// Has no terminal, so the warnings of a request are not printed.
    let context = ProcessContext(words: [])
    let now: @Sendable () -> Timestamp

    static let principal = Principal(unchecked: "kubernetes")
    /// How long the gate waits for an outcome. An admission review has at most thirty seconds.
    static let outcomeLimit = Duration.seconds(8)
    /// The agent of a server that hangs answers only after four of its requests have timed out in turn.
    private static let permitLimit = Duration.seconds(14)

    /// Nil if the log does not know the cluster.
    func state() async throws -> ClusterState? { try await log.projection().reader.state(of: id) }

    /// Whether the node was heard within the last lease, whatever the journal has recorded.
    func hasRecentHeartbeat(of node: NodeID, in state: ClusterState) async throws -> Bool {
        let evidence = try await withQuery(for: .read) { try await $0.evidence(of: state) }
        return state.nodes[node].map { now() - $0.lastHeard(evidence) <= state.lease } ?? false
    }

    /// Sends a request and waits for its outcome. A `finish` is only sent, because it ends much later.
    ///
    /// - Parameters:
    ///   - permit: the permit that the action is about; nil if it names none.
    ///   - isDry: whether to predict the outcome, and send nothing.
    func request(
        _ action: Request.Action, overriding overrides: [Request.Override] = [],
        permit: RequestID? = nil, because reason: String, isDry: Bool = false
    ) async throws -> RequestOutcome {
        // The name may come from an annotation of a pod.
        if let node = action.node { _ = try NodeID.checked(node.text, "node") }
        var request = Request(
            id: .random(), principal: Self.principal, reason: reason,
            validFor: Request.validityDefault, onlyAt: nil, overrides: overrides, action: action)
        request.permit = permit
        let usual = action.asksForPermit ? Self.permitLimit : Self.outcomeLimit
        let limit: Duration? = if case .finish = action { nil } else { usual }
        let run = RequestRun(request, from: self, limit: limit, isDry: isDry)
        if action.asksForPermit, !isDry {
            return try await PatientPermitRequest(run: run, patience: .zero).outcome()
        }
        return try await run.outcome()
    }
}

extension GuardedCluster: Requester {
    var isAuthenticated: Bool { true }
    var credential: String? { nil }
    var isInShell: Bool { false }

    func withQuery<Result>(
        for access: LogChoice.Access, _ body: (Query) async throws -> Result
    ) async throws -> Result {
        do {
            let query = Query(
                try log.log(for: access), try await log.projection(),
                Query.Scope(cluster: id, isExplicit: true), context, keptEvidence: log.keptEvidence)
            return try await body(query)
        } catch {
            throw CommandError.of(error)
        }
    }
}

extension RequestOutcome {
    /// Why the request has not succeeded so far; nil if it has.
    var obstacle: String? { exitCode == .ok ? nil : sentence }
}
