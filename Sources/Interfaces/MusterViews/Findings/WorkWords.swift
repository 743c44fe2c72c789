internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// The sentences for removals, changes and moves that do not end by themselves.
struct WorkWords {
    let context: SymptomWords

    private var state: ClusterState { context.state }

    func wording(_ condition: WorkCondition) -> Wording {
        switch condition {
        case .removalBlocked(let node, let refusal):
            blocked("the removal of \(node) is blocked", by: refusal)
        case .removalNeedsSuccessor(let node):
            Wording(
                "the removal of \(node) will need a new node that replaces it, because too few voters would be left"
            )
        case .removalOfWorkingLeader(let node):
            Wording("Muster does not remove \(node), because its server works")
        case .removalGivenUp(let node, let attempts):
            givenUp(Messages.noun(attempts.aim.kind ?? .remove), of: node, times: attempts.count)
        case .leaveBlocked(let node, let refusal):
            blockedLeave(of: node, by: refusal)
        case .stalled(let change, let refusal, let attempts):
            Wording(
                "\(name(change)) is stalled: \(refusal.sentence)"
                    + (attempts.map {
                        "; it has begun \($0.count) times since \(Messages.moment($0.since))"
                    } ?? ""),
                (context.serverChecks.isEmpty
                    ? [
                        Remedy(
                            "correct that error; for the details, see",
                            CommandText.why(change.node, in: state, of: context.named))
                    ] : [checkOfNewServer(change.joiningNode.node)]) + context.requests,
                detail: nextAttempt(of: change))
        case .oldPhase(let change, let phase): Wording("\(name(change)) \(phase.problemText)")
        case .outcomeUnknown(let change, let group, let command):
            Wording(
                "\(name(change)) in \(group): the outcome of command \(command) is unknown; \(group) is not changed until it is known",
                [.guess("check that the agent of the leader of \(group) runs")])
        case .awaitsVoters(let seat, let refusal):
            Wording("\(seat.node) cannot join yet: \(refusal.sentence)")
        case .stuck(let work):
            Wording(
                "\(name(work)) \(trouble(work, WaitWords(state, at: context.snapshot.now, named: context.named)))",
                handwork(for: work) + movesOfCopies + context.requests)
        }
    }

    private func blocked(_ subject: String, by refusal: Refusal) -> Wording {
        let wording = Wording(refusal, state, context.symptom.advice, in: context.named)
        let endsOfHolds = Messages.heldVoters(behind: refusal, state).prefix(1).map { node in
            Remedy(
                "Muster's change goes on when \(node) is no longer held; for the ways to end that hold, see",
                CommandText.why(node, in: state, of: context.named))
        }
        return Wording("\(subject): \(wording.cause)", wording.steps + endsOfHolds)
    }

    private func givenUp(_ change: String, of node: NodeID, times: UInt32) -> Wording {
        Wording(
            "the \(change) of \(node) has failed \(counted(times, "time"))",
            ["correct the error of the \(change); Muster then tries the \(change) again by itself"])
    }

    private func blockedLeave(of node: NodeID, by refusal: Refusal) -> Wording {
        var wording = blocked("\(node) asks to be removed, but is needed", by: refusal)
        wording.detail =
            "the request came from \(node) itself, for example from a script that scales the cluster in. It is still a member, so keep its server running"
            + (refusal.code == .floor ? ". " + Wording.newNode : "")
        wording.steps.append(
            "if \(node) should stay, restart its agent: each start of an agent withdraws such a request"
        )
        return wording
    }

    private func handwork(for work: StuckWork) -> [Remedy] {
        switch (work.kind, work.workItem) {
        case (_, .dispute): [.newElection]
        case (.fails, .seat):
            [.guess("correct the error that the agent reports; Muster then tries again by itself")]
                + context.serverChecks
        case (.needsPerson, .replicas) where context.symptom.advice.contains(where: \.isAddition):
            []
        case (.needsPerson, .replicas)
        where context.symptom.advice.contains { $0.overrides.contains(.belowFloor) }:
            ["start a new node, which can take the replicas"]
        case _ where work.wait?.refusal?.code == .copiesPending:
            state.nodesWithLaggingCopies.map { node in
                Remedy(
                    "if the copies on \(node) make no progress, restart its server, but only with a permit from",
                    CommandText.forRepair("permit", node, of: context.named))
            }
        case _ where context.serverChecks.isEmpty && !context.symptom.failingNodes.isEmpty:
            context.symptom.failingNodes.map(repairOfTarget)
        default: context.serverChecks
        }
    }

    private var movesOfCopies: [Remedy] {
        context.symptom.handwork.compactMap { work -> Remedy? in
            guard case .moveCopies(let node) = work else { return nil }
            return "move these copies away from \(node) with the tools of the engine"
        }
    }

    private func repairOfTarget(_ node: NodeID) -> Remedy {
        let error = state.nodes[node]?.failedCopies?.refusal.said.map { "the error \"\($0)\"" }
        return
            "first correct \(error ?? "that cause") on \(node), or start another node that can take the replicas"
    }

    private func checkOfNewServer(_ node: NodeID) -> Remedy {
        let address = state.nodes[node]?.address.unlessEmpty.map { " at \($0)" } ?? ""
        return .guess(
            "check the server of \(node): it does not catch up with the leader. Its output shows whether it has "
                + "started, and whether the leader reaches it\(address); firewalls and certificates are common causes"
        )
    }

    private func nextAttempt(of change: Change) -> String? {
        guard case .stalled(_, let retry) = change.phase else { return nil }
        let isOutside = change.kind == .join && state.groups(of: change.node).isEmpty
        return (isOutside ? "\(change.node) is in no group now, so nothing depends on it; " : "")
            + "Muster tries again by itself at \(Messages.moment(retry))"
    }

    private func name(_ change: Change) -> String {
        Messages.name(change.kind, of: change.node)
    }

    private func name(_ work: StuckWork) -> String {
        switch work.workItem {
        case .liveness: return "the cluster"
        case .placement: return "the balancing of replicas and leaders"
        case .removal(let node): return "the removal of \(node.text)"
        case .hold(let node): return "the hold of \(node.text)"
        case .request(let id): return "the request \(id.text)"
        case .drain(let node): return "the drain of \(node.text)"
        case .change(let node), .proposals(let node):
            var kind = state.changes[node]?.kind
            if case .repeats(let series) = work.kind { kind = series.aim.kind }
            return kind.map { Messages.name($0, of: node) } ?? "Muster's work on \(node.text)"
        case .seat(let node, let group):
            guard let seat = state.seats[node, group] else { return node.text }
            return "\(Messages.wish(seat))\(group.map { " \($0.text)" } ?? ""), but "
                + Messages.progress(seat.step.name)
        case .dispute(let group): return "group \(group.text)"
        case .move(let group), .replicas(let group):
            let giver = state.groups[group]?.repetition?.aim.node.map { " from \($0.text)" }
            return "the move of a replica of \(group.text)\(giver ?? "")"
        }
    }

    private func trouble(_ work: StuckWork, _ words: WaitWords) -> String {
        let group = work.workItem.group
        let reason = work.wait.map { words.sentence($0, in: group) } ?? ""
        if case .dispute = work.workItem { return "cannot be changed: \(reason)" }
        switch work.kind {
        case .needsPerson: return "cannot go on: \(reason)"
        case .overdue(let since): return "is overdue since \(Messages.moment(since)): \(reason)"
        case .stuck: return "waits for something that does not go on either: \(reason)"
        case .fails where work.workItem == work.workItem.group.map(WorkItem.replicas):
            return "fails again and again: \(reason)"
        case .fails(let times): return "has failed \(counted(times, "time"))"
        case .repeats(let series):
            if case .repeated? = work.wait?.reason { return "fails again and again: \(reason)" }
            return "fails again and again: \(words.failures(series, in: group))"
        }
    }

}

extension Advice {
    fileprivate var isAddition: Bool { if case .add = action { true } else { false } }
}

extension Wording {
    /// A refusal that lasts, with everything that helps. The simplest step comes first.
    init(_ refusal: Refusal, _ state: ClusterState, _ advice: [Advice], in cluster: ClusterID?) {
        var steps: [Remedy] = []
        if refusal.code == .floor, let node = refusal.nodes.first {
            // A node that asks to be removed may still run.
            if state.nodes[node]?.agent.isHeard != true {
                steps.append(.guess("start \(node) again if its disk is intact"))
            }
            if !advice.contains(where: \.isReplacement) {
                steps.append(
                    "\(steps.isEmpty ? "" : "or ")start a new node, which can replace \(node). When its agent runs, this finding shows the next step"
                )
            }
        }
        let background = Messages.background(refusal, state).map { "; " + $0 } ?? ""
        self.init(refusal.sentence + background, steps + Remedy.requests(advice, in: cluster))
    }

}
