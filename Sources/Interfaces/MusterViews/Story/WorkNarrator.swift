internal import MusterModel

/// Tells how removals, changes and moves begin, what they wait for, and what they achieve.
struct WorkNarrator {
    let context: Narrator

    private var scope: StoryScope { context.scope }

    func happenings(_ event: RemovalEvent) -> [Happening] {
        let node = event.node
        let work = Happening.Work(matter: .removalDelay(node), node: node)
        switch event {
        case .scheduled(_, _, let due):
            let isTold = context.decision.events.contains {
                if case .node(.down(node, _, _)) = $0 { true } else { false }
            }
            let sentence = "the removal of \(node) was planned for \(Messages.moment(due))"
            return [.opens(work.matter)] + (isTold ? [] : [.says(sentence)])
        case .rescheduled(_, let due, let why):
            let sentence = "the removal of \(node) was put off until \(Messages.moment(due))"
            return [.continues(work), .says("\(sentence): \(Messages.words(why))")]
        case .cancelled(_, .removed): return [.closes(work.matter)]
        case .cancelled(_, let why):
            return [
                .closes(work.matter),
                .says("the removal of \(node) was cancelled: \(Messages.words(why))"),
            ]
        case .blocked(_, let refusal, _): return [wait(of: work, "the removal of \(node)", refusal)]
        }
    }

    func happenings(_ event: ChangeEvent) -> [Happening] {
        switch event {
        case .started(let change, let proofs): started(change, proofs)
        case .stalled(let node, let refusal, _):
            // Its steps wait no longer, but the change stays.
            [
                .closes(.change(node)), .opens(.change(node)),
                .says("\(changeName(node)) stalled", withAgentWords(refusal, of: node)),
            ]
        case .superseded(let node, let kind):
            [
                .closes(.change(node)),
                .says("the running change of \(node) gave way to a \(Messages.noun(kind))"),
            ]
        case .ended(let node, let refusal):
            [
                .closes(.change(node)),
                .says(
                    changeName(node) + (refusal == nil ? " was complete" : " was given up"),
                    refusal.map { withAgentWords($0, of: node) }),
            ]
        }
    }

    func happenings(_ event: MoveEvent) -> [Happening] {
        switch event {
        case .started(let group, let move, _):
            let (start, end) = Self.words(move)
            let reason = ", because \(reason(move))"
            return [
                move.why == .request ? .origin : .sequel, .opens(.move(group)),
                .tells(.init(start: start, group: group, end: end + reason)),
            ]
        case .ended(let group, nil): return [.closes(.move(group))]
        case .ended(let group, let refusal?):
            let end =
                (refusal.code == .superseded ? " was given up: " : " failed: ") + refusal.sentence
            let movesOnlyLeader = scope.moves[group].map { $0.oldNode == nil && $0.newNode == nil }
            let start = movesOnlyLeader == true ? "the change of the leader of" : "the move of"
            return [
                .closes(.move(group)),
                .tells(.init(start: start, group: group, end: end, refusal: refusal.code)),
            ]
        }
    }

    func happenings(_ event: StepEvent) -> [Happening] {
        switch event {
        case .started(let node, let group, _), .failed(let node, let group, _, _):
            return [.continues(work(of: node, in: group))]
        case .blocked(let node, let group, let refusal, _):
            return [wait(of: work(of: node, in: group), workName(node, group), refusal)]
        case .done(let node, let group, let step, _):
            return [.continues(work(of: node, in: group))] + result(of: step, node, group)
        }
    }

    func happenings(_ event: CommandEvent) -> [Happening] {
        switch event {
        case .issued(let command, _):
            let goesOn = Happening.continues(work(of: command.node, in: command.group))
            guard case .prepareNode = command.action else { return [goesOn] }
            // The node's start on its new disk is recorded before the end of this step.
            return [goesOn, .says("Muster began to clear the disk of \(command.node)")]
        case .failed(_, let node, let group, let failure, _) where failure.retryable:
            let reason =
                " to try a step again: "
                + (scope.agentWords(behind: context.decision) ?? Messages.words(failure))
            return [
                .waits(work(of: node, in: group), .init(start: workName(node, group), end: reason))
            ]
        case .inDoubt(_, let node, let group):
            let reason = ": it is unknown whether the engine has carried out the last step"
            return [
                .waits(work(of: node, in: group), .init(start: workName(node, group), end: reason))
            ]
        case .doubtResolved(_, let node, let group, _):
            return [.continues(work(of: node, in: group))]
        case .addressSettled(let node, nil):
            return [
                .says("Muster corrected the address of \(node) in the engine's list of members")
            ]
        case .addressSettled: return [context.verbatim(.command(event))]
        case .failed, .reported, .observationAsked, .addressAsked: return []
        }
    }

    // MARK: Beginnings

    private func started(_ change: Change, _ proofs: [Proof]) -> [Happening] {
        let name = name(of: change)
        let isAsked = context.decision.principal != nil
        var found: [Happening] = [isAsked ? .origin : .sequel, .opens(.change(change.node))]
        if change.kind.isRemoval || change.kind == .replace {
            found.append(.closes(.removalDelay(change.node)))
        }
        if change.began < context.decision.at {
            // Later decisions of a requested change name its requester too.
            let isRequest = context.scope.request(behind: context.decision) != nil
            return found + (isRequest ? [.says("\(context.person) asked again for \(name)")] : [])
        }
        // A requested join begins a second time when its disk has been cleared.
        if change.kind == .join, change.reason == .request,
            context.scope.request(behind: context.decision) == nil
        {
            return found + [.says("\(name) went on with the new disk")]
        }
        if change.reason == .silence { found += proofOfSilence(of: change.node, proofs) }
        let reason = Messages.reason(change, askedBy: scope.author)
        return found + [.says("\(name) began, because \(reason)" + context.givenReason)]
    }

    /// What the leader saw in the group that had the fewest voters to spare.
    private func proofOfSilence(of node: NodeID, _ proofs: [Proof]) -> [Happening] {
        let weakest = proofs.filter { !scope.isOfGroup || scope.subject == .group($0.group) }
            .min { $0.healthy.count - Int($0.needed) < $1.healthy.count - Int($1.needed) }
        guard let proof = weakest, let leader = proof.leader,
            let since = context.decision.evidence?.groups[proof.group]?.members[node]?
                .outOfContactSince
        else { return [] }
        let length = Messages.length(max(.zero, context.decision.at - since))
        return [
            .says(
                "\(leader), the leader of \(proof.group), had not reached \(node) for \(length); "
                    + "\(proof.healthy.count) of \(counted(proof.voters.count, "voter")) were healthy"
            )
        ]
    }

    /// The words before and after the groups.
    private static func words(_ move: Move) -> (String, String) {
        switch (move.oldNode, move.newNode) {
        case (let old?, let new?) where old != new:
            ("Muster began to move", " from \(old) to \(new)")
        case (_, let new?): ("Muster began to add a replica of", " on \(new)")
        case (let old?, nil): ("Muster began to take", " off \(old)")
        case (nil, nil): ("Muster began to hand the leadership of", " to \(move.change.node)")
        }
    }

    private func reason(_ move: Move) -> String {
        guard move.why == .lost, let old = move.oldNode, old != move.newNode else {
            let asked = "\(context.person) asked for it" + context.givenReason
            return move.why == .request ? asked : Messages.reason(move)
        }
        if scope.changes[old]?.kind.isRemoval == true { return "\(old) was being removed" }
        return context.open.contains(.drain(old))
            ? "\(old) was being drained" : Messages.reason(move)
    }

    // MARK: Waits and results

    private func changeName(_ node: NodeID) -> String {
        scope.change(of: node).map(name) ?? "the change of \(node)"
    }

    private func name(of change: Change) -> String {
        scope.nodesToStop.contains(change.node)
            ? "the stop of the server of \(change.node)" : Messages.name(change)
    }

    /// The refusal of a change has only the name of the failed command. The reason came with the agent's report.
    private func withAgentWords(_ refusal: Refusal, of node: NodeID) -> Refusal {
        guard [.commandRejected, .attemptsUsedUp].contains(refusal.code) else { return refusal }
        var explained = refusal
        explained.said = refusal.said ?? scope.lastFailures[refusal.nodes.first ?? node]
        return explained
    }

    private func workName(_ node: NodeID, _ group: GroupID?) -> String {
        group.flatMap { scope.moves[$0] } == nil ? changeName(node) : "the move"
    }

    private func work(of node: NodeID, in group: GroupID?) -> Happening.Work {
        if let group, scope.moves[group] != nil {
            return .init(matter: .move(group), node: node, group: group)
        }
        return .init(
            matter: .change(scope.change(of: node)?.node ?? node), node: node, group: group)
    }

    /// The journal has the numbers from the start of a wait. Those that only count up to its end are left out.
    private func wait(of work: Happening.Work, _ name: String, _ refusal: Refusal) -> Happening {
        let reason =
            switch refusal.code {
            case .notCaughtUp: " for \(refusal.nodes.first ?? work.node) to catch up"
            case .stillInContact:
                ": its server still answered the leader, and only its agent was silent"
            case .evidenceTooShort:
                ": the leader had not yet seen \(work.node) unreachable for a whole removal delay"
            case .unconfirmed, .quorumNow, .quorumAfter, .noLeader, .stale, .othersUnhealthy:
                ": " + refusal.sentence + absences(in: refusal.group, besides: work.node)
            default: ": " + refusal.sentence
            }
        return .waits(work, .init(start: name, end: reason, refusal: refusal.code))
    }

    private func absences(in group: GroupID?, besides node: NodeID) -> String {
        let others = (group.flatMap { scope.members[$0] } ?? []).map(\.node).filter { $0 != node }
        return others.compactMap { other in
            scope.absences[other].map { "; \(other) was \($0.rawValue)" }
                ?? (scope.held.contains(other) ? "; \(other) was held for maintenance" : nil)
        }.joined()
    }

    /// A step is also done if it is no longer wanted. So the known members must not contradict its result.
    private func result(of step: Step.Name, _ node: NodeID, _ group: GroupID?) -> [Happening] {
        guard let group else { return [] }
        let members = scope.members[group]
        let role = members?.first { $0.node == node }?.role
        let result: (words: String, isSeen: Bool)? =
            switch step {
            case .learner:
                (
                    "\(node) was added" + (role.map { " as a \($0.rawValue)" } ?? "") + " to",
                    role != nil
                )
            case .promote: ("\(node) became a voter of", role == .voter)
            case .demote: ("\(node) became a learner of", role == .learner)
            case .remove, .takeBack: ("\(node) was removed from", role == nil)
            case .transfer: ("the leadership was handed over in", true)
            case .clear, .seed, .start, .catchUp, .stop, .done: nil
            }
        guard let result, result.isSeen || members == nil else { return [] }
        let told = Happening.tells(.init(start: result.words, group: group, isResult: true))
        // With placement, a node on a new disk comes back by moves, and no join ends its episode.
        let isBack = role == .voter && step != .transfer && scope.moves[group] != nil
        return isBack ? [told, .closes(.outside(node))] : [told]
    }
}
