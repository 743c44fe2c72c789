internal import MusterLog
internal import MusterModel
internal import MusterWire

/// The messages of a service with many nodes and groups. Every node is in every group, seven of
/// them are voters, and each of them leads some of the groups.
struct SampleFleet {
    let cluster: ClusterID
    private let nodes: [NodeIdentity]
    private let groups: [GroupID]
    /// The round from which the last node is dead; nil if it lives. It must lead no group.
    var death: Int?

    init(_ number: Int, nodeCount: Int, groupCount: Int) {
        cluster = ClusterID(unchecked: "service-\(number)")
        // In the order of their names, like agents.
        let names = (0..<nodeCount).map { NodeID(unchecked: "n\($0)") }.sorted()
        nodes = names.indices.map {
            NodeIdentity(
                node: names[$0], store: Identifier(high: UInt64(number), low: UInt64($0)),
                start: Incarnation(1))
        }
        groups = (0..<groupCount).map { GroupID(unchecked: "g\($0)") }.sorted()
    }

    var founded: [NewRecord] {
        var patch = PolicyPatch()
        patch.joinPolicy = .listed
        return [configured(patch, id: "configure")] + announced + observed(0, isSoft: false)
    }

    var announced: [NewRecord] {
        nodes.indices.map { index in
            cluster.record(
                .fact(
                    .nodeUp(
                        NodeUp(
                            identity: nodes[index], boot: nodes[index].store, role: role(index),
                            blank: false, engine: nil, address: "", zone: "", groupsVersion: 1,
                            groups: groups.map {
                                NodeGroup(
                                    group: $0, capabilities: Capabilities(), applied: LogIndex(1))
                            }))), "up-\(index)")
        }
    }

    func configured(_ patch: PolicyPatch, id: String) -> NewRecord {
        requested(.configure(patch), id: id)
    }

    func requested(_ action: Request.Action, id: String) -> NewRecord {
        let request = Request(
            id: RequestID(unchecked: id), principal: Principal(unchecked: "bench"),
            reason: "", validFor: .seconds(3600), onlyAt: nil, overrides: [],
            action: action)
        return cluster.record(.request(request), id)
    }

    /// A heartbeat of every living node. A round takes one second.
    func beats(_ round: Int) -> [NewRecord] {
        living.map {
            cluster.record(
                .heartbeat(Heartbeat(identity: $0, boot: $0.store, copies: [])), "beat-\(round)")
        }
    }

    /// The reports of all nodes about their groups, one record per node.
    func observed(_ round: Int, isSoft: Bool) -> [NewRecord] {
        let commit = Self.commit(round)
        return living.indices.map { index in
            let reports = groups.indices.map { group -> GroupReport in
                let leads = group % voters == index
                return GroupReport(
                    group: groups[group], state: leads ? .leader : .follower, term: Term(1),
                    leader: nodes[group % voters].node, applied: commit,
                    view: leads ? view(round) : nil)
            }
            let report = GroupsReport(observer: nodes[index], groups: reports)
            return cluster.record(
                isSoft ? .report(report) : .fact(.groupObserved(report)), "seen-\(round)-\(index)")
        }
    }

    /// One group has the next of its voters as leader, in a new term.
    func news(_ index: Int) -> NewRecord {
        let (group, round) = (index % groups.count, index / groups.count + 1)
        let leader = nodes[(group + round) % voters]
        let report = GroupReport(
            group: groups[group], state: .leader, term: Term(UInt64(round) + 1),
            leader: leader.node, applied: LogIndex(100), view: view(0))
        return cluster.record(
            .fact(.groupObserved(GroupsReport(observer: leader, groups: [report]))), "news-\(index)"
        )
    }

    /// The nodes get a further group, which the first of them leads.
    func created(_ group: GroupID) -> [NewRecord] {
        let list = ListedGroups(
            capabilities: Capabilities(), groups: [.init(group: group, applied: LogIndex(1))])
        let report = GroupReport(
            group: group, state: .leader, term: Term(1), leader: nodes[0].node,
            applied: LogIndex(100),
            view: view(0))
        let facts: [Fact] =
            nodes.map { .nodeGroups($0, version: 1, list) }
            + [.groupObserved(GroupsReport(observer: nodes[0], groups: [report]))]
        return facts.enumerated().map { cluster.record(.fact($1), "created-\(group)-\($0)") }
    }

    func deleted(_ group: GroupID) -> NewRecord {
        cluster.record(.fact(.groupDeleted(nodes[0], group: group)), "deleted-\(group)")
    }

    private var living: ArraySlice<NodeIdentity> { nodes.dropLast(death == nil ? 0 : 1) }

    private static func commit(_ round: Int) -> LogIndex { LogIndex(UInt64(round) * 100 + 100) }

    private var voters: Int { min(7, nodes.count) }

    private func role(_ index: Int) -> Role { index < voters ? .voter : .replica }

    private func view(_ round: Int) -> LeaderView {
        let members = nodes.indices.map { index in
            let reached = index < living.count ? round : death ?? round
            return MemberView(
                member: Member(
                    node: nodes[index].node, store: nodes[index].store,
                    role: index < voters ? .voter : .learner),
                match: Self.commit(reached),
                contactAge: .seconds(round - reached) + .milliseconds(20))
        }
        return LeaderView(
            confirmed: true, changePermitted: true, pending: false,
            version: ConfigurationVersion(term: Term(1), index: LogIndex(1)),
            commit: Self.commit(round),
            firstIndex: LogIndex(1), members: members)
    }
}
