internal import MusterFindings
internal import MusterList
internal import MusterModel

/// The sentences for the symptoms of a list of members.
struct ListWords {
    let context: SymptomWords

    private var nodes: [NodeID] { context.symptom.nodes }
    private var node: NodeID { nodes.first ?? Self.anyNode }
    private static let anyNode = NodeID(unchecked: "NODE")
    private var listed: ListedNode? { context.state.nodes[node]?.listing.node }
    private var standing: StandingWords? { listed.map(StandingWords.init) }

    func wording(_ condition: ListCondition) -> Wording {
        switch condition {
        case .restored where context.state.policy?.sync == .nothing:
            ofCluster(
                Refusal.restored().sentence, risk: "the list lacks the changes since the backup",
                [
                    "publish node-up for each node that runs, and node-down for the other members",
                    step("when the list is right", .adopt(node: nil)),
                ])
        case .restored:
            ofCluster(
                Refusal.restored().sentence,
                risk: "no copy begins, and Muster adds and removes no member by itself",
                [
                    step(
                        "for each member that was removed or has lost its data since the backup",
                        .remove(node: Self.anyNode)),
                    step(
                        "for each member that has joined since, publish node-up with --has-data. Then",
                        .adopt(node: Self.anyNode)),
                    step("when the list is right", .adopt(node: nil)),
                ])
        case .raftReported(let reporter):
            ofCluster(
                Refusal.raftReported(reporter).sentence,
                risk: "the list of members does not change",
                [
                    step(
                        "if \(reporter) belongs to another cluster, stop it. Then",
                        .adopt(node: nil)),
                    Remedy(
                        "if this cluster uses Raft, run",
                        CommandText(
                            "configure", options: ["--membership", "raft"], of: context.named)
                    )
                    .remarking("then restart its agents"),
                ])
        case .noData:
            ofCluster(
                context.symptom.severity == .notice
                    ? "the list is empty, so no member has the data" : "no member has the data",
                risk: "no node gets a copy until you decide which data counts",
                [
                    step(
                        "start the node with the best data, or restore a backup on one. Then",
                        .adopt(node: Self.anyNode))
                ])
        case .outage(let members):
            ofCluster(
                "\(nodes.count) of \(members) members are not up: \(Messages.brief(nodes.map(\.text)))",
                risk: (nodes.count == members ? "no member gets traffic, and " : "")
                    + "Muster removes none of them by itself meanwhile",
                [
                    startOfAbsentMembers,
                    step("for a node that is gone for good", .remove(node: Self.anyNode)),
                ])
        case .noneReady: noneReady
        case .dataAway(let unconfirmed): dataAway(unconfirmed)
        case .dataUnconfirmed:
            ofNode(
                "the data of \(node) is unconfirmed: it, or the source of its copy, has restarted and said nothing about its disk",
                risk:
                    "\(node) is the last choice as a source, and no confirmed member is given up for it",
                [
                    "if it has restarted itself, let its nodeUp say that it has data",
                    step("if \(node) has the data", .adopt(node: node)),
                ])
        case .rivalRefused:
            ofNode(
                standing?.rival ?? "",
                risk: "the other process gets no traffic, and takes the name when \(node) is gone",
                ["stop the process that should not be \(node), or give it a name of its own"])
        case .displaced:
            ofNode(
                standing?.displacement ?? "", risk: "\(node) gets no traffic, and is no source",
                [
                    "if both nodes run, give one of them an address and a disk of its own, and restart \(node)",
                    step("if \(node) is gone for good", .remove(node: node)),
                ])
        case .drained(let drain):
            ofNode(
                "\(node) is drained by \(drain.label)",
                risk: "it gets no traffic until it is released",
                [Remedy("to end the drain, run", release(drain, of: node))])
        case .down(let removal, isReplaced: true):
            ofNode(
                "\(node) has been replaced, is down" + outlook(removal),
                risk: "none, because another member has taken its place",
                [step("to remove it at once", .remove(node: node))])
        case .down(let removal, isReplaced: false):
            ofNode(
                "\(node) is down" + outlook(removal),
                risk: "the cluster works with one member less",
                context.unlessPlanned("start \(node)"))
        case .held(let hold):
            ofNode(
                "\(node) is held \(SymptomWords.until(hold))",
                risk: "Muster neither adds nor removes it by itself",
                [
                    Remedy(
                        "to end the hold, run",
                        CommandText(ending: .hold(node, hold), of: context.named))
                ])
        case .unsynced:
            ofNode(
                "\(node) is a member without the data",
                risk: "the cluster has one copy less until \(node) has a new one",
                [
                    .guess(
                        "`\(CommandText("why", node.text, of: context.named))` shows what its copy waits for"
                    )
                ])
        case .leaveBlocked(let refusal):
            ofNode(
                "\(node) wants to leave, but \(refusal.sentence)", risk: "it stays a member",
                [.lastCopy, .newestData].contains(refusal.code)
                    ? [
                        "keep \(node) running until another member has its data, and that data is confirmed"
                    ] : [])
        case .joinRefused(let refusal): refusedJoin(refusal)
        case .copyFails(let failure):
            ofNode(
                Refusal.copyFailed(node, failure.count, failure.reason).sentence,
                risk: "\(node) does not get the data",
                [
                    "remove the cause; Muster tries again by itself",
                    step("to try again at once", .retry(node: node)),
                ])
        case .copyShowsNoProgress(let source):
            ofNode(
                "the copy from \(source) to \(node) is still open, and has shown no progress",
                risk:
                    "Muster keeps waiting for it, and other nodes may have to wait for their copies",
                [
                    "wait, if \(node) is still copying",
                    step("to order the copy again", .retry(node: node)),
                    step("to give it up", .cancel(node: node)),
                ])
        }
    }

    private var startOfAbsentMembers: Remedy {
        let newest = nodes.filter {
            context.state.nodes[$0]?.listing.node?.mayHaveNewestData == true
        }
        if newest.isEmpty || newest.count == nodes.count { return "start these nodes" }
        return
            "start these nodes, first \(Messages.brief(newest.map(\.text))), which may have the newest data"
    }

    private var noneReady: Wording {
        let members = nodes.compactMap { context.state.nodes[$0]?.listing.node }
        let reasons = members.map { "\($0.name) is \(StandingWords(node: $0).whyNotReady ?? "")" }
        let drained = members.first { $0.notReady == .drained }
        let releases = drained.map { node in
            node.drains.all.map {
                Remedy("to end a drain of \(node.name), run", release($0, of: node.name))
            }
        }
        let isDataUp = members.contains { $0.isSynced && $0.liveness == .up }
        return ofCluster(
            (isDataUp ? "no member is ready: " : "no member with the data is up: ")
                + Messages.brief(reasons),
            risk: "services find no member to send traffic to",
            (releases ?? []) + [
                isDataUp
                    ? "remove the cause on one member, or start another node"
                    : "start a member that has the data"
            ])
    }

    private func dataAway(_ unconfirmed: [NodeID]) -> Wording {
        let loss = CommandText(.remove(node: node), overrides: [.protected], of: context.named)
        let removal = Remedy("if \(node) is lost, run", loss).asLastResort
        guard listed?.mayHaveNewestData != true, let other = unconfirmed.first else {
            return ofNode(
                "\(node) may have the newest data, because it has run after the members that are up now",
                risk:
                    "these members may serve older data; Muster keeps \(node), and does not overwrite it",
                [
                    "start \(node)",
                    step(
                        "then, for each member that does not catch up by itself",
                        .replace(node: Self.anyNode, with: Self.anyNode)),
                    removal,
                ])
        }
        return ofNode(
            "\(node) has the last confirmed data, and is no source now; nothing confirms the data of "
                + Messages.brief(unconfirmed.map(\.text)),
            risk: "the members that are up may have lost the data; Muster keeps \(node)",
            ["start \(node)", step("if \(other) has the data", .adopt(node: other)), removal])
    }

    private func release(_ drain: Claim, of name: NodeID) -> CommandText {
        CommandText(ending: .hold(name, drain), of: context.named)
    }

    /// Rule 10.1: the log may have been lost, or the node may use the wrong one.
    private func earlierList(founded: Timestamp) -> Wording {
        ofNode(
            "\(node) has the data of an earlier list, founded at \(Messages.moment(founded)), which this log does not have",
            risk: "the list has no member until you decide which data counts",
            [
                "if \(node) uses the wrong log, correct that; if the log was lost, restore its backup",
                step("otherwise, if \(node) has the best data", .adopt(node: node)),
            ])
    }

    private func refusedJoin(_ refusal: Refusal) -> Wording {
        if refusal.code == .ownData, context.state.memberList?.origin == nil,
            let founded = listed?.profile.founded
        {
            return earlierList(founded: founded)
        }
        let addition = Request.Action.add(node: node, role: .voter, groups: .all, wipe: nil)
        let steps =
            if refusal.code == .otherKind {
                [step("start \(node) with the name of another cluster. Then", .forget(node: node))]
            } else if refusal.code != .ownData {
                [step("if \(node) should take part", addition)]
            } else if context.state.nodes[node]?.listing.departure != nil {
                [step("that data is from before its removal. To overwrite it", addition)]
            } else {
                [
                    step("if that data is the current data of this cluster", .adopt(node: node)),
                    step("if it is outdated and may be overwritten", addition),
                ]
            }
        return ofNode(refusal.sentence, risk: "\(node) does not join by itself", steps)
    }

    private func outlook(_ removal: PendingRemoval?) -> String {
        guard let removal else { return ", and stays a member" }
        if let blocked = removal.blocked { return ", and stays a member: \(blocked.sentence)" }
        return context.state.policy?.removal == .act
            ? ", and will be removed at \(Messages.moment(removal.due))"
            : ", and the policy leaves its removal to a person"
    }

    private func step(_ lead: String, _ action: Request.Action) -> Remedy {
        Remedy("\(lead), run", CommandText(action, of: context.named))
    }

    private func ofNode(_ cause: String, risk: String, _ steps: [Remedy]) -> Wording {
        let others = nodes.dropFirst().map(\.text)
        return ofCluster(
            cause + (others.isEmpty ? "" : "; similar: \(Messages.brief(others))"), risk: risk,
            steps)
    }

    private func ofCluster(_ cause: String, risk: String, _ steps: [Remedy]) -> Wording {
        var wording = Wording(cause, steps)
        wording.risk = risk
        return wording
    }
}
