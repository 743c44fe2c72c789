internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
package import MusterModel
package import MusterState

/// A group in the results of `groups` and `at`.
package struct GroupView: ResultObject {
    package let state: ClusterState
    package let id: GroupID
    package let group: GroupState
    /// Nil for a past state.
    package let health: GroupHealth?
    var refusesWrites = false

    /// All groups, in order.
    package static func all(_ snapshot: ClusterSnapshot) -> [GroupView] {
        let refusesWrites = snapshot.state.refusesWrites
        return snapshot.state.groups.map { id, group in
            GroupView(
                state: snapshot.state, id: id, group: group, health: snapshot.provable(of: id),
                refusesWrites: refusesWrites)
        }
    }

    /// Nil while the members, or their health, are not known: no leader has reported them, or it is
    /// new.
    private var known: GroupHealth? {
        health.flatMap { $0.isUnknownAfterElection || $0.voters.isEmpty ? nil : $0 }
    }

    /// The health with the voters that work while their agents are silent. A held voter may stop at any
    /// moment, so it is not added.
    private var working: GroupHealth? {
        // Without a leader no voter is proved healthy, but those that run need no repair.
        if var health = known, health.condition == .lost,
            health.runningVoters.count < health.majoritySize
        {
            health.healthy = health.runningVoters
            return health
        }
        guard var health = known, let participating = health.countingParticipatingVoters?.healthy
        else {
            return known
        }
        let withoutAgent = participating.filter {
            state.nodes[$0]?.agent.isHeard != true && !state.isHeld($0, at: state.at)
        }
        health.healthy = Set(health.healthy + withoutAgent).sorted()
        return health
    }

    /// Without a leader's report, no voter counts as healthy. That does not mean that the group has failed.
    private var isUnknown: Bool { known?.condition == .unknown }

    private var workingLeader: NodeID? {
        guard let leader = group.leader, health?.condition != .lost else { return nil }
        return state.isServerDown(on: leader) ? nil : leader
    }

    /// A missing report does not show that the leader is gone: its agent may be away.
    private var troubleLabel: String? {
        if health?.condition == .lost { return "no majority" }
        if refusesWrites { return "an alarm blocks writes" }
        guard let code = health?.refusalIfReportIsUnusable?.code else {
            let held = group.voters.filter { state.isHeld($0, at: state.at) }
            return held.isEmpty ? nil : "held: \(held.spaced)"
        }
        return code == .noLeader ? "no report from its leader" : code.rawValue
    }

    package static let form = ResultForm<GroupView>([
        .init("cluster", "the cluster's name", .wide) { $0.state.id },
        .init("group", "the group's name") { $0.id },
        .init("leader", "the leader, as last observed", .hidden) { $0.group.leader },
        .init(
            "workingLeader", "the same; absent: its server is down, or it has no majority",
            title: "leader"
        ) { $0.workingLeader },
        .init("term", "the Raft term", .wide) { $0.group.term },
        .init("version", "the version of the configuration: TERM.INDEX", .wide) {
            $0.group.configuration?.version
        },
        .init("voters", "the voters of the last committed configuration") { $0.group.voters },
        .init("learners", "the learners of the last committed configuration") { $0.group.learners },
        .init("pending", "whether a newer configuration waits for its commit", .wide) {
            $0.group.configuration?.pending ?? false
        },
        .init("desired", "the target number of voters", .wide) {
            $0.state.isPlaced ? $0.state.replicas(of: $0.id) : Int($0.group.desired)
        },
        .init("floor", "the number of voters that must remain", .wide, title: "minimum") {
            $0.state.minimumVoters(of: $0.id)
        },
        .init(
            "healthy", "the voters with a recent heartbeat, contact to the leader and all entries",
            .hidden
        ) {
            $0.known?.healthy
        },
        .init(
            "working",
            "the healthy voters, and those whose servers work while their agents are silent",
            title: "healthy", minor: 1
        ) { $0.working?.healthy },
        .init("needed", "number of voters that are a majority", minor: 2) {
            Proof.quorum(of: $0.group.voters.count)
        },
        .init(
            "spare", "number of healthy voters that may fail without the loss of the majority",
            .hidden
        ) {
            $0.known?.toleratedFailures
        },
        .init(
            "workingSpare",
            "the same for the working voters; negative: so many more are needed for a majority",
            .hidden
        ) { $0.working?.toleratedFailures },
        .init(
            "spareLabel", "the same for people; absent: no leader reports", title: "spare",
            tones: ["0": .warning]
        ) { $0.isUnknown ? nil : $0.working?.toleratedFailures },
        .init("oneMoreFailure", "the effect of one more failure", .wide) {
            $0.isUnknown
                ? "has an unknown effect, because no leader reports"
                : $0.working.map(Messages.oneMoreFailure)
        },
        .init("observed", "the time of the newest observation by a leader", .wide) {
            $0.health?.lastReportTime
        },
        .init("closed", "whether the next change waits for a new observation by the leader", .wide)
        {
            $0.group.closing != nil
        },
        .init(
            "unusable", "the reason why the group cannot be changed at the moment", .hidden
        ) {
            $0.health?.refusalIfReportIsUnusable
        },
        .init("troubleLabel", "the same for people", title: "trouble") { $0.troubleLabel },
        .init("seq", "the newest decision of the cluster", .wide) { $0.state.head.sequence },
    ])
}

extension GroupState {
    package var learners: [NodeID] {
        configuration?.members.filter { $0.role == .learner }.map(\.node) ?? []
    }

    /// The version that a view must exceed before the group is changed again; nil if the known
    /// configuration exceeds it already.
    package var closing: ConfigurationVersion? {
        guard let closedAt, let known = configuration?.version, known > closedAt else {
            return closedAt
        }
        return nil
    }
}
