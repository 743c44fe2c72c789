package import MusterValues

/// What operators can set for a list. docs/reference/commands.md describes each value.
package struct ListPolicy: Hashable, Sendable {
    /// The kinds of change that Muster makes by itself. Each has its own mode.
    package enum Automation: String, CaseIterable, Hashable, Sendable {
        case join, removal
        /// A new copy for a member that has lost its data.
        case replacement
    }

    /// Whether Muster only reports a change, proposes it, or makes it.
    package enum Mode: String, CaseIterable, Hashable, Sendable {
        case observe, propose, act
    }

    /// Whether a node copies the data before it becomes a member.
    package enum Sync: String, CaseIterable, Hashable, Sendable {
        case copy
        case nothing = "none"
    }

    /// Which nodes are down when they send no heartbeats.
    package enum Liveness: String, CaseIterable, Hashable, Sendable {
        /// None.
        case events
        /// All.
        case heartbeats
        /// Those that have sent one, or have stated a lease.
        case auto
    }

    package var join = Mode.act
    package var removal = Mode.act
    package var replacement = Mode.act
    /// Whether only the `listed` nodes join by themselves.
    package var restrictsJoins = false
    package var listed: [NodeID] = []
    /// Nil until an operator or the founder says it. A node then copies the data.
    package var sync: Sync?
    package var liveness = Liveness.auto
    package var heartbeatInterval = DefaultTimes.heartbeatInterval
    /// How long a heartbeat shows that its node is up.
    package var lease = DefaultTimes.lease
    package var removalDelay = DefaultTimes.removalDelay
    package var concurrentSyncsMax: UInt32 = 2
    package var concurrentSyncsPerSourceMax: UInt32 = 1
    /// After so many failures, a copy is repeated only every `stallRetry`.
    package var attemptsMax: UInt32 = 10
    package var backoffMin = Duration.seconds(1)
    package var backoffMax = Duration.seconds(60)
    package var stallRetry = Duration.seconds(600)
    /// After so long without progress, operators are told of a copy.
    package var copyLimit = Duration.seconds(120)

    /// The shortest lease that a node can state.
    package static let leaseMin = Duration.seconds(1)

    package init() {}

    /// Whether the members have data, which a new member has to copy.
    package var hasData: Bool { sync != .nothing }

    func mode(of automation: Automation) -> Mode {
        switch automation {
        case .join: join
        case .removal: removal
        case .replacement: replacement
        }
    }
}
