internal import MusterModel
internal import MusterState

/// Says what the events of one decision mean for a story. Mechanics mean nothing.
struct Narrator {
    let decision: Decision
    let scope: StoryScope
    /// The matters that were open before the decision.
    let open: Set<Happening.Matter>

    func happenings(_ event: Event) -> [Happening] {
        let work = WorkNarrator(context: self)
        return switch event {
        case .cluster(let event): happenings(event)
        case .node(let event): NodeNarrator(context: self).happenings(event)
        case .group(let event): happenings(event)
        case .request(let event): happenings(event)
        case .proposal(let event): happenings(event)
        case .removal(let event): work.happenings(event)
        case .change(let event): work.happenings(event)
        case .step(let event): work.happenings(event)
        case .command(let event): work.happenings(event)
        case .move(let event): work.happenings(event)
        case .old(let old): old.rule == nil ? [] : [verbatim(event)]
        case .list: [verbatim(event)]
        case .seats: []
        }
    }

    /// Who has caused the decision by a request.
    var person: String { scope.author?.name ?? decision.principal?.text ?? "somebody" }

    /// The reason that this person gave, as the end of a sentence; empty without one.
    var givenReason: String { Self.quoted(scope.request(behind: decision)?.reason ?? "") }

    static func quoted(_ reason: String) -> String { reason.isEmpty ? "" : ": \"\(reason)\"" }

    /// The event in the words of `muster log`.
    func verbatim(_ event: Event) -> Happening {
        .tells(.init(start: Messages.sentence(event), refusal: event.obstacle?.code))
    }

    /// Events of the whole cluster matter while they hold a removal back.
    private func happenings(_ event: ClusterEvent) -> [Happening] {
        guard case .node(let node) = scope.subject else { return [] }
        switch event {
        // The node is heard from another disk, so Muster is not cut off from it.
        case .frozen where open.contains(.conflict(node)): return []
        case .frozen(let silent) where silent.contains(node):
            return [.origin, .opens(.silence(node)), verbatim(.cluster(event))]
        case .frozen, .thawed, .blinded, .sighted, .paused, .resumed, .pauseEnded:
            return open.contains(.removalDelay(node)) ? [verbatim(.cluster(event))] : []
        case .policyConfigured where open.contains(.removalDelay(node)):
            return [.says("\(person) changed the policy")]
        case .policyConfigured, .identified, .timeGap, .calmed, .forgotten: return []
        }
    }

    private func happenings(_ event: GroupEvent) -> [Happening] {
        switch event {
        case .leaderObserved(_, let leader, let term):
            return [.sequel, .says("\(leader) was seen as the leader, in term \(term)")]
        case .configurationObserved(let group, _, let members, _):
            return observed(members, in: group)
        case .driftDetected(let group, let appeared, let vanished, let changed):
            // An engine may take a lost disk out of all groups at once, when Muster asks for the first of them.
            let vanished = vanished.filter {
                scope.moves[group]?.newNode != $0
            }
            return [.sequel] + drift(appeared, "was added to", group)
                + drift(vanished, "was removed from", group)
                + drift(changed, "was changed in", group)
        case .deleted(let group), .recreated(let group):
            return [.origin, .closes(.move(group)), verbatim(.group(event))]
        case .configurationDisputed, .replicasAsked, .majorityPrevailed, .overrulingEnded,
            .removalWithdrawn:
            return [.sequel, verbatim(.group(event))]
        case .incarnationObserved, .desiredChanged, .sizeObserved: return []
        }
    }

    private func observed(_ members: [Member], in group: GroupID) -> [Happening] {
        let isFirst = scope.isComplete && scope.members[group] == nil
        if case .node(let node) = scope.subject {
            let found = Happening.Statement(
                start: "Muster found \(node) as a member of", group: group)
            return isFirst ? [.tells(found), .closes(.outside(node))] : []
        }
        let nodes = members.map(\.node)
        if isFirst { return [.says("Muster first saw \(group), on \(nodes.spaced)")] }
        // The story of a group does not follow those who have left it.
        let left = (scope.members[group] ?? []).map(\.node).filter { !nodes.contains($0) }
        return left.flatMap { [.closes(.silence($0)), .closes(.removalDelay($0))] }
    }

    private func drift(_ nodes: [NodeID], _ verb: String, _ group: GroupID) -> [Happening] {
        nodes.filter { scope.isOfGroup || scope.subject == .node($0) }.map {
            .tells(.init(start: "\($0) \(verb)", group: group, end: " outside of Muster"))
        }
    }

    private func happenings(_ event: RequestEvent) -> [Happening] {
        switch event {
        case .rejected(let id, let refusal, _):
            let request = scope.waitingRequests[id] ?? scope.request(behind: decision)
            let wish =
                request.map { " to " + Messages.asked($0.action, inList: decision.isOfList) } ?? ""
            let refused = "the request of \(person)\(wish) was refused"
            if case .replace(let node, let successor)? = request?.action, node == successor,
                refusal.code == .alreadyMember
            {
                let reason = ": its agent had reported no failure of its server or its disk yet"
                return [.tells(.init(start: refused, end: reason, refusal: refusal.code))]
            }
            return [.says(refused, refusal)]
        case .accepted, .completed, .waits, .waitEnded: return []
        }
    }

    private func happenings(_ event: ProposalEvent) -> [Happening] {
        switch event {
        // A proposal of moves is about the whole cluster.
        case .withheld(.placement, _, _, _, _), .proposed(.placement, _, _, _),
            .ended(.placement, _, _):
            []
        case .withheld(_, let node, let action, let refusal, _):
            [
                .continues(.init(matter: .removalDelay(node), node: node)),
                Self.withheld(action, refusal),
            ]
        case .proposed(_, let node, let action, _):
            [
                .continues(.init(matter: .removalDelay(node), node: node)),
                .says("Muster asked for an approval to \(Messages.asked(action))"),
            ]
        case .ended(_, _, nil): [.says("\(person) approved the proposal")]
        case .ended(_, _, let refusal?): [.says("the proposal was withdrawn", refusal)]
        }
    }

    private static func withheld(_ action: Request.Action, _ refusal: Refusal) -> Happening {
        var deed = Messages.asked(action)
        if case .replace(let node, let successor) = action, node == successor {
            deed = "replace the disk of \(node)"
        }
        guard refusal.code == .observing else { return .says("Muster did not \(deed)", refusal) }
        let sentence = "Muster did not \(deed), because its policy leaves that to a person"
        return .tells(.init(start: sentence, refusal: refusal.code))
    }
}
