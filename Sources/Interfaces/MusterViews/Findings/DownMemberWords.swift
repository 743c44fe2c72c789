internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState

/// The sentences for a member of which neither the agent nor the server shows a sign of life.
struct DownMemberWords {
    let context: SymptomWords
    let node: NodeID
    let outlook: NodeCondition.Outlook
    let startRisk: StartRisk?

    func wording(_ liveness: NodeState.Liveness, standby: [Advice]) -> Wording {
        var wording = Wording(
            "member \(node) is \(liveness.rawValue): its agent is silent, and no leader reports contact "
                + "with its server" + Self.words(outlook),
            waysBack, detail: detail)
        wording.steps += Remedy.requests(standby, in: context.named).map {
            $0.unlessReturning(node)
        }
        if case .noSuccessor = outlook, standby.isEmpty {
            wording.steps += context.unlessPlanned(
                .guess(
                    "if \(node) does not return, start an agent on a new machine; this finding then has the command that lets it join"
                ))
        }
        if context.state.groups(of: node).isEmpty {
            wording.risk =
                "it is in no group that Muster changes, but other data on it is unavailable"
        }
        return wording
    }

    private var waysBack: [Remedy] {
        let start = context.unlessPlanned(
            .guess(
                "check the machine, the disk and the network of \(node), start or restart its agent, and start its server if that is stopped"
            ))
        let rescue =
            "block its connections to the other servers before its server starts, and let clients fetch the data that only it has"
        switch startRisk {
        case nil: return start
        case .possible:
            return context.unlessPlanned(
                "skip this step unless a partition came first: if clients have used \(node) while it was cut off, its next start deletes what they have created there; in that case, \(rescue)"
            ) + start
        case .reported(let problem):
            let warning: Remedy =
                "do not simply start \(node): \(rescue). Its agent last reported: \(problem.text)"
            return [warning.asUrgent] + start.map { $0.prefixed(by: "after you have blocked them") }
        }
    }

    private var detail: String {
        let cause =
            "neither the server nor Muster's agent beside it is heard, so the machine is probably off, cut off, or has a failed disk"
        guard let change = context.state.changes[node],
            change.kind.isRemoval || change.kind == .replace
        else {
            return
                "\(cause). If it returns with its disk before it is removed, it stays a member. "
                + prospect
        }
        let returning =
            context.state.isPlaced && change.reason == .silence
            ? "it then keeps the replicas that have not moved yet"
            : "if its removal completes nevertheless, Muster stops its server"
        return
            "\(cause). Muster has begun to remove \(node). \(startRisk == nil ? "It is safe to start it" : "It can still return") with its disk: \(returning)"
    }

    private var prospect: String {
        let dryRun = CommandText("remove", node.text, options: ["--dry-run"], of: context.named)
        let hold = CommandText("hold", node.text, options: ["--for", "1h"], of: context.named)
        return switch outlook {
        case .removal:
            "The other members can do without it. If you need more time for a repair, `\(hold)` delays the removal"
        case .replacement:
            "Its groups cannot do without it now, so Muster removes it only when another node can take its place. `\(dryRun)` shows the reason"
        case .noSuccessor:
            "Its groups cannot do without it now, and another node takes its place only if you ask for that. `\(dryRun)` shows the reason"
        case .removalCancelled, .onlyByRequest, .open:
            "If it is gone for good, `\(dryRun)` shows what is possible now"
        }
    }

    /// What Muster will do with a node that stays down, as the end of a sentence.
    static func words(_ outlook: NodeCondition.Outlook) -> String {
        switch outlook {
        case .noSuccessor: "; Muster will not replace it by itself"
        case .replacement(let due):
            "; unless it returns, Muster looks for a node to replace it from \(Messages.moment(due)) on"
        case .removal(let due):
            "; unless it returns, Muster tries to remove it at \(Messages.moment(due))"
        case .removalCancelled: "; it remains a member, because its removal was cancelled"
        case .onlyByRequest: "; Muster does not remove it without a request"
        case .open: ""
        }
    }
}
