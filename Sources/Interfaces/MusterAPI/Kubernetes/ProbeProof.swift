import MusterCore
package import MusterModel
import MusterState

/// May a pod stop, judged by the readiness probes of the others?
///
/// A probe passes if the server is a voter that has caught up. It needs neither the agent nor the log, so this
/// proof still works when Muster sees nothing. It is slower to notice a failure, so a pod counts only if Muster
/// knows nothing against it either.
package struct ProbeProof {
    /// The container with the probe.
    let container: String
    /// All pods of the cluster.
    let pods: [Pod]
    /// The declared number of pods.
    let size: Int
    /// Nil if the log cannot be read, or does not know the cluster.
    let state: ClusterState?
    let now: Timestamp
    /// The names of the ready pods whose servers have not answered the gate.
    var unreached: Set<String> = []

    /// A pod of a dead machine stays ready for up to a minute. After twice that, only its agent is silent.
    private static let silenceOfMachine = Duration.seconds(120)

    package init(container: String, pods: [Pod], size: Int, state: ClusterState?, now: Timestamp) {
        self.container = container
        self.pods = pods
        self.size = size
        self.state = state
        self.now = now
    }

    /// Why the pod may not stop; nil if a majority of the voters stays ready.
    ///
    /// - Parameter leaving: the uids of pods that may be deleted at any moment.
    package func refusal(toStop pod: Pod, besides leaving: [String]) -> String? {
        let staying = pods.filter { $0.name != pod.name && !leaving.contains($0.uid) && counts($0) }
        let needed = Proof.quorum(of: voterCount)
        if staying.count >= needed { return nil }
        let names = staying.isEmpty ? "" : " (\(staying.map(\.name).joined(separator: ", ")))"
        return
            "without \(pod.name), only \(staying.count) of \(voterCount) voters are ready and stay\(names), "
            + "but a quorum needs \(needed)\(noteOnUnreached)"
    }

    private var noteOnUnreached: String {
        if unreached.isEmpty { return "" }
        return
            "; the gate gets no answer from \(unreached.sorted().joined(separator: ", ")), so check their servers, and that "
            + "the gate may reach the first port of their container \(container)"
    }

    /// Whether Muster has no reports about a server that is ready, so that its own proof cannot succeed. A command
    /// in progress may change the voters, so its outcome comes first.
    package var isOnlyProof: Bool {
        guard let state else { return true }
        return state.outstandingCommands.isEmpty
            && pods.contains {
                $0.serves(in: container) && isUnobserved($0) && !hasJustFallenSilent($0)
            }
    }

    /// Whether neither its probe nor its agent speaks for the pod. No proof counts on it then.
    func isOut(_ pod: Pod) -> Bool { !pod.serves(in: container) && isUnobserved(pod) }

    private var voterCount: Int {
        let known = state?.groups.values.map(\.voters.count).max() ?? 0
        return known == 0
            ? max(size, pods.count) : max(known, pods.count { $0.serves(in: container) })
    }

    private func counts(_ pod: Pod) -> Bool {
        guard pod.serves(in: container), !unreached.contains(pod.name) else { return false }
        guard let known = state?.nodes[pod.node] else { return true }
        // The probe notices a removal only after some seconds.
        if state?.membership(of: pod.node) == .removed { return false }
        return !known.isHeld(at: now) && !hasJustFallenSilent(pod) && known.strays.isEmpty
            && (!known.agent.isHeard || known.serverFailure == nil)
    }

    private func isUnobserved(_ pod: Pod) -> Bool {
        guard let known = state?.nodes[pod.node], known.agent.isHeard else { return true }
        return known.problems.contains {
            [.accessRefused, .certificateInvalid, .unobserved].contains($0.code)
        }
    }

    private func hasJustFallenSilent(_ pod: Pod) -> Bool {
        guard let known = state?.nodes[pod.node], !known.agent.isHeard else { return false }
        return now - known.livenessSince < Self.silenceOfMachine
    }
}
