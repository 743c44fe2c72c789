package import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterJournal
internal import MusterList
package import MusterModel
package import MusterState
internal import MusterVerdicts
package import MusterWire

/// A node in the results of `nodes`, `node` and `at`.
package struct NodeView: ResultObject {
    package let state: ClusterState
    package let record: MemberRecord
    package let node: NodeState
    package let groups: [NodeGroupView]
    /// The findings whose cause lies on this node, the worst first.
    package let findings: [FindingView]
    private let isOnlyAgentSilent: Bool
    private let serverFailure: Symptom?
    private let lostGroups: Set<GroupID>
    /// Nil if the node is not being removed.
    package private(set) var removal: RemovalView?

    /// Nil if neither the cluster nor one of its groups knows the node.
    ///
    /// - Parameter heard: the reports of heartbeats and leaders about its groups.
    package init?(
        _ state: ClusterState, _ id: NodeID, _ heard: HeardGroups? = nil,
        findings: NodeFindings = NodeFindings()
    ) {
        var state = state
        if state.nodes[id] == nil { state.nodes[id] = NodeState(neverHeard: id, state) }
        guard let record = MemberRecord(state, id), let node = state.nodes[id] else { return nil }
        self.state = state
        self.record = record
        self.node = node
        groups = record.groups.map { NodeGroupView($0, of: id, heard) }
        self.findings = findings.about([id])
        isOnlyAgentSilent = findings.isOnlyAgentSilent(on: id)
        serverFailure = findings.serverFailure(on: id)
        lostGroups = findings.lostGroups
        removal = RemovalView(ClusterSnapshot(state), id)
    }

    /// All nodes, in order, as the journal alone describes them.
    package static func all(_ state: ClusterState) -> [NodeView] {
        state.allNodes.compactMap { NodeView(state, $0) }
    }

    /// All nodes, in order, with their findings if the snapshot has evidence.
    package static func all(_ snapshot: ClusterSnapshot, _ heard: HeardGroups?) -> [NodeView] {
        snapshot.state.allNodes.compactMap(maker(of: snapshot.state, snapshot, heard))
    }

    /// Makes the view of any node, so that a page of a long list needs only its own.
    ///
    /// - Parameter snapshot: for findings and removals. The overview of the state is enough.
    package static func maker(
        of state: ClusterState, _ snapshot: ClusterSnapshot, _ heard: HeardGroups?
    ) -> (NodeID) -> NodeView? {
        let findings = NodeFindings(snapshot)
        let removals = Dictionary(
            uniqueKeysWithValues: RemovalView.all(snapshot).map { ($0.node, $0) })
        return { node in
            var view = NodeView(state, node, heard, findings: findings)
            view?.removal = removals[node]
            return view
        }
    }

    /// The nodes with this status and this membership, in order; nil: any.
    package static func names(
        in state: ClusterState, status: NodeState.Liveness?, membership: Membership?
    ) -> [NodeID] {
        if status == nil, membership == nil { return state.allNodes }
        return state.allNodes.filter { node in
            // A member that was never heard has no state of its own.
            guard let known = state.nodes[node] else {
                guard let record = NodeView(state, node)?.record else { return false }
                return [nil, record.liveness].contains(status)
                    && [nil, record.membership].contains(membership)
            }
            return (status == nil || status == known.liveness)
                && (membership == nil || membership == state.membership(of: node))
        }
    }

    private var statusLabel: String {
        if isOnlyAgentSilent { return "agent silent" }
        let isStopping = node.stopAnnounced && node.agent != .down
        return isStopping ? "stopping" : record.liveness.rawValue
    }

    /// The journal keeps a failed leader until another one is elected.
    private var groupConditions: [String] {
        if record.membership == .removed { return [] }
        var record = record
        for index in record.groups.indices
        where serverFailure != nil || lostGroups.contains(record.groups[index].group) {
            record.groups[index].leader = false
        }
        return Messages.standing(record)
    }

    /// An agent that runs does not make its node work.
    private var condition: (label: String, since: Timestamp?) {
        if statusLabel == "up" {
            if node.listing.isMember && !node.listing.isSynced { return ("no data", nil) }
            if let loss = findings.first(where: { $0.cause.code == .diskLost }),
                node.content.wasEmptyAtStart
            {
                return ("no data", loss.cause.since)
            }
            if let serverFailure { return ("server down", serverFailure.since) }
        }
        // The state does not keep the time at which a stop was announced.
        if statusLabel == "stopping" { return (statusLabel, nil) }
        return (statusLabel, ifHeard(record.livenessSince))
    }

    /// Nil in a Raft cluster.
    private var listed: ListedNode? { node.listing.node }

    private func ifHeard<Value>(_ value: Value) -> Value? {
        node.liveness == .unknown ? nil : value
    }

    package static let form = ResultForm<NodeView>(
        membersOfStatus + membersOfList + membersOfDetails)

    private static let membersOfStatus: [ResultForm<NodeView>.Member] = [
        .init("cluster", "the cluster's name", .wide) { $0.record.cluster },
        .init("node", "the node's name") { $0.record.node },
        .init(
            "membership", "the membership, as confirmed by the node's groups",
            tones: ["member": .good, "removing": .warning, "removed": .dim]
        ) { $0.record.membership },
        .init(
            "status", "the status, based on the heartbeats of the node's agent", .hidden
        ) { $0.record.liveness },
        .init(
            "statusLabel",
            "the status for people; agent silent: the node's server works; stopping: the node has announced its stop",
            .hidden
        ) { $0.statusLabel },
        .init(
            "condition", "the same, or server down or no data if only the node's agent works",
            title: "status",
            tones: [
                "up": .good, "suspect": .warning, "agent silent": .warning, "stopping": .warning,
                "down": .bad, "server down": .bad, "no data": .bad,
            ]
        ) { $0.condition.label },
        .init("conditionSince", "the start of this condition", title: "since", minor: 2) {
            $0.condition.since
        },
        .init(
            "statusSince", "the start of the status; absent: no heartbeat was received", .hidden
        ) {
            $0.ifHeard($0.record.livenessSince)
        },
        .init("role", "the intended role of the node", .hidden) { $0.record.role },
        .init(
            "roleLabel", "the same for people; a list of members has no voters", title: "role",
            minor: 3
        ) {
            $0.state.hasMemberList && $0.record.role == .voter ? nil : $0.record.role
        }.unlessAllLackIt,
    ]

    private static let membersOfList: [ResultForm<NodeView>.Member] = [
        .listVersion { $0.state.listVersion },
        .init(
            "memberSince", "the version of the list of members that has added the node",
            title: "added in"
        ) { $0.record.memberSince }.unlessAllLackIt,
        .init("synced", "whether the node is in a list of members, and has the data", .wide) {
            $0.record.isSynced
        }.unlessAllLackIt,
        .init("ready", "whether that list lets the node get traffic", .hidden) { view in
            view.listed.map { $0.notReady == nil }
        },
        .init("notReady", "why it does not; absent if the node is ready", .hidden) {
            $0.listed?.notReady
        },
        .init("readyLabel", "both for people", title: "ready", tones: ["yes": .good]) { view in
            view.listed.map { StandingWords(node: $0).readiness }
        }.unlessAllLackIt,
        .init(
            "watched",
            "whether that list expects heartbeats; otherwise only an event makes the node down",
            labels: ["no": "by nobody", "yes": "by heartbeats"], minor: 1
        ) { view in
            view.state.memberList?.policy.flatMap { view.listed?.isWatched(under: $0) }
        }.unlessAllLackIt,
        .init("addressLabel", "its address in that list, for people", title: "address") { view in
            view.listed.map(\.profile.address)
        }.unlessAllLackIt,
        .init("labels", "its labels in that list, as an object of texts") {
            $0.listed?.profile.labels
        }.unlessAllLackIt,
        .init("process", "the name that it has given its process in that list", .wide) {
            $0.listed?.profile.mark.process
        }.unlessAllLackIt,
        .init("rival", "another process that waits for its name in that list", .hidden) { view in
            view.listed?.rival.map { RivalView($0.mark, isRefused: $0.isRefused) }
        },
        .init(
            "source", "the member of that list from which the node copies the data",
            title: "copies from"
        ) { $0.node.listing.source }.unlessAllLackIt,
    ]

    private static let membersOfDetails: [ResultForm<NodeView>.Member] = [
        .init(
            "standing",
            "the groups of the node; * marks a leader, and a role is added if it is not voter",
            .hidden
        ) { Messages.standing($0.record) },
        .init("groupLabels", "the same for people; a removed node has none", .hidden) {
            $0.record.membership == .removed ? [] : Messages.standing($0.record)
        },
        .init("groupConditions", "the same; * marks only a leader that works", title: "groups") {
            $0.groupConditions
        }.onlyForRaft,
        .init("groups", "the groups of the node, by name", .hidden) { $0.groups },
        .init("finding", "the code of the worst finding whose cause lies on the node") {
            $0.findings.first?.cause.code
        },
        .init(
            "problem", "the most important problem that its agent reports",
            tones: NodeProblem.tones, labels: ["other": "remark"], minor: 4
        ) { $0.record.problems.present.first?.code }.onlyForRaft,
        .init("problems", "the problems that its agent reports", .hidden) { $0.record.problems },
        .init("removal", "the state of the pending removal; absent: none", .hidden) {
            $0.removal?.phase.stage
        },
        .init(
            "removalLabel", "the same for people", title: "removal",
            tones: ["scheduled": .warning, "blocked": .warning, "stalled": .bad]
        ) { $0.removal?.stageLabel },
        .init("removalDue", "the deadline of the pending removal", title: "due", minor: 1) {
            $0.record.removalDue
        },
        .init(
            "reason", "the reason why the node may not join, or why its removal is blocked", .hidden
        ) {
            view in
            view.removal?.blocked.map(\.sentenceWithCode)
                ?? view.record.refusal.map {
                    "\($0.code.rawValue): " + Messages.explained($0, view.state)
                }
                ?? view.removal?.obstacleSentence
        },
        .init("reasonLabel", "the same for people", title: "reason") { view in
            view.removal?.blocked.map { "\($0.sentence) [\($0.code.rawValue)]" }
                ?? view.record.refusal.map {
                    "\(Messages.explained($0, view.state)) [\($0.code.rawValue)]"
                }
                ?? view.removal?.obstacleSentence
        },
        .init("refusal", "the reason why the node may not join", .hidden) { $0.record.refusal },
        .init("store", "the identity of the node's disk", .wide, title: "disk") {
            $0.record.store == .unknown ? nil : $0.record.store
        },
        .init("start", "number of process starts on that disk", .wide) {
            $0.state.hasMemberList ? $0.node.identity.statedStart : $0.ifHeard($0.record.start)
        },
        .init("boot", "the identity of the node's process", .wide, title: "process") {
            $0.state.hasMemberList ? nil : $0.ifHeard($0.node.boot)
        }.onlyForRaft,
        .init("address", "the address of the node", .wide) { $0.record.address.unlessEmpty }
            .onlyForRaft,
        .init("zone", "the failure domain of the node", .wide) { $0.record.zone.unlessEmpty },
        .init("started", "the time of the last start", .wide) { $0.ifHeard($0.node.started) },
        .init("returned", "the time of the return after a silence", .wide) { $0.node.returned }
            .onlyForRaft,
        .init("heldUntil", "the end of the hold", .wide) { $0.node.hold?.until },
        .init(
            "flapScore",
            "a score that increases when the node goes down and returns, as of the newest decision",
            .wide
        ) {
            $0.node.flaps.points(at: $0.state.at)
        }.onlyForRaft,
        .init(
            "damped", "whether the node has gone down and returned too often", .wide,
            title: "unstable", tones: ["yes": .warning]
        ) {
            $0.node.flaps.isFlapping(at: $0.state.at)
        }.onlyForRaft,
        .init("seq", "the newest decision of the cluster", .wide) { $0.record.sequence },
        .init(
            "drains", "what keeps it out of traffic in a list of members, until `release`",
            .table("drains")
        ) {
            $0.listed?.drains.all.map(DrainView.init)
        },
    ]
}

extension NodeState {
    /// A member without an agent, as its groups describe it; nil if no group has it.
    fileprivate init?(neverHeard node: NodeID, _ state: ClusterState) {
        let seats = state.groups.values.compactMap { $0.member(node) }
        guard let seat = seats.first else { return nil }
        let isVoter = seats.contains { $0.role == .voter }
        let identity = NodeIdentity(
            node: node, store: seat.store ?? .unknown, start: Incarnation(0))
        self.init(
            NodeUp(
                identity: identity, boot: .unknown, role: isVoter ? .voter : .replica,
                blank: false, engine: nil, address: "", zone: "", groupsVersion: 0, groups: []),
            at: .zero)
        liveness = .unknown
    }
}

/// A node's part in one of its groups.
package struct NodeGroupView: ResultObject {
    private let entry: MemberRecord.GroupEntry
    private var server: ServerState?
    /// The leader's view of the node.
    private var member: MemberView?
    private var committed: LogIndex?
    private var isHealthy: Bool?

    package init(_ entry: MemberRecord.GroupEntry, of node: NodeID, _ heard: HeardGroups?) {
        self.entry = entry
        guard let heard, let seen = heard.snapshot.evidence?.groups[entry.group] else { return }
        if heard.snapshot.state.nodes[node]?.agent != .down {
            server = seen.members[node]?.own?.state
        }
        member = seen.view?.view.members.first { $0.member.node == node }
        committed = seen.view?.view.commit
        if let health = heard.health[entry.group], health.voters.contains(node) {
            isHealthy = health.healthy.contains(node)
        }
    }

    private var copy:
        (source: NodeID?, since: Timestamp?, index: LogIndex?, error: String?, attempts: UInt32?)
    {
        switch entry.sync {
        case .notStarted, nil: (nil, nil, nil, nil, nil)
        case .syncing(let source, let since): (source, since, nil, nil, nil)
        case .synced(let index): (nil, nil, index, nil, nil)
        case .failed(let reason, let attempts): (nil, nil, nil, reason, attempts)
        }
    }

    private var lag: UInt64? {
        guard let match = member?.match, let committed else { return nil }
        return committed.value - min(committed.value, match.value)
    }

    package static let form = ResultForm<NodeGroupView>([
        .init("group", "the group's name") { $0.entry.group },
        .init("role", "the role in the committed configuration") { $0.entry.role },
        .init("leads", "whether the node is the leader, as last observed") { $0.entry.leader },
        .init(
            "server", "the state of the node's server, as reported by its agent",
            tones: ["stopped": .bad]
        ) {
            $0.server
        },
        .init("healthy", "whether the node is a healthy voter", tones: ["no": .warning]) {
            $0.isHealthy
        },
        .init("lag", "number of committed entries that the node does not have yet") { $0.lag },
        .init("contact", "time since the last contact with the leader") {
            $0.member?.contactAge
        },
        .init("sync", "the progress of the copy of the group's data") { $0.entry.sync },
        .init("source", "the source of the copy", title: "from") { $0.copy.source },
        .init("syncSince", "the start of the copy", title: "since") { $0.copy.since },
        .init("index", "the last entry of the copy") { $0.copy.index },
        .init("syncError", "the error of the copy", title: "error") { $0.copy.error },
        .init("attempts", "number of failed copies", .wide) { $0.copy.attempts },
        .init("match", "the last entry of the node, according to the leader", .wide) {
            $0.member?.match
        },
        .init("committed", "the last committed entry", .wide) { $0.committed },
    ])
}

/// The evidence about groups that `node` and `nodes --lag` add to the state.
package struct HeardGroups {
    package let snapshot: ClusterSnapshot
    package let health: [GroupID: GroupHealth]

    package init(_ snapshot: ClusterSnapshot) {
        self.snapshot = snapshot
        health = snapshot.state.groups.keys.reduce(into: [:]) { health, group in
            health[group] = snapshot.health(of: group) ?? Self.broken(group, snapshot)
        }
    }

    /// The health of a group that does not work. Nil if nobody is heard who could tell.
    private static func broken(_ group: GroupID, _ snapshot: ClusterSnapshot) -> GroupHealth? {
        snapshot.provable(of: group).flatMap { $0.condition == .unknown ? nil : $0 }
    }
}

extension NodeProblem: ResultObject {
    package static let tones = Dictionary(
        uniqueKeysWithValues: Code.allCases.map {
            ($0.rawValue, $0.isTrouble ? Tone.bad : .warning)
        })

    package static let form = ResultForm<NodeProblem>([
        .init("problem", "the kind of problem", tones: tones) { $0.code },
        .init("group", "the group that it concerns; absent: the whole node") { $0.group },
        .init("since", "its beginning") { $0.since },
        .init("sentence", "what is wrong, and what to do", title: "description") { $0.sentence },
        .init("kind", "what exactly it is; absent: its agent does not say", .hidden) {
            $0.statedKind?.name
        },
        .init("subjects", "the names of what it concerns; absent: none", .hidden) {
            $0.subjects.isEmpty ? nil : $0.subjects
        },
    ])
}
