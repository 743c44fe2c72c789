/// The membership policy of a cluster. Events contain the whole policy, so the journal shows the
/// values behind each decision.
///
/// docs/raft/reference/rules.md describes the defaults.
package struct Policy: Hashable, Sendable {
    /// Whether automation only reports a change, proposes it, or makes it.
    package enum Mode: String, CaseIterable, Hashable, Sendable {
        case observe
        case propose
        case act
    }

    /// Which nodes may join by themselves.
    package enum JoinPolicy: String, CaseIterable, Hashable, Sendable {
        /// Every node with a valid identity.
        case open
        /// The nodes named in `listed`, and those that a request adds.
        case listed
    }

    /// Who decides which nodes are members.
    package enum MembershipSource: String, CaseIterable, Hashable, Sendable {
        /// The Raft groups, as their leaders report them.
        case raft
        /// The journal, from lifecycle events: see `MemberList`.
        case events
    }

    /// What shows that a node of a `MemberList` is down.
    package enum LivenessSource: String, CaseIterable, Hashable, Sendable {
        case events
        /// Also its silence.
        case heartbeats
        /// Also its silence, once it has sent a heartbeat. A new list begins with this.
        case auto
    }

    /// Whether a node of a `MemberList` copies data before it becomes a member.
    package enum Sync: String, CaseIterable, Hashable, Sendable {
        case copy
        case nothing = "none"
    }

    package var join: Mode = .act
    package var promotion: Mode = .act
    package var removal: Mode = .act
    package var replacement: Mode = .act
    package var joinPolicy: JoinPolicy = .listed
    /// The nodes that may join under `listed`, in order.
    package var listed: [NodeID] = []
    package var votersMin: UInt32 = 3
    package var votersMax: UInt32 = 7
    /// An upper limit. The engine's own limit applies, too.
    package var learnersMax: UInt32 = 16
    package var concurrentSyncsMax: UInt32 = 2
    package var concurrentSyncsPerSourceMax: UInt32 = 1
    package var attemptsMax: UInt32 = 10
    package var heartbeatInterval = DefaultTimes.heartbeatInterval
    /// How long a heartbeat counts as a sign of life.
    package var lease = DefaultTimes.lease
    /// How long a returned node gets no leadership and no promotion.
    package var trustDelay: Duration = .seconds(30)
    package var removalDelay = DefaultTimes.removalDelay
    package var stabilization: Duration = .seconds(10)
    package var catchUpTimeout: Duration = .seconds(600)
    package var observationInterval: Duration = .seconds(2)
    package var observationAgeMax: Duration = .seconds(5)
    package var changeLimit: Duration = .seconds(20)
    package var transferLimit: Duration = .seconds(10)
    package var observeLimit: Duration = .seconds(5)
    package var startLimit: Duration = .seconds(60)
    /// How long a copy may be without progress.
    package var copyLimit: Duration = .seconds(120)
    package var backoffMin: Duration = .seconds(1)
    package var backoffMax: Duration = .seconds(60)
    package var stallRetry: Duration = .seconds(600)
    /// The number of replicas of each group; 0: every node is in every group.
    package var replicas: UInt32 = 0
    /// Whether automation decides on which nodes the replicas are.
    package var placement: Mode = .act
    /// How many copies placement makes at the same time.
    package var movesMax: UInt32 = 10
    /// How many of them go to one node; 0: it follows from `movesMax`.
    package var movesPerNodeMax: UInt32 = 0
    /// No move fills a disk beyond so many percent.
    package var diskUseMax: UInt32 = 85

    package var membership: MembershipSource = .raft
    package var liveness: LivenessSource = .events
    package var sync: Sync = .copy

    /// The oldest release of the engine with which a node may join; 0: any.
    package var releaseMin = "0"

    package init() {}

    /// Whether the silence of a node means anything.
    package var expectsHeartbeats: Bool { membership == .raft || liveness == .heartbeats }

    /// The wait after so many failed attempts in a row.
    package func backoff(afterFailures count: UInt32) -> Duration {
        .backoff(afterFailures: count, from: backoffMin, to: backoffMax)
    }

    /// How many copies one node gets at the same time. A slow node leaves places for the others.
    package var copiesPerNode: Int {
        Int(movesPerNodeMax > 0 ? movesPerNodeMax : max(4, movesMax / 2))
    }

    /// Above so many percent, replicas leave a disk. A target stays well below, so none returns at once.
    package var diskUseRelieved: UInt32 { diskUseMax + (100 - min(diskUseMax, 100) + 2) / 3 }

    /// After how many leases of silence a node is suspected.
    package static let suspectLeases = 1
    /// After how many leases of silence a node is down.
    package static let downLeases = DefaultTimes.downLeases
    /// How long a request for another leader is valid.
    package static let transferRequestMax: Duration = .seconds(30)
    /// The shortest removal delay that a manager accepts without its own flag.
    package static let removalDelayMin = DefaultTimes.removalDelayMin
}
