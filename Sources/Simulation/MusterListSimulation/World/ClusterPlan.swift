internal import MusterModel
internal import MusterTesting

/// What a seed chooses for a cluster: its policy, and which optional fields its service sends.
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

    static let defaultRemovalDelay = Duration.seconds(300)

    let name: String
    let nodes: [String]
    let setUp: SetUp
    package let hasData: Bool
    package let sendsHeartbeats: Bool
    let heartbeatInterval = Duration.seconds(2)
    let lease = Duration.seconds(5)
    let removalDelay: Duration
    /// Nil if every node may join.
    let listed: [String]?
    /// The modes of automation that are not `act`.
    private(set) var modes: [String: String] = [:]
    let statesBlank: Bool
    /// Whether events have `store` and `start`.
    let statesProcess: Bool
    /// Whether `synced` and `syncFailed` have `command`.
    let statesCommand: Bool
    private let limits: [String: Int]

    init(name: String, _ dice: inout SeededGenerator) {
        self.name = name
        nodes = (1...2 + dice.pick(5)).map { "n\($0)" }
        setUp = dice.one(of: SetUp.allCases)
        hasData = dice.happens(perMille: 750)
        sendsHeartbeats = dice.happens(perMille: 400) && setUp == .explicit
        removalDelay = .seconds(dice.one(of: [15, 20, 30]))
        listed = dice.happens(perMille: 150) && setUp == .explicit ? nodes.dropLast() : nil
        statesBlank = dice.happens(perMille: 600) && hasData
        statesProcess = dice.happens(perMille: 500)
        statesCommand = dice.happens(perMille: 600)
        limits = [
            "concurrentSyncsMax": 1 + dice.pick(3), "concurrentSyncsPerSourceMax": 1 + dice.pick(2),
            "attemptsMax": 2 + dice.pick(3),
        ]
        for rule in ["join", "removal", "replacement"]
        where dice.happens(perMille: 120) && setUp != .never {
            modes[rule] = dice.one(of: ["propose", "propose", "observe"])
        }
    }

    /// The data of `configure`.
    var policy: [String: ListInput.Value] {
        var policy = limits.mapValues(ListInput.Value.number)
        for (rule, mode) in modes { policy[rule] = .text(mode) }
        policy["removalDelay"] = .duration(removalDelay)
        policy["lease"] = .duration(lease)
        policy["heartbeatInterval"] = .duration(heartbeatInterval)
        policy["stallRetry"] = .duration(.seconds(20))
        guard setUp == .explicit else { return policy }
        policy["membership"] = .text("events")
        policy["liveness"] = .text(sendsHeartbeats ? "heartbeats" : "events")
        policy["sync"] = .text(hasData ? "copy" : "none")
        if let listed {
            policy["joinPolicy"] = .text("listed")
            policy["listed"] = .list(listed.map(ListInput.Value.text))
        }
        return policy
    }

    /// The choices in words.
    var summary: String {
        let fields = [("blank", statesBlank), ("start", statesProcess), ("command", statesCommand)]
        return "\(name): \(nodes.count) nodes, set-up \(setUp), "
            + (hasData ? "with data" : "no data")
            + fields.filter(\.1).map { ", sends \($0.0)" }.joined()
            + (sendsHeartbeats ? ", sends heartbeats" : "")
    }
}
