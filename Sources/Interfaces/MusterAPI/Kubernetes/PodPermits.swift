import MusterCore
import MusterModel
import MusterRuntime
import MusterState

/// The permits that the gate holds for pods. Each belongs to one pod, whose uid is in its name.
///
/// Kubernetes does not say what it has done after the gate has agreed. So this type watches the pods:
///
/// | the pod | its permit |
/// |---|---|
/// | is not deleted, for example because a budget has refused | is released |
/// | is terminating, and its agent is still heard | is extended, or asked for if the pod has none |
/// | has a successor that runs | is finished |
/// | is gone, and its node is no member | is released, because no server returns from that stop |
struct PodPermits: Sendable {
    let api: KubernetesAPI
    let cluster: GuardedCluster
    /// How long a permit lasts at first.
    let limit: Duration
    let logger: Logger

    /// The longest time between the answer of the gate and the deletion: the limit of another webhook.
    static let deletionDelayMax = Duration.seconds(30)
    /// A permit is extended so long before its end, which leaves time for a request that fails.
    private static let margin = Duration.seconds(20)

    /// Asks for the permit to stop the pod. Kubernetes may ask several times about one stop, which only renews it.
    ///
    /// - Parameter cause: what happens to the pod, and who does that.
    /// - Returns: the refusal; nil if the pod may stop.
    func ask(for pod: Pod, because cause: String, isDry: Bool = false) async throws -> String? {
        var overrides: [Request.Override] = []
        if pod.risksProtected || pod.isTerminating { overrides.append(.protected) }
        // Kubernetes stops the pod at once, so a server that is down cannot come back in between.
        overrides.append(.alreadyDown)
        let outcome = try await cluster.request(
            .named(pod.claimName, .permit(node: pod.node, lasting: limit)),
            overriding: overrides,
            because: cause, isDry: isDry)
        return outcome.obstacle
    }

    /// Whether the pod is being deleted, and Muster's proofs may still count on its server.
    static func lacksPermit(_ pod: Pod, in state: ClusterState, at now: Timestamp) -> Bool {
        guard pod.isTerminating, state.isHeard(pod), state.isMember(pod.node) else { return false }
        return !state.isHeld(pod.node, at: now)
    }

    /// Brings the permits in line with the pods.
    func look() async throws {
        // The pods are read second, so that none is older than a permit.
        guard let state = try await cluster.state() else { return }
        let now = cluster.now()
        let pods = try await api.pods(of: cluster.id)
        for pod in pods where Self.lacksPermit(pod, in: state, at: now) {
            // After a refusal, the gate itself leaves the pod out of account.
            _ = try await ask(for: pod, because: "the pod \(pod.name) is being deleted")
        }
        for node in state.nodes.keys {
            let pod = pods.first { $0.node == node }
            for permit in state.nodes[node]?.permits?.all ?? [] {
                guard let (action, reason) = request(about: permit, of: node, pod, state, now)
                else {
                    continue
                }
                _ = try await cluster.request(action, permit: permit.id, because: reason)
            }
        }
    }

    /// What has to be done with a permit of the node; nil if nothing.
    ///
    /// - Parameter pod: the present pod of the node.
    private func request(
        about permit: Permit, of node: NodeID, _ pod: Pod?, _ state: ClusterState, _ now: Timestamp
    )
        -> (action: Request.Action, reason: String)?
    {
        let claim = permit.claim
        guard claim.principal == GuardedCluster.principal,
            claim.name?.text.hasPrefix("pod-") == true
        else { return nil }
        guard let pod, claim.name == pod.claimName else {
            if !state.groups.isEmpty, [.removed, .known].contains(state.membership(of: node)) {
                return (.release(node: node), "\(node) is no member, and its pod is gone")
            }
            guard let pod, pod.runs, !pod.isTerminating, permit.finish == nil else { return nil }
            // After a deletion by force, the old server may still run.
            let settling: Duration = permit.lastStop == nil ? .seconds(5) : .zero
            let finish = Request.Action.finish(node: node, settling: settling, needsBoot: false)
            return (finish, "the pod \(pod.name) is replaced")
        }
        if pod.isTerminating {
            let isDue = state.isHeard(pod) && claim.until - now < Self.margin
            let extend = Request.Action.extend(node: node, by: min(limit, .seconds(120)))
            return isDue ? (extend, "the pod \(pod.name) is still terminating") : nil
        }
        return now - claim.since > Self.deletionDelayMax
            ? (.release(node: node), "the pod \(pod.name) was not deleted") : nil
    }

}

extension Pod {
    fileprivate var claimName: RequestID { RequestID(unchecked: "pod-" + uid) }
}

extension ClusterState {
    /// Whether the agent of the pod's node is heard, and has not announced its stop.
    func isHeard(_ pod: Pod) -> Bool {
        nodes[pod.node].map { $0.agent == .works } ?? false
    }
}
