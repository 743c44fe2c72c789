internal import MusterAgent
internal import MusterLog
internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Raft groups with three replicas that carry out each change at once. Clients write to all of them.
final class InstantEngine: Sendable {
    private struct Group {
        var leader: NodeID
        var term: UInt64 = 1
        var version: UInt64 = 1
        var members: [Member]
    }

    private struct State {
        var groups: [GroupID: Group] = [:]
        /// The groups of each node.
        var replicas: [NodeID: Set<GroupID>] = [:]
    }

    private let state = Mutex(State())
    private let began = ContinuousClock.now
    private static let capabilities = Capabilities(startsAfterAdd: true)
    private static let writesPerSecond = 10.0

    /// Spreads replicas and leaders evenly, so that nothing has to move.
    init(nodes: [NodeIdentity], groupCount: Int) {
        state.withLock { state in
            for index in 0..<groupCount {
                let step = 1 + index / nodes.count % ((nodes.count - 1) / 2)
                let own = (0..<3).map { nodes[(index + $0 * step) % nodes.count] }
                let members = own.map { Member(node: $0.node, store: $0.store, role: .voter) }
                let group = GroupID(unchecked: "queue-\(10_000 + index)")
                state.groups[group] = Group(
                    leader: own[0].node, members: members.sorted { $0.node < $1.node })
                for each in own { state.replicas[each.node, default: []].insert(group) }
            }
        }
    }

    /// The agents of a new cluster on such an engine, with the default intervals.
    ///
    /// - Parameter connect: gives the log of a node, and whether its agent has to close it.
    static func agents(
        _ nodes: [NodeID], of cluster: ClusterID, groupCount: Int, in directory: String,
        connect: (NodeID) async throws -> (any EventLog, isOwn: Bool)
    ) async throws -> [Agent] {
        let folders = try nodes.map {
            try NodeFolder("\(directory)/\(cluster)/\($0)", cluster: cluster, node: $0)
        }
        let engine = InstantEngine(nodes: folders.map(\.mark.identity), groupCount: groupCount)
        var agents: [Agent] = []
        for (node, folder) in zip(nodes, folders) {
            let (log, isOwn) = try await connect(node)
            agents.append(
                Agent(
                    log: log, settings: AgentSettings(cluster: cluster), folder: folder,
                    executor: Node(engine: engine, node: node), logger: Logger(level: .error),
                    closesLog: isOwn))
        }
        return agents
    }

    func replicaCount(of node: NodeID) -> Int { state.withLock { $0.replicas[node]?.count ?? 0 } }

    fileprivate func observe(_ node: NodeID) -> NodeObservation {
        let commit = LogIndex(100 + UInt64((.now - began) / .seconds(1) * Self.writesPerSecond))
        let reports = state.withLock { state in
            (state.replicas[node] ?? []).sorted().compactMap { name in
                state.groups[name].map { Self.report(name, $0, by: node, commit) }
            }
        }
        let list = reports.map {
            NodeGroup(group: $0.group, capabilities: Self.capabilities, applied: commit)
        }
        return NodeObservation(blank: false, list: list, groups: reports)
    }

    private static func report(_ name: GroupID, _ group: Group, by node: NodeID, _ commit: LogIndex)
        -> GroupReport
    {
        let votes = group.members.contains { $0.node == node && $0.role == .voter }
        var report = GroupReport(
            group: name, state: votes ? .follower : .learner, term: Term(group.term),
            leader: group.leader, applied: commit, view: nil)
        guard group.leader == node else { return report }
        let members = group.members.map { member in
            let age = member.node == node ? 0 : Int.random(in: 0..<100)
            return MemberView(member: member, match: commit, contactAge: .milliseconds(age))
        }
        report.state = .leader
        report.view = LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(group.term), index: LogIndex(group.version)),
            commit: commit, firstIndex: nil, members: members)
        return report
    }

    fileprivate func carryOut(_ command: Command) {
        state.withLock { state in
            guard let name = command.group, var group = state.groups[name] else { return }
            var role: MemberRole?
            switch command.action {
            case .transferLeadership(let target):
                (group.leader, group.term) = (target, group.term + 1)
                state.groups[name] = group
                return
            case .addMember(let added): role = added.member
            case .promoteMember: role = .voter
            default: role = nil
            }
            group.members.removeAll { $0.node == command.node }
            state.replicas[command.node]?.remove(name)
            if let role {
                group.members.append(Member(node: command.node, store: command.store, role: role))
                group.members.sort { $0.node < $1.node }
                state.replicas[command.node, default: []].insert(name)
            }
            group.version += 1
            state.groups[name] = group
        }
    }

    /// The engine as the agent of one node sees it.
    struct Node: Executor {
        let engine: InstantEngine
        let node: NodeID

        func observe() async throws(ExecutorProblem) -> NodeObservation { engine.observe(node) }

        func carryOutHere(_: Work, progress _: @escaping @Sendable (CopyProgress) -> Void) async
            -> CommandOutcome
        { .succeeded(detail: "") }

        func prepare(_ work: Work) async -> Preparation {
            .conditional {
                engine.carryOut(work.command)
                return .succeeded(detail: "")
            }
        }
    }
}
