package import MusterCommandLine
internal import MusterCore
internal import MusterFindings
package import MusterJournal
package import MusterModel
internal import MusterState

/// A cluster in the results of `clusters` and `status`.
package struct ClusterView: ResultObject {
    /// Without a policy, Muster issues no commands for a cluster.
    package enum Mode: String, CaseIterable, ResultConvertible {
        case standalone, cluster

        /// What people see instead of the words for programs.
        package static let labels = ["standalone": "no policy"]
    }

    /// Of a list, only the overview.
    package let state: ClusterState
    fileprivate let census: NodeCensus

    package init(_ cluster: AnyCluster) {
        state = cluster.overview
        census = NodeCensus(cluster)
    }

    package static let form = ResultForm<ClusterView>([
        .init("cluster", "the cluster's name") { $0.state.id },
        .init(
            "mode", "the mode; standalone: the cluster has no policy, so Muster issues no commands",
            labels: Mode.labels, minor: 4
        ) {
            $0.state.mode
        }.onlyForRaft,
        .init("nodes", "number of known nodes") { $0.census.known },
        .init("members", "number of members") { $0.census.members },
        .init("up", "number of nodes that are up", title: "agents up") { $0.census.up }
            .onlyForRaft,
        .init("serversDown", "number of nodes that are up without their server; absent: none") {
            $0.state.reportedServersDownCount
        }.onlyForRaft,
        .init("gone", "number of removed nodes that are not up", .wide) { $0.census.gone },
        .init("ready", "number of members that may get traffic; absent in a Raft cluster") {
            $0.census.ready
        }.unlessAllLackIt,
        .init("synced", "number of members with the data; absent in a Raft cluster") {
            $0.census.synced
        }.unlessAllLackIt,
        .listVersion(.shown) { $0.state.listVersion },
        .init("groups", "number of groups", minor: 1) { $0.state.groups.count }.onlyForRaft,
        .init("changes", "number of changes in progress") {
            $0.state.allChangeViews.count + $0.state.openCopies.count
        },
        .init("removals", "number of pending removals") { $0.census.pendingRemovals },
        .init(
            "membershipVersion", "a counter of the changes of members, roles, sizes and policy",
            .wide,
            title: "version"
        ) { $0.state.membershipVersion }.onlyForRaft,
        .init("seq", "the number of the newest decision", minor: 3) { $0.state.head.sequence },
        .init("at", "the time of that decision", title: "decided", minor: 2) { $0.state.at },
        .init("hash", "the hash of that decision's record", .wide) { $0.state.head.hash },
        .init("engine", "the cluster id of the engine", .wide) { $0.state.engine?.cluster }
            .onlyForRaft,
        .init("pausedUntil", "the end of the pause of automation", .wide) {
            $0.state.pause?.until
        },
        .init("proposals", "number of proposals that wait for an approval", .wide) {
            $0.state.proposals.count { $0.withheld == nil }
        },
    ])
}

extension ClusterState {
    package var mode: ClusterView.Mode { policy == nil ? .standalone : .cluster }

    /// Nil instead of 0.
    fileprivate var reportedServersDownCount: Int? {
        let count = nodes.keys.count { isServerDown(on: $0) }
        return count == 0 ? nil : count
    }

    /// The known nodes, and members that were never heard, by name.
    package var allNodes: [NodeID] {
        groups.isEmpty ? nodes.keys : Set(nodes.keys + nodesInGroups).sorted()
    }
}

/// A cluster in the result of `status`.
package struct ClusterHealth: ResultObject {
    /// From the worst to the best.
    package enum Word: String, CaseIterable, ResultConvertible {
        /// A group has no healthy majority, or a list has no ready member.
        case lost
        /// Nobody is heard who could tell whether a group works.
        case unknown
        /// Half of the members are silent, or the manager may be cut off: no node is removed.
        case frozen
        case troubled
        /// A group has fewer voters than it had, or than the policy demands.
        case degraded
        case well

        /// The value of the metric. Values of released versions never change.
        package var number: Int {
            switch self {
            case .well: 0
            case .degraded: 1
            case .troubled: 2
            case .frozen: 3
            case .lost: 4
            case .unknown: 5
            }
        }

        /// The worst of these words; well if there are none.
        package static func worst(of words: some Sequence<Word>) -> Word {
            let found = Set(words)
            return allCases.first(where: found.contains) ?? .well
        }

        package static let tones: [String: Tone] = [
            "well": .good, "degraded": .warning, "troubled": .bad, "frozen": .bad,
            "unknown": .bad, "lost": .bad,
        ]
    }

    private let view: ClusterView
    package let problems: [Problem]
    /// Whether nobody is heard who could tell whether a group works.
    package let isUnknown: Bool

    private var state: ClusterState { view.state }

    package init(_ view: ClusterView, problems: [Problem], isUnknown: Bool) {
        self.view = view
        self.problems = problems
        self.isUnknown = isUnknown
    }

    package static let form: ResultForm<ClusterHealth> = {
        var members = ClusterView.form.members { (health: ClusterHealth) in health.view }
        members.insert(
            .init("health", "the health of the cluster", tones: Word.tones) { $0.word }, at: 2)
        members.insert(
            .init(
                "activity", "whether Muster acts or only observes, for people", title: "muster",
                minor: 1
            ) { $0.activity }, at: 3)
        members[1] =
            .init(
                "mode", "standalone: the cluster has no policy, so Muster issues no commands",
                .wide,
                labels: ClusterView.Mode.labels
            ) { $0.state.mode }.onlyForRaft
        members = members.flatMap { member -> [ResultForm<ClusterHealth>.Member] in
            switch member.name {
            case "up": agentMembers
            case "serversDown": serverMembers
            default: [member]
            }
        }
        return ResultForm(
            members + [
                .init("frozen", "the reason why no node is removed at the moment", .wide) {
                    $0.state.refusalIfRemovalsAreSuspended.map(Messages.sentence)
                },
                .init("degraded", "the groups with too few voters", .wide) { $0.degraded }
                    .onlyForRaft,
                .init("stalled", "the nodes with a stalled change", .wide) {
                    $0.state.changes.filter { $0.value.isStalled }.map(\.key)
                }.onlyForRaft,
                .init("automation", "the mode of automation: observe, propose or act", .wide) {
                    automation($0.state.policy)
                },
            ])
    }()

    private static let agentMembers: [ResultForm<ClusterHealth>.Member] = [
        .init("up", "number of nodes that are up", .hidden) { $0.view.census.up },
        .init("upLabel", "the same for people; absent: it is out of date", title: "agents up") {
            health -> Int? in
            health.isUnknown && !health.isManaged || health.isLate
                ? nil : health.view.census.up
        }.onlyForRaft,
        .init(
            "workingLabel",
            "how many of the nodes that were not removed work, for people; absent: no manager records that",
            .hidden
        ) { $0.isManaged ? "\($0.view.census.working) of \($0.view.census.present)" : nil },
    ]

    private static let serverMembers: [ResultForm<ClusterHealth>.Member] = [
        .init(
            "serversDown", "number of nodes that are up without their server; absent: none", .hidden
        ) { $0.state.reportedServersDownCount },
        .init(
            "serversMissing",
            "number of servers that are down, also those without a running agent; absent: none is known",
            title: "servers down"
        ) { $0.missingServerCount }.onlyForRaft,
    ]

    private var missingServerCount: Int? {
        let found = problems.map(\.symptom).flatMap { symptom -> [NodeID] in
            switch symptom.condition {
            case .node(_, .down): isUnknown ? [] : symptom.nodes
            case .group(_, .tooFewRunning): symptom.nodes
            default: symptom.stoppedServers
            }
        }
        let nodes = Set(found + state.nodes.keys.filter { state.isServerDown(on: $0) })
        return nodes.isEmpty ? nil : nodes.count
    }

    /// Whether a silence is waiting for a manager that records it.
    private var isLate: Bool { problems.contains { $0.symptom.code == .decisionsLate } }

    private var isManaged: Bool {
        !problems.contains { [.noManager, .decisionsLate].contains($0.symptom.code) }
    }

    private var degraded: [GroupID] { state.groupsWithTooFewVoters }

    package var word: Word {
        if problems.contains(where: \.isLoss) { return .lost }
        if isUnknown { return .unknown }
        if state.refusalIfRemovalsAreSuspended != nil { return .frozen }
        if problems.contains(where: { $0.weight == .trouble }) { return .troubled }
        return degraded.isEmpty ? .well : .degraded
    }

    private var activity: String {
        guard isManaged else { return "no manager" }
        guard let policy = state.policy else { return "observes (no policy)" }
        if problems.contains(where: { $0.symptom.code == .paused }) { return "paused" }
        let rules = Self.rules(of: policy).filter { $0 != .placement || policy.replicas > 0 }
        let idle = rules.filter { policy.mode($0) != .act }
        if idle.isEmpty { return "acts" }
        if idle.count < rules.count {
            let exceptions = idle.map { "\($0.rawValue): \(policy.mode($0).rawValue)" }
            return "acts (\(exceptions.joined(separator: ", ")))"
        }
        return rules.contains { policy.mode($0) == .propose } ? "proposes" : "observes"
    }

    private static func automation(_ policy: Policy?) -> String {
        guard let policy else { return "none: no policy" }
        let rules = rules(of: policy)
        let modes = rules.map { policy.mode($0).rawValue }
        if Set(modes).count == 1 { return modes[0] }
        return zip(rules, modes).map { "\($0.rawValue) \($1)" }.joined(separator: ", ")
    }

    private static func rules(of policy: Policy) -> [Rule] {
        Rule.allCases.filter { PolicyMembers.counts($0.rawValue, in: policy) }
    }
}
