import MusterCommandLine
import MusterCore
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRuntime
import MusterVerdicts
import MusterViews

/// The commands that send a request to the managers.
enum RequestCommands {
    static let common = [
        configure, add, remove, replace, cancel, extend, hold, release, drain, pause, resume, retry,
        approve, adopt, forget,
    ]

    static let ofRaft = [promote, demote, transfer, permit, finish, move, place, readdress]

    // MARK: Members

    private static let configure = command(
        "configure", "set the policy of a cluster",
        discussion: """
            A list of members works without a policy. The first `configure` creates the policy. It \
            uses default values for all settings that are not given. Later calls change only the \
            given settings.

            A change of --removal-delay starts all running delays again. A delay below 60 s is \
            refused unless the managers run with --allow-short-removal-delay.

            In a Raft cluster, Muster only records facts until there is a policy, and issues no \
            commands. It removes a silent node only if its agent sends no heartbeats and its \
            leaders have not reached its server for the whole --removal-delay. --automation also \
            sets the modes of --promotion and --placement.
            """,
        examples: [
            .init(
                "configure --cluster orders --automation observe",
                "record what Muster would do, and act only on request"),
            .init("configure --automation act --listed n4", "let Muster act, and let n4 join"),
            .init(
                "configure --removal-delay 10m --reason maintenance",
                "wait longer before removals"),
            .init("configure --file policy.yaml", "read the settings from a file"),
        ],
        arguments: [], options: PolicyOptions.all + [PolicyOptions.file]
    ) { call in
        let patch = try PolicyOptions.patch(call)
        if patch == PolicyPatch(), let path = call.text(PolicyOptions.file.name) {
            throw CommandError.usage(
                "the policy file \(path) contains no settings",
                advice:
                    "write one setting per line, such as `removal-delay: 10m`; `muster policy -o "
                    + "yaml --cluster NAME` prints them all")
        }
        return [.configure(patch)]
    }.with(mostUsed: [
        "cluster", "automation", "listed", "join-policy", "removal-delay", "voters-min", "replicas",
        "file", "reason", "dry-run",
    ])

    private static let add = command(
        "add", "add nodes to the cluster",
        discussion: """
            The node must be up. In a list with data, it gets a copy first, which may overwrite \
            its own data.

            In a Raft cluster, the node becomes a learner of each group and copies the data. A \
            voter is promoted when it has caught up and the quorum allows the promotion.
            """,
        examples: [
            .init("add n4 --reason growth", "add n4"),
            .init("add n4 n5 --reason growth", "add two nodes"),
            .init("add n4 --role replica --group g1", "add n4 as a learner of one group"),
        ],
        options: [
            CommandOption(
                "role", value: "ROLE", .word(Role.allCases.map(\.rawValue)),
                "the intended role; default: voter, but a readonly node stays readonly"),
            CommandOption(
                "group", "g", value: "GROUP", .listed(by: ["groups"]),
                "a group to join; default: all", repeats: true),
            CommandOption(
                "wipe", value: "DISK", .text,
                "the identity of a disk whose data may be deleted: 32 hex digits"),
        ] + RequestOptions.ofJoining + [
            RequestOptions.protected, RequestOptions.riskGroup, RequestOptions.settings,
        ]
    ) { call in
        let groups = try call.texts("group").map { text throws(CommandError) in
            try call.name(text, "--group", as: GroupID.self)
        }
        let given = call.text("role").flatMap(Role.init)
        let wipe = try call.identifier("wipe")
        let selection: GroupSelection = groups.isEmpty ? .all : .list(Set(groups).sorted())
        let names = try nodes(call)
        let known =
            given != nil
            ? nil : try await call.withLog(for: .read) { try await Query(call, $0).cluster() }
        return names.map { node in
            let role = given ?? (known?.nodes[node]?.role == .readonly ? .readonly : .voter)
            return .add(node: node, role: role, groups: selection, wipe: wipe)
        }
    }

    private static let remove = command(
        "remove", "remove nodes from the cluster",
        examples: [
            .init("remove n3 --dry-run", "show the decision and change nothing"),
            .init("remove n3 --reason \"broken disk\"", "remove n3 and wait for the outcome"),
        ],
        options: RequestOptions.ofLeaving
    ) { call in try nodes(call).map { .remove(node: $0) } }

    private static let replace = command(
        "replace", "replace a member by another node",
        discussion: """
            In a list of members, --with is required. The new node joins, and the old member is \
            removed as soon as the new one has the data. If the join fails, the old member stays. \
            With its own name, a member gives up its data and copies it again.

            In a Raft cluster, the new node first copies the data and catches up. Then, in one \
            group after another, the old member is removed and the new one is promoted. Without \
            --with, Muster uses a replica of the same groups, or else a voter that waits to join. \
            A node that has returned with an empty disk is replaced by itself.
            """,
        examples: [
            .init("replace n3 --with n4 --reason \"old machine\"", "replace n3 by n4"),
            .init("replace n3 --dry-run", "in a Raft cluster, show the new node and the proof"),
        ],
        arguments: [CommonOptions.node],
        options: [
            CommandOption(
                "with", value: "NODE", .listed(by: ["nodes"]),
                "the new node")
        ] + RequestOptions.ofLeaving + [RequestOptions.settings]
    ) { call in
        [
            .replace(
                node: try call.name(argument: "NODE", "node"), with: try call.name(option: "with"))
        ]
    }

    private static let promote = command(
        "promote", "make a learner a voter in all its groups",
        discussion: """
            A group without a proof does not delay the other groups. Muster promotes the node \
            there as soon as there is a proof. From then on the node is a voter, whatever role its \
            agent announces.
            """,
        examples: [.init("promote n4 --reason growth", "make the replica n4 a voter")],
        options: RequestOptions.ofJoining
    ) { call in try nodes(call).map { .promote(node: $0) } }

    private static let demote = command(
        "demote", "make a voter a learner in all its groups",
        discussion: """
            The change needs a proof for all groups before it starts, like a removal. If the node \
            is a leader, its leadership is transferred first. Not every engine supports this \
            change.
            """,
        examples: [.init("demote n4 --dry-run", "show the proof")],
        options: RequestOptions.ofLeaving
    ) { call in try nodes(call).map { .demote(node: $0) } }

    private static let transfer = command(
        "transfer", "transfer the leadership of a group to a voter",
        discussion: "The request ends after 30 s, or when another node wins an election.",
        examples: [.init("transfer g1 n2", "make n2 the leader of g1")],
        arguments: [
            CommandArgument("GROUP", .listed(by: ["groups"]), "the name of the group"),
            CommonOptions.node,
        ], options: [RequestOptions.damped, RequestOptions.held]
    ) { call in
        [
            .transfer(
                group: try call.name(argument: "GROUP", "group"),
                to: try call.name(argument: "NODE", "node"))
        ]
    }

    private static let cancel = command(
        "cancel",
        "cancel the pending removal or the current change of a node",
        discussion: """
            In a Raft cluster, --group cancels the move of a group. Muster then begins no other \
            one there for `backoff-max`, and prefers other targets for `stall-retry`.
            """,
        examples: [
            .init("cancel n3 --reason \"it comes back\"", "cancel the removal of n3"),
            .init("cancel --group g1 --reason \"not now\"", "cancel the move of g1"),
        ],
        arguments: [CommonOptions.anyNodes],
        options: [
            CommandOption(
                "group", value: "GROUP", .listed(by: ["groups"]),
                "the group whose move is cancelled"),
            RequestOptions.held,
        ]
    ) { call in
        let group: GroupID? = try call.name(option: "group")
        let actions =
            try nodes(call).map(Request.Action.cancel)
            + (group.map { [.cancelMove(group: $0)] } ?? [])
        if actions.isEmpty {
            throw CommandError.usage(
                "no node or group is given", advice: "name a NODE, or a group with --group GROUP")
        }
        return actions
    }

    private static let extend = command(
        "extend", "postpone the pending removal of a node",
        discussion: "In a Raft cluster, --permit postpones the end of that permit instead.",
        examples: [.init("extend n3 --by 30m", "postpone the removal of n3 by half an hour")],
        options: [
            CommandOption(
                "by", value: "TIME", .duration, "the time by which the deadline is postponed",
                default: "5m"), RequestOptions.held, RequestOptions.permit,
        ]
    ) { call in
        let length = call.duration("by") ?? .seconds(300)
        return try nodes(call).map { .extend(node: $0, by: length) }
    }

    private static let readdress = command(
        "readdress", "correct the address of a member in the list of its engine",
        discussion: """
            Only for etcd, and only while `status` reports that the list does not lead to the \
            member. The agent of the node writes the address at which its server listens. This \
            undoes an `etcdctl member update`, so do not use it while you move the member. \
            It is refused for a learner, which could never vote afterwards: remove that node and add it again.
            """,
        examples: [.init("readdress e2 --reason 'wrong update'", "let the others reach e2 again")]
    ) { call in try nodes(call).map { .readdress(node: $0) } }

    // MARK: Automation

    private static let drain = command(
        "drain", "take a node out of traffic, and keep it in the cluster",
        discussion: """
            In a list of members, the node is not ready until `release`. The drain has your name \
            and your --reason. It does not expire, and it outlasts a leave and a return.

            In a Raft cluster, a drain moves the node's replicas away. That needs a number of \
            replicas (`configure --replicas 3`). The node gets no new replicas until `release`. \
            The command waits until the node has no replica. `placement` shows all moves.
            """,
        examples: [
            .init(
                "drain n3 --dry-run", "in a Raft cluster, check whether the other nodes are enough"),
            .init("drain n3 --reason upgrade", "take n3 out of traffic"),
        ],
        options: [
            CommandOption(
                flag: RequestOptions.belowFloor.name,
                summary: "has no effect: a drain always needs enough other nodes"),
            RequestOptions.held,
        ]
    ) { call in try nodes(call).map { .drain(node: $0) } }

    private static let move = command(
        "move", "move a group's replica to another node",
        discussion: "Only for clusters with a number of replicas.",
        examples: [.init("move g1 --from n1 --to n4", "move the replica of g1 from n1 to n4")],
        arguments: [CommandArgument("GROUP", .listed(by: ["groups"]), "the name of the group")],
        options: [
            CommandOption(
                "from", value: "NODE", .listed(by: ["nodes"]), "the node that has the replica"),
            CommandOption("to", value: "NODE", .listed(by: ["nodes"]), "the node that gets it"),
        ] + RequestOptions.ofLeaving
    ) { call in
        guard let old: NodeID = try call.name(option: "from"),
            let new: NodeID = try call.name(option: "to")
        else {
            throw CommandError.usage(
                "the nodes are missing", advice: "name them with --from NODE and --to NODE")
        }
        return [.move(group: try call.name(argument: "GROUP", "group"), from: old, to: new)]
    }

    private static let place = command(
        "place", "start the moves that placement wants now",
        discussion: """
            For clusters whose mode `--placement` is observe or propose. It starts the repairs \
            that are due, or else the next moves for balance. `placement` shows the progress.
            """,
        examples: [
            .init("place --dry-run", "show which replicas would move"),
            .init("place --reason \"n3 is gone\"", "move them"),
        ],
        arguments: []
    ) { _ in [.place] }

    private static let retry = command(
        "retry", "retry the stalled change of a node immediately",
        examples: [.init("retry n4 --reason \"disk is larger now\"", "retry the change of n4")],
        options: RequestOptions.ofAnyChange
    ) { call in try nodes(call).map { .retry(node: $0) } }

    private static let approve = command(
        "approve", "approve a proposed change",
        discussion: """
            `proposals` lists the numbers. If a proposal no longer applies, the command \
            refuses it and prints the reason.
            """,
        examples: [.init("approve 1844 --reason \"seen, n3 is dead\"", "approve proposal 1844")],
        arguments: [
            CommandArgument("PROPOSAL", .number(1...Int64.max), "the number of the proposal")
        ],
        options: RequestOptions.ofAnyChange
    ) { call in
        [.approve(SequenceNumber(UInt64(call.argument("PROPOSAL") ?? "") ?? 0))]
    }

    private static let adopt = command(
        "adopt", "accept the present members, or the data of a node",
        discussion: """
            If the members follow from events, the command confirms their list after a restore. \
            With --identity-of, it makes that node a member with the data that it has.

            In a Raft cluster, it sets the target size of every group to its current number of \
            voters. With --identity-of, the cluster also takes its identity from that node's data, \
            for instance after a restored backup. If the node's server leads a separate group with \
            a known name, that group takes the place of the known one. If a group has no majority \
            because the node has lost entries, the node counts again once it has caught up.
            """,
        examples: [
            .init(
                "adopt --reason \"shrunk by hand\"",
                "in a Raft cluster, accept the current sizes of the groups"),
            .init(
                "adopt --identity-of n1 --reason restored",
                "accept the data of n1"),
        ],
        arguments: [],
        options: [
            CommandOption(
                "identity-of", value: "NODE", .listed(by: ["nodes"]),
                "the node whose data counts as that of the cluster"), RequestOptions.held,
            RequestOptions.protected,
        ]
    ) { call in
        [.adopt(node: try call.name(option: "identity-of"))]
    }

    private static let forget = command(
        "forget", "hide a removed node, or a cluster that was created by mistake",
        discussion: """
            The node must not be up or a member. If its disk was removed permanently, the disk \
            still cannot join again.

            With --cluster and without a node, the command hides the whole cluster. The history of \
            the cluster remains. The command refuses this if a node of the cluster is up, or if \
            the cluster has a policy and members.
            """,
        examples: [
            .init("forget n3 --reason scrapped", "hide n3"),
            .init("forget --cluster ordres --reason typo", "hide a cluster with a misspelled name"),
        ],
        arguments: [CommonOptions.anyNodes],
        options: [RequestOptions.held]
    ) { call in
        let nodes = try nodes(call)
        if !nodes.isEmpty { return nodes.map { .forget(node: $0) } }
        guard case .line = call.configuration[CommonOptions.cluster.name].origin else {
            throw CommandError.usage(
                "no node or cluster is given",
                advice: "name a node, or a whole cluster with --cluster NAME")
        }
        return [.forget(node: nil)]
    }

    // MARK: Building blocks

    /// A command that sends requests. Most have nodes as arguments, and a request for each.
    static func command(
        _ name: String, _ summary: String, discussion: String = "", examples: [Command.Example],
        arguments: [CommandArgument] = [CommonOptions.nodes], options: [CommandOption] = [],
        actions: @escaping @Sendable (Invocation) async throws -> [Request.Action]
    ) -> Command {
        let common = RequestOptions.all.filter { each in !options.contains { $0.name == each.name }
        }
        return Command(
            name, summary, discussion: discussion, examples: examples, arguments: arguments,
            options: options + common,
            exitCodes: [
                .notFound, .conflict, .notPermitted, .timedOut, .interrupted, .terminated,
            ], result: .page(RequestOutcome.self, name: "request")
        ) { call in try await RequestBatch.run(call, try await actions(call)) }
    }

    /// The nodes on the command line, each once.
    static func nodes(_ call: Invocation) throws -> [NodeID] {
        var found: [NodeID] = []
        for text in call.all("NODE") {
            let node: NodeID = try call.name(text, "node")
            if !found.contains(node) { found.append(node) }
        }
        return found
    }
}
