internal import MusterModel
internal import MusterTesting

/// What a seed chooses for a cluster: its policy, and what its nodes send.
package struct ClusterPlan: Sendable {
    /// When the cluster gets its policy.
    enum SetUp: CaseIterable {
        /// `configure --membership events`, before the first event.
        case explicit
        /// `configure` without `--membership`, before the first event.
        case before
        /// The same at any later time.
        case after
        case never
    }

    enum Liveness: String, CaseIterable {
        case auto, events, heartbeats
    }

    static let defaultRemovalDelay = Duration.seconds(300)
    static let defaultLease = Duration.seconds(10)
    static let heartbeatIntervalMax = Duration.seconds(3)
    private static let configuredLease = Duration.seconds(5)

    let name: String
    /// The names that exist from the beginning.
    let nodes: [String]
    let setUp: SetUp
    package let hasData: Bool
    package let dialect: Dialect
    let removalDelay: Duration
    /// Nil if every node may join.
    let listed: [String]?
    /// The modes of automation that are not `act`.
    private(set) var modes: [String: String] = [:]
    private let liveness: Liveness
    private let sendsHeartbeats: Bool
    /// The node that sends no heartbeats although the others do.
    private let quietNode: String?
    private let limits: [String: Int]

    init(name: String, _ dice: inout SeededGenerator) {
        self.name = name
        nodes = (1...2 + dice.pick(4)).map { "n\($0)" }
        setUp = dice.one(of: [.explicit, .explicit, .before, .before, .after, .after, .never])
        hasData = dice.happens(perMille: 750)
        dialect = Dialect(hasData: hasData, &dice)
        liveness = setUp == .explicit ? dice.one(of: Liveness.allCases) : .auto
        sendsHeartbeats = dice.happens(perMille: 600) || liveness == .heartbeats
        quietNode = dice.happens(perMille: 200) && liveness == .auto ? "n2" : nil
        removalDelay = .seconds(dice.one(of: [15, 20, 30]))
        listed = dice.happens(perMille: 150) && setUp == .explicit ? nodes.dropLast() : nil
        limits = [
            "concurrentSyncsMax": 1 + dice.pick(3), "concurrentSyncsPerSourceMax": 1 + dice.pick(2),
            "attemptsMax": 2 + dice.pick(3),
        ]
        for rule in ["join", "removal", "replacement"]
        where dice.happens(perMille: 120) && setUp != .never {
            modes[rule] = dice.one(of: ["propose", "propose", "observe"])
        }
    }

    /// The shortest lease that applies to a node at any time.
    var lease: Duration {
        dialect.lease ?? (setUp == .never ? Self.defaultLease : Self.configuredLease)
    }

    /// The longest time between two heartbeats of a node.
    var heartbeatInterval: Duration {
        .seconds(dialect.lease != nil ? 1 : setUp == .never ? 3 : 2)
    }

    func sendsHeartbeats(_ node: String) -> Bool { sendsHeartbeats && node != quietNode }

    /// Whether the heartbeats of a node count, once it has sent one.
    package func isWatched(_ node: String) -> Bool { sendsHeartbeats(node) && liveness != .events }

    /// Rule 10.13: whether a manager can tell a second process of that name from a restart.
    package func revealsTwins(_ node: String) -> Bool {
        isWatched(node) && dialect.naming != .anonymous
    }

    /// The data of `configure`.
    var policy: [String: ListInput.Value] {
        var policy = limits.mapValues(ListInput.Value.number)
        for (rule, mode) in modes { policy[rule] = .text(mode) }
        policy["removalDelay"] = .duration(removalDelay)
        policy["lease"] = .duration(Self.configuredLease)
        policy["heartbeatInterval"] = .duration(.seconds(2))
        policy["stallRetry"] = .duration(.seconds(20))
        policy["copyLimit"] = .duration(.seconds(30))
        guard setUp == .explicit else { return policy }
        policy["membership"] = .text("events")
        policy["liveness"] = .text(liveness.rawValue)
        policy["sync"] = .text(hasData ? "copy" : "none")
        if let listed { policy["listed"] = .list(listed.map(ListInput.Value.text)) }
        return policy
    }

    /// The choices in words.
    var summary: String {
        "\(name): \(nodes.count) nodes, set-up \(setUp), liveness \(liveness), "
            + (hasData ? "with data, " : "no data, ") + dialect.summary
            + (sendsHeartbeats ? ", sends heartbeats" : "")
            + (quietNode.map { ", \($0) is quiet" } ?? "")
    }
}
