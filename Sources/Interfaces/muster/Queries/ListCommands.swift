import MusterCommandLine
import MusterCore
import MusterJournal
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

enum ListCommands {
    static let clusters = Command(
        "clusters", "list the clusters",
        examples: [.init("clusters", "list all clusters of the log")],
        options: [CommonOptions.onlyCluster], exitCodes: [.notFound],
        result: .list(
            "clusters", of: ClusterView.self, "the clusters, by name", name: "cluster",
            empty: "no clusters")
    ) { call in
        try await Query.run(call, describesLists: false) { query in
            try call.show(list: query.folds().lazy.map(ClusterView.init))
            return .ok
        }
    }

    static let nodes = Command(
        "nodes", "list the nodes of a cluster",
        discussion: """
            In a list of members, READY says whether the node may get traffic, or else why not. A \
            node that is watched by nobody sends no heartbeats, so only an event makes it down.

            FINDING is the code of the worst finding of `muster status` whose cause lies on the \
            node.

            In a Raft cluster, the membership is what the groups of the node have confirmed, not \
            what is planned. The status depends on the heartbeats of the node's agent. A star \
            marks the groups that the node leads. While the journal records nothing unusual about \
            any node, the command reads no reports of agents and shows no findings, unless --lag \
            is given.
            """,
        examples: [
            .init("nodes", "list all nodes"),
            .init("nodes -o wide", "also show disks, starts and failure domains"),
            .init("nodes --status down -o name", "list the names of the nodes that are down"),
            .init("nodes --watch", "update the list continuously"),
        ],
        options: [
            CommonOptions.cluster, Watching.option,
            CommandOption(
                "status", value: "STATUS", .word(NodeState.Liveness.allCases.map(\.rawValue)),
                "list only nodes with this status"),
            CommandOption(
                "membership", value: "WORD", .word(Membership.allCases.map(\.rawValue)),
                "list only nodes with this membership"),
            CommandOption(
                flag: "lag", summary: "add the current lag and health of each server to the JSON"),
        ],
        exitCodes: [.notFound],
        result: .list(
            "nodes", of: NodeView.self, "the nodes, by name", name: "node", empty: "no nodes")
    ) { call in
        let status = call.text("status").flatMap(NodeState.Liveness.init)
        let membership = call.text("membership").flatMap(Membership.init)
        let showsLag = call.flag("lag")
        return try await Watching.list(
            call, evidence: showsLag ? .whole : .present, describesLists: true,
            onlyIf: showsLag ? nil : { @Sendable in NodeFindings.areLikely(in: $0) }
        ) { snapshot, cluster in
            let state = cluster.described
            let view = NodeView.maker(of: state, snapshot, showsLag ? HeardGroups(snapshot) : nil)
            return NodeView.names(in: state, status: status, membership: membership).lazy.map(view)
        }
    }

    static let groups = Command(
        "groups", "list the groups of a cluster",
        discussion: """
            The members of a group are those of its last committed configuration. A voter is \
            healthy if its agent has sent a heartbeat within the lease, the leader is in contact \
            with it, and it has caught up. SPARE is the number of healthy voters that may fail \
            without the loss of the majority. The table also counts a voter whose server works while \
            its agent is silent, although no proof relies on such a voter.
            """,
        examples: [
            .init("groups", "list the groups with leaders and healthy voters"),
            .init("groups -o wide", "also show terms, versions and the effect of one more failure"),
            .init("groups --watch", "update the list continuously"),
        ],
        options: [CommonOptions.cluster, Watching.option], exitCodes: [.notFound],
        result: .list(
            "groups", of: GroupView.self, "the groups, by name", name: "group", empty: "no groups")
    ) { call in
        try await Watching.list(call, evidence: .present) { snapshot, _ in GroupView.all(snapshot) }
    }

    static let changes = Command(
        "changes", "list the membership changes in progress, with their current steps",
        discussion: "In a list of members, these are the open copies.",
        examples: [
            .init("changes", "list all changes in progress"),
            .init("changes -o json", "print all steps for a program"),
        ],
        options: [CommonOptions.cluster, Watching.option], exitCodes: [.notFound],
        result: .list(
            "changes", of: CurrentChangeView.self, "the changes, by node", name: "node",
            empty: "no changes in progress")
    ) { call in
        try await Watching.list(call) { snapshot, _ in CurrentChangeView.all(snapshot) }
    }

    static let removals = Command(
        "removals", "list the pending removals of nodes, with deadlines and obstacles",
        discussion: """
            A member that stays down is removed at its deadline, unless most members are missing \
            or its data is needed. `cancel` cancels a removal, and `extend` postpones it.

            In a Raft cluster, a silent member is removed at its deadline if no leader of its \
            groups had contact with it during the whole delay, fewer than half of the members are \
            silent, and a majority is healthy before and after the removal.
            """,
        examples: [
            .init("removals", "list the deadlines"),
            .init("removals --watch", "update the list continuously"),
            .init("removals -o name", "list the names for a script"),
        ],
        options: [CommonOptions.cluster, Watching.option], exitCodes: [.notFound],
        result: .list(
            "removals", of: RemovalView.self, "the removals, by node", name: "node",
            empty: "no pending removals")
    ) { call in
        try await Watching.list(call) { snapshot, _ in RemovalView.all(snapshot) }
    }

    static let proposals = Command(
        "proposals", "list the proposed changes that wait for an approval",
        discussion: """
            In the mode propose, automation does not request changes, but proposes them. `approve` \
            requests a proposed change. A proposal disappears when it no longer applies.
            """,
        examples: [
            .init("proposals", "list the proposals that wait for an approval"),
            .init("proposals --all", "also list what the policy only observes"),
        ],
        options: [
            CommonOptions.cluster,
            CommandOption(flag: "all", summary: "also list proposals that cannot be approved"),
        ],
        exitCodes: [.notFound],
        result: .list(
            "proposals", of: ProposalView.self, "the proposals, oldest first", name: "proposal",
            empty: "no proposals")
    ) { call in
        try await Query.run(call) { query in
            let state = try query.cluster()
            let shown = state.proposals.filter { call.flag("all") || $0.withheld == nil }
            try call.show(
                list: shown.map {
                    ProposalView(cluster: state.id, proposal: $0, isInList: state.hasMemberList)
                })
            return .ok
        }
    }

    static let commands = Command(
        "commands", "list the commands to agents whose outcome is not known yet",
        examples: [
            .init("commands", "list the commands in progress"),
            .init("commands -o wide", "also show deadlines"),
        ],
        options: [CommonOptions.cluster], exitCodes: [.notFound],
        result: .list(
            "commands", of: OutstandingCommand.self, "the commands, by id", name: "id",
            empty: "no commands in progress")
    ) { call in
        try await Query.run(call) { query in
            let state = try query.cluster()
            let copies = state.openCopies.map {
                OutstandingCommand(
                    cluster: state.id, change: .join, step: nil, outstanding: $0,
                    listVersion: state.listVersion)
            }
            let all =
                copies
                + state.allChangeViews.flatMap { change in
                    GroupStep.all(of: change).compactMap { each in
                        each.step.outstanding.map {
                            OutstandingCommand(
                                cluster: state.id, change: change.kind, step: each.step,
                                outstanding: $0
                            )
                        }
                    }
                }
            try call.show(list: all.sorted { $0.outstanding.id < $1.outstanding.id })
            return .ok
        }
    }
}

private struct ProposalView: ResultObject {
    let cluster: ClusterID
    let proposal: Proposal
    let isInList: Bool

    static let form = ResultForm<ProposalView>([
        .init("cluster", "the cluster's name", .wide) { $0.cluster },
        .init("proposal", "the number of the proposal, for `approve`") { $0.proposal.id },
        .init("rule", "the rule that led to the proposal") { $0.proposal.rule },
        .init("node", "the node to change; for placement, a node of the first move") {
            $0.proposal.node
        },
        .init("sentence", "the proposed request", title: "request") {
            Messages.asked($0.proposal.action, inList: $0.isInList)
                + Messages.preview($0.proposal, in: $0.cluster)
        },
        .init("since", "the time of the proposal") { $0.proposal.since },
        .init("withheld", "the reason why the proposal cannot be approved", path: "sentence") {
            $0.proposal.withheld
        },
    ])
}

private struct OutstandingCommand: ResultObject {
    enum Progress: String, CaseIterable, ResultConvertible { case issued, reported, inDoubt }

    let cluster: ClusterID
    let change: Change.Kind
    /// Nil for a copy in a list of members.
    let step: Step?
    let outstanding: IssuedCommand
    var listVersion: MembershipVersion?

    private var progress: Progress {
        if case .inDoubt = step?.phase { return .inDoubt }
        return outstanding.succeeded == nil ? .issued : .reported
    }

    static let form = ResultForm<OutstandingCommand>([
        .init("cluster", "the cluster's name", .wide) { $0.cluster },
        .init("id", "the command's id", title: "command") { $0.outstanding.id },
        .init("action", "the kind of command") { $0.outstanding.command.action.name },
        .init("group", "the group to change") { $0.outstanding.command.group }.onlyForRaft,
        .init("node", "the member to change") { $0.outstanding.command.node },
        .listVersion { $0.listVersion },
        .init("source", "in a list of members: the source of the copy") {
            $0.step == nil ? $0.outstanding.command.action.otherNode : nil
        }.unlessAllLackIt,
        .init(
            "overwrite", "in a list of members: whether the copy may replace data that the node has"
        ) {
            $0.outstanding.command.overwrites
        }.unlessAllLackIt,
        .init("executor", "the node whose agent carries it out") {
            $0.outstanding.command.executor.node
        }.onlyForRaft,
        .init(
            "state", "reported: its agent reports success, but the effect was not observed yet",
            tones: ["inDoubt": .warning]
        ) { $0.progress }.onlyForRaft,
        .init("issued", "the time of the command") { $0.outstanding.issued },
        .init("reported", "the time of the agent's report", .wide) { $0.outstanding.succeeded }
            .onlyForRaft,
        .init("notAfter", "the agent must start it before this time", .wide, title: "start before")
        { $0.outstanding.command.notAfter }.onlyForRaft,
        .init("attempt", "the number of the attempt, from 1") { $0.outstanding.command.attempt },
        .init("saga", "the kind of change that it belongs to", .wide, title: "change") {
            $0.change
        }.onlyForRaft,
    ])
}
