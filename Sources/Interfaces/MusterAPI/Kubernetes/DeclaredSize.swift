import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterState
import MusterViews

/// Makes the members of a cluster the pods that a StatefulSet declares. It only sends requests, one at a
/// time, so every step has the usual proofs. The gate keeps a surplus pod until its member is removed.
actor DeclaredSize {
    private let set: String
    private let api: KubernetesAPI
    private let cluster: GuardedCluster
    /// Applied at each start, and whenever the cluster has no policy.
    private let policy: DeclaredPolicy
    private let warnings: KubernetesWarnings

    /// Nil if the pods have none of Muster's.
    private var budget: DisruptionBudget?
    private var isBudgetBehind = false
    private var isConfigured = false
    /// Why the policy was refused, and when it is tried again; nil if it was not.
    private var refusedPolicy: (reason: String, next: ContinuousClock.Instant)?
    /// When the cluster last had the declared size.
    private var lastReached = ContinuousClock.now
    /// When the id of the cluster is written again, because a tool may replace the ConfigMap.
    private var nextNote = ContinuousClock.now
    /// Why the last round has done nothing; nil if nothing was in its way.
    private var obstacle: String?
    /// The steps that were requested and are still wanted. Their pauses grow.
    private var attempts: [Step: (next: ContinuousClock.Instant, pause: Duration)] = [:]

    private struct Step: Hashable {
        enum Kind { case add, promote, remove, forget }

        let kind: Kind
        let node: NodeID

        var action: Request.Action {
            switch kind {
            case .add: .add(node: node, role: .voter, groups: .all, wipe: nil)
            case .promote: .promote(node: node)
            case .remove: .remove(node: node)
            case .forget: .forget(node: node)
            }
        }
    }

    init(
        of set: String, _ api: KubernetesAPI, _ cluster: GuardedCluster, policy: DeclaredPolicy,
        hasBudget: Bool, warnings: KubernetesWarnings
    ) {
        self.set = set
        self.api = api
        self.cluster = cluster
        self.policy = policy
        self.warnings = warnings
        budget = hasBudget ? DisruptionBudget(set, api) : nil
    }

    /// The declared number of pods; nil if the set does not exist.
    func declared() async throws -> Int? { try await api.replicas(of: set) }

    /// Whether the pod is of a set that was scaled to 0. All members stay, and no quorum is wanted.
    func isShutDown(_ pod: String) async throws -> Bool {
        if ordinal(of: pod) == nil { return false }
        return try await api.replicas(of: set) == 0
    }

    /// Why a pod beyond the declared size may not go yet; nil for other pods, and if it may.
    func whyItStays(_ pod: String) async throws -> String? {
        guard let place = ordinal(of: pod), let size = try await api.replicas(of: set),
            place >= size,
            let state = try await cluster.state(), Self.takesPart(NodeID(unchecked: pod), state)
        else { return nil }
        return "\(set) shrinks to \(size) pods, and the member \(pod) is removed before its pod"
            + (obstacle.map { "; \($0)" } ?? "")
    }

    /// Works until the task is cancelled.
    func run() async {
        while !Task.isCancelled {
            // A cancellation ends the wait, and the condition of the loop sees it.
            try? await Task.sleep(for: .seconds(2))
            do {
                let (state, size) = (try await cluster.state(), try await declared())
                let pods = try await api.pods(of: cluster.id)
                if let state, let size { await keepBudget(state, pods, size) }
                obstacle = try await advance(state, to: size)
                warnings.set(.size, to: shortfall(of: state, pods, from: size))
            } catch {
                obstacle = ErrorSentence.of(error)
                warnings.set(.size, to: obstacle.map { "the size of \(set) cannot be kept: \($0)" })
            }
        }
    }

    private func keepBudget(_ state: ClusterState, _ pods: [Pod], _ size: Int) async {
        guard var next = budget else { return }
        let coming = state.nodes.keys.filter {
            ordinal(of: $0.text) ?? size < size && state.nodes[$0]?.agent.isHeard == true
        }
        let surplus = state.nodes.keys.filter { ordinal(of: $0.text) ?? 0 >= size }
        isBudgetBehind = true
        await warnings.watch(.budget, "the PodDisruptionBudget \(set) cannot be set") {
            try await next.follow(state, pods, coming: coming, surplus: surplus)
            isBudgetBehind = false
        }
        budget = next
    }

    /// Why the budget will refuse the eviction; nil if it may allow it, or if there is none.
    func whyBudgetRefuses(_ pod: Pod) async throws -> String? {
        try await budget?.refusal(toEvict: pod)
    }

    /// The problem for `muster status`; nil if there is none, or if it may be over in a moment.
    private func shortfall(of state: ClusterState?, _ pods: [Pod], from size: Int?) -> String? {
        if let refusedPolicy {
            return "the policy of \(set) is not accepted: \(refusedPolicy.reason)"
        }
        let voters = state?.groups.values.map(\.voters.count).min() ?? 0
        // Nothing else tells of a server that does not return from a permitted stop, until its permit ends.
        let stopped = pods.first { !$0.isReady && state?.nodes[$0.node]?.hasPermit == true }?.name
        if size == 0 || size == voters && stopped == nil { lastReached = .now }
        guard .now - lastReached > .seconds(60) else { return nil }
        guard let size else { return obstacle }
        if size == voters, let stopped {
            return
                "\(set) declares \(size) voters, and \(stopped) has not returned from its stop; see `kubectl describe pod \(stopped)`"
        }
        let absent = (0..<size).map { "\(set)-\($0)" }.first {
            state?.nodes[NodeID(unchecked: $0)]?.agent.isHeard != true
        }
        let cause =
            obstacle ?? absent.map { "\($0) is not heard; see `kubectl describe pod \($0)`" }
        return "\(set) declares \(size) voters, and has \(voters)" + (cause.map { ": \($0)" } ?? "")
    }

    /// - Returns: what is in the way; nil if nothing is.
    private func advance(_ state: ClusterState?, to size: Int?) async throws -> String? {
        guard let state else { return nil }
        if let engine = state.engine, .now >= nextNote {
            nextNote = .now + .seconds(30)
            try await api.set("formed", to: engine.cluster, in: set)
        }
        guard isConfigured, let limits = state.policy else { return try await configure() }
        guard let size else { return "there is no StatefulSet \(set)" }
        guard (Int(limits.votersMin)...Int(limits.votersMax)).contains(size) else {
            return "the policy allows \(limits.votersMin) to \(limits.votersMax) voters"
        }
        let steps = steps(to: size, state)
        attempts = attempts.filter { steps.contains($0.key) || state.changes[$0.key.node] != nil }
        if state.pause != nil { return steps.isEmpty ? nil : "automation is paused" }
        if isBudgetBehind, steps.contains(where: { $0.kind == .remove }) {
            return "the PodDisruptionBudget has to be set first"
        }
        var first: String?
        for step in steps where attempts[step].map({ .now >= $0.next }) ?? true {
            guard let refusal = try await take(step, size, state) else { return nil }
            first = first ?? refusal
        }
        return first
    }

    private func configure() async throws -> String? {
        if let refusedPolicy, .now < refusedPolicy.next { return refusedPolicy.reason }
        switch try await policy.apply(to: cluster, because: "the settings of \(set)") {
        case .applied:
            isConfigured = true
            refusedPolicy = nil
            return nil
        case .unanswered(let sentence):
            return sentence
        case .refused(let sentence):
            isConfigured = false
            // The journal records each refusal, so the next attempt waits.
            refusedPolicy = (sentence, .now + .seconds(60))
            return sentence
        }
    }

    /// What brings the cluster closer to that size, the most urgent first.
    private func steps(to size: Int, _ state: ClusterState) -> [Step] {
        // A new log knows a member whose pod is gone only from its group.
        let members = state.groups.values.flatMap { $0.configuration?.members.map(\.node) ?? [] }
        let pods = Set(state.nodes.keys + members)
            .compactMap { node in ordinal(of: node.text).map { (place: $0, node: node) } }
            .sorted { $0.place < $1.place }
        let wanted = pods.filter { $0.place < size }.map(\.node)
        let surplus = pods.filter { $0.place >= size }.map(\.node).reversed()
        let running = state.changes.values.filter { !$0.isStalled }
        let missing = wanted.filter { node in
            running.isEmpty && state.changes[node] == nil
                && state.nodes[node]?.agent.isHeard == true
                && state.nodes[node]?.stopAnnounced == false
                && !state.groups.keys.allSatisfy { state.isVoter(node, in: $0) }
        }
        let leaving = surplus.filter { node in
            Self.takesPart(node, state) && !running.contains(where: \.kind.isRemoval)
        }
        let gone = surplus.filter {
            !Self.takesPart($0, state) && state.nodes[$0]?.agent == .down
        }
        return missing.map { Step(kind: state.isMember($0) ? .promote : .add, node: $0) }
            + leaving.map { Step(kind: .remove, node: $0) }
            + gone.map { Step(kind: .forget, node: $0) }
    }

    /// A dry run comes first, so that refusals do not fill the journal.
    private func take(_ step: Step, _ size: Int, _ state: ClusterState) async throws -> String? {
        let reason = "\(set) declares \(size) pods"
        // The gate holds a surplus pod like any other, but it does not come back.
        let isSurplus = ordinal(of: step.node.text) ?? 0 >= size
        let isHeld = isSurplus && state.nodes[step.node]?.hasPermit == true
        let overrides: [Request.Override] = isHeld ? [.held] : []
        let dry = try await cluster.request(
            step.action, overriding: overrides, because: reason, isDry: true)
        if dry.word == .rejected, let refusal = dry.obstacle { return refusal }
        let pause = min(attempts[step].map { $0.pause * 2 } ?? .seconds(10), .seconds(600))
        attempts[step] = (.now + pause, pause)
        let outcome = try await cluster.request(step.action, overriding: overrides, because: reason)
        return outcome.exitCode == .timedOut ? nil : outcome.obstacle
    }

    private static func takesPart(_ node: NodeID, _ state: ClusterState) -> Bool {
        state.isMember(node) || state.changes[node]?.isStalled == false
    }

    private func ordinal(of name: String) -> Int? {
        name.hasPrefix(set + "-") ? Int(name.dropFirst(set.count + 1)) : nil
    }
}
