internal import MusterFindings
internal import MusterModel

/// The sentences for the symptoms of a list of members.
struct ListWords {
    let context: SymptomWords

    private var nodes: [NodeID] { context.symptom.nodes }
    private var node: NodeID { nodes.first ?? Self.anyNode }
    private static let anyNode = NodeID(unchecked: "NODE")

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
                "no member has the data",
                risk: "no node gets a copy until you decide which data counts",
                [
                    step(
                        "start the node with the best data, or restore a backup on one. Then",
                        .adopt(node: Self.anyNode))
                ])
        case .outage(let members):
            ofCluster(
                "\(nodes.count) of \(members) members are not up: \(Messages.brief(nodes.map(\.text)))",
                risk: "Muster removes none of them by itself meanwhile",
                [
                    "start these nodes",
                    step("for a node that is gone for good", .remove(node: Self.anyNode)),
                ])
        case .down(let removal):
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
                        CommandText(releasing: hold, of: node, context.state, in: context.named))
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
                refusal.code == .lastCopy ? ["keep \(node) running, and start another node"] : [])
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

    private func refusedJoin(_ refusal: Refusal) -> Wording {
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
