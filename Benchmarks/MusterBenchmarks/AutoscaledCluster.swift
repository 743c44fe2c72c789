internal import MusterLog
internal import MusterModel
internal import MusterState
internal import MusterWire

/// Stages the past of a cluster with three lasting nodes, in which other nodes join, leave and stop,
/// one after another.
///
/// The first and the last life have the default intervals, and nothing else happens during them.
/// Between them the lease is an hour, so that months need few heartbeats.
struct AutoscaledCluster {
    let staged: StagedLog
    /// What the first and the last life have added to the journal.
    private(set) var lifeBytes = (first: 0, last: 0)
    private let fleet = SampleFleet(0, nodeCount: 3, groupCount: 3)

    // All times are in seconds.
    private static let longLease = 3600
    /// The time after which nothing more is decided about a stopped node, with the default lease.
    private static let calm = 120
    private static let stepMax = 60

    static func node(_ number: Int) -> NodeID { NodeID(unchecked: "scaled-\(100_000 + number)") }

    /// - Parameters:
    ///   - lives: none, or at least two.
    ///   - span: the seconds over which they are spread, at least.
    init(path: String, lives: Int, span: Int) async throws {
        let spacing = max(2 * Self.stepMax, span / max(1, lives))
        let quietUntil = spacing * max(1, lives) + 5 * Self.longLease
        staged = try await StagedLog(path: path, age: quietUntil + 2 * (Self.calm + Self.stepMax))
        try staged.found(fleet)
        try configure(hasLongLease: false)
        try staged.pass(seconds: Self.calm)
        if lives > 0 { lifeBytes.first = try journalBytes(ofLife: 0) }

        try configure(hasLongLease: true)
        for number in (0..<lives).dropFirst().dropLast() {
            try staged.leap(to: number * spacing, heardEvery: Self.longLease / 3)
            try live(number)
        }
        try staged.leap(to: quietUntil, heardEvery: Self.longLease / 3)

        try configure(hasLongLease: false)
        try staged.pass(seconds: Self.calm)
        if lives > 0 { lifeBytes.last = try journalBytes(ofLife: lives - 1) }
        try await staged.reachPresent()
    }

    private func configure(hasLongLease: Bool) throws {
        var patch = PolicyPatch()
        patch.joinPolicy = .open
        patch.replicas = 3
        patch.placement = .observe
        patch.trustDelay = .seconds(1)
        patch.stabilization = .seconds(1)
        let (usual, long) = (Policy(), Duration.seconds(Self.longLease))
        patch.lease = hasLongLease ? long : usual.lease
        patch.observationAgeMax = hasLongLease ? long : usual.observationAgeMax
        patch.removalDelay = hasLongLease ? long * 12 : usual.removalDelay
        try staged.publish([fleet.configured(patch, id: "policy-\(staged.second)")])
        guard staged.state.policy?.lease == patch.lease, staged.state.policy?.replicas == 3 else {
            throw BenchmarkFailure("the policy of the autoscaled cluster is refused")
        }
    }

    /// A node is forgotten long after its life, during that of another. So that decision counts for neither.
    private func journalBytes(ofLife number: Int) throws -> Int {
        var bytes = 0
        staged.onDecision = { record in
            if case .node(.forgotten)? = try JournalRecordReader().decision(of: record).events.first
            {
                return
            }
            bytes += record.count
        }
        defer { staged.onDecision = nil }
        try live(number)
        try staged.pass(seconds: Self.calm)
        return bytes
    }

    private func live(_ number: Int) throws {
        let identity = NodeIdentity(
            node: Self.node(number), store: Identifier(high: 7, low: UInt64(number)),
            start: Incarnation(1))
        let up = NodeUp(
            identity: identity, boot: identity.store, role: .voter, blank: true, engine: nil,
            address: "", zone: "", groupsVersion: 1, groups: [])
        try publish(.nodeUp(up), of: identity, until: .member)
        try publish(.nodeLeaving(identity, reason: "scaled in"), of: identity, until: .removed)
        try publish(.nodeStopping(identity), of: identity, until: .removed)
    }

    /// Publishes a fact of a node, and its heartbeats until it has that membership.
    private func publish(_ fact: Fact, of identity: NodeIdentity, until goal: Membership) throws {
        let heartbeat = Heartbeat(identity: identity, boot: identity.store, copies: [])
        let beat = fleet.cluster.record(.heartbeat(heartbeat), "beat")
        try staged.publish([beat])
        try staged.publish([fleet.cluster.record(.fact(fact), "\(identity.node)-\(staged.second)")])
        for _ in 0..<Self.stepMax {
            try staged.pass(seconds: 1)
            if staged.state.membership(of: identity.node) == goal { return }
            try staged.publish([beat])
        }
        throw BenchmarkFailure("\(identity.node) does not become \(goal)")
    }
}
