import MusterModel
import MusterRuntime

/// Decides whether a pod may be evicted or deleted.
///
/// 1. A pod that no proof counts on may go, so that the gate is never in the way of a repair.
/// 2. Otherwise it needs a permit from Muster.
/// 3. With `--gate-probe`, a majority of the other pods must be ready too.
/// 4. If Muster sees nothing, that majority replaces the permit. Each of its pods must then answer the gate.
actor StopJudge {
    private let permits: PodPermits
    private let size: DeclaredSize?
    /// The container whose probe passes only for a voter that has caught up; nil if there is none.
    private let container: String?
    /// When each pod was last let go, by its uid. Its deletion may not be visible yet.
    private var agreed: [String: ContinuousClock.Instant] = [:]

    private var api: KubernetesAPI { permits.api }
    private var cluster: GuardedCluster { permits.cluster }

    init(_ permits: PodPermits, size: DeclaredSize?, container: String?) {
        self.permits = permits
        self.size = size
        self.container = container
    }

    /// Why the pod may not stop; nil if it may.
    func refusal(of stop: AdmissionReview.Stop, _ pod: Pod, _ review: AdmissionReview) async throws
        -> String?
    {
        if pod.isTerminating { return nil }
        // Without the log, the request for the permit says what is wrong.
        let state = try? await cluster.state()
        let isHeard = await isAgentHeard(in: pod, state)
        if !pod.runs && !isHeard { return nil }
        if try await size?.isShutDown(pod.name) == true { return nil }
        if let reason = try await size?.whyItStays(pod.name) { return reason }
        if !isHeard && (pod.isOnLostMachine || review.isByNodeController && state != nil) {
            return nil
        }
        if stop == .eviction, let reason = try await size?.whyBudgetRefuses(pod) { return reason }
        let cause = "\(stop.rawValue) of the pod \(pod.name) by \(review.user.cut(toBytes: 150))"
        guard let container else {
            if let reason = try await unheldDeletion(in: state) { return reason }
            return try await permits.ask(for: pod, because: cause, isDry: review.isDry)
        }
        return try await refusal(withProbeOf: container, pod, because: cause, isDry: review.isDry)
    }

    /// A manager that was lost with the pod's machine records the silence only some time after its start.
    /// Kubernetes tries the deletion just once, so the heartbeats themselves decide for a lost machine.
    private func isAgentHeard(in pod: Pod, _ state: ClusterState?) async -> Bool {
        guard let state, state.isHeard(pod) else { return false }
        guard pod.isOnLostMachine else { return true }
        // If the heartbeats cannot be read, the pod needs a permit.
        return (try? await cluster.hasRecentHeartbeat(of: pod.node, in: state)) ?? true
    }

    /// The refusal because another pod is being deleted, and Muster may count on it; nil if there is none.
    private func unheldDeletion(in state: ClusterState?) async throws -> String? {
        guard let state else { return nil }
        let now = cluster.now()
        return try await api.pods(of: cluster.id)
            .first { PodPermits.lacksPermit($0, in: state, at: now) }
            .map { "the pod \($0.name) is being deleted without a permit, and still runs" }
    }

    private func refusal(
        withProbeOf container: String, _ pod: Pod, because cause: String, isDry: Bool
    )
        async throws -> String?
    {
        let before = try await proof(by: container)
        if before.isOut(pod) { return nil }
        // A permit that is not used would keep the other pods waiting.
        let shortage = reasonIfTooFewAreReady(without: pod, before)
        var (refusal, isAnswered): (String?, Bool) = (nil, true)
        do {
            refusal = try await permits.ask(
                for: pod, because: cause, isDry: isDry || shortage != nil)
        } catch {
            (refusal, isAnswered) = (ErrorSentence.refusingStop(after: error), false)
        }
        if let shortage { return before.isOnlyProof ? shortage : refusal ?? shortage }
        var after = try await proof(by: container)
        if let refusal, isAnswered && !after.isOnlyProof { return refusal }
        if refusal != nil {
            let others = after.pods.filter { $0.name != pod.name }
            after.unreached = await PodConnections(container: container, security: api.security)
                .unreached(among: others)
        }
        // Nothing is awaited from here on, so two reviews cannot both count on each other's pod.
        if refusal != nil || pod.serves(in: container),
            let late = after.refusal(toStop: pod, besides: leaving)
        {
            return late
        }
        if !isDry { note(pod, withoutPermit: refusal) }
        return nil
    }

    /// A pod that does not serve takes nothing from those that do.
    private func reasonIfTooFewAreReady(without pod: Pod, _ proof: ProbeProof) -> String? {
        pod.serves(in: proof.container) ? proof.refusal(toStop: pod, besides: leaving) : nil
    }

    private func proof(by container: String) async throws -> ProbeProof {
        let declared = try await size?.declared() ?? 0
        let pods = try await api.pods(of: cluster.id)
        // The probes alone decide while the log cannot be read.
        let state = try? await cluster.state()
        return ProbeProof(
            container: container, pods: pods, size: declared, state: state, now: cluster.now())
    }

    private var leaving: [String] {
        agreed.filter { .now - $0.value <= PodPermits.deletionDelayMax }.map(\.key)
    }

    private func note(_ pod: Pod, withoutPermit reason: String?) {
        agreed = agreed.filter { leaving.contains($0.key) }
        agreed[pod.uid] = .now
        guard let reason else { return }
        permits.logger.warning(
            "a pod may stop without a permit, because a majority of the others is ready",
            ["pod": .text(pod.name), "permit": .text(reason)])
    }
}
