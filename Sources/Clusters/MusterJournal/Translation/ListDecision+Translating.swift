import MusterList
import MusterModel

// Reads the records of format 1 in the journal of a list. Each event keeps its place, because the id of a
// command names it.

extension ListDecision {
    init(translating old: Decision) {
        self.init(
            at: old.at, cause: old.cause.map { ListCheck($0) ?? .periodic }, manager: old.manager,
            events: old.events.compactMap(ListEvent.init(translating:)))
        (considered, principal, correlation) = (old.considered, old.principal, old.correlation)
        // This event is the last one.
        for case .list(.noted(let noted)) in old.events { digest = noted }
        evidence.heartbeat = old.evidence?.nodes.values.first?.heard.appended
        evidence.gap = old.evidence?.gap
        if let newest = old.evidence?.newest {
            (evidence.readUpTo, evidence.clock) = (newest.position, max(at, newest.appended))
        }
    }
}

extension ListEvent {
    /// Nil if the event does not change a list.
    init?(translating event: Event) {
        let translated: ListEvent? =
            switch event {
            case .list(let event): Self.event(event)
            case .node(let detail):
                Self.event(detail).flatMap { new in event.subject.node.map { .node($0, new) } }
            case .removal(let event): .node(event.node, Self.event(event))
            case .proposal(let event): Self.event(event)
            case .request(let event): Self.event(event)
            case .cluster(let event): Self.event(event).map(ListEvent.list)
            case .group, .change, .seats, .step, .command, .move, .old: nil
            }
        guard let translated else { return nil }
        self = translated
    }

    /// The event as format 1 would have had it. A list that was not told otherwise went by events alone.
    var withDefaultsOfFormat1: ListEvent {
        guard case .list(.configured(var policy)) = self, policy.liveness == .auto else {
            return self
        }
        policy.liveness = .events
        return .list(.configured(policy))
    }

    private static func event(_ event: DescribedListEvent) -> ListEvent? {
        switch event {
        case .noted, .standing: nil
        case .announced(let version): .list(.announced(version))
        case .confirmed: .list(.confirmed)
        case .cameUp(let up):
            .node(
                up.identity.node,
                .cameUp(
                    .init(
                        up.identity, isBlank: up.blank, role: up.role, address: up.address,
                        zone: up.zone)))
        case .ignored(let node, let kind, let why): .node(node, .ignored(kind, why: why))
        case .wentDown(let node, let reason): .node(node, .wentDown(reason: reason))
        case .joinRequested(let node, let request): .node(node, .joinRequested(request))
        case .joinAbandoned(let node): .node(node, .joinAbandoned)
        case .excluded(let node): .node(node, .excluded)
        case .copyOrdered(let command): .node(command.node, .copyOrdered(CopyOrder(command)))
        case .copyFailed(let node, let failure): .node(node, .copyFailed(failure))
        case .copyCancelled(let node, let why): .node(node, .copyCancelled(why))
        case .dataGained(let node, let how): .node(node, .dataGained(how))
        case .dataLost(let node, let how): .node(node, .dataLost(how))
        case .memberAdded(let command): .node(command.node, .added(MemberChange(command)))
        case .memberRemoved(let command, let why):
            .node(
                command.node,
                .removed(
                    MemberChange(command), why: RemovalReason(sameAs: why, otherwise: .request)))
        case .raftReported(let node): .node(node, .reportedGroups)
        }
    }

    private static func event(_ event: NodeEvent) -> OfNode? {
        switch event {
        case .leaveAnnounced(_, let reason): .askedToLeave(reason: reason)
        case .suspected(_, let heard, let observer): .suspected(lastHeard: heard, by: observer)
        case .down(_, let heard, _): .fellSilent(lastHeard: heard)
        case .returned: .returned
        case .seenUp(_, let observer): .seenUp(by: observer)
        case .joinRefused(_, _, let refusal): .joinRefused(ListRefusal(refusal))
        case .refused(_, _, let refusal): .leaveRefused(ListRefusal(refusal))
        case .held(_, let hold): .held(hold)
        case .released(_, let why, _): .holdEnded(nil, why: why)
        case .holdEnded(_, let id, let why): .holdEnded(id, why: why)
        case .forgotten: .forgotten
        default: nil
        }
    }

    private static func event(_ event: RemovalEvent) -> OfNode {
        switch event {
        case .scheduled(_, _, let due): .removalScheduled(due: due)
        case .rescheduled(_, let due, let why):
            .removalRescheduled(due: due, why: DelayReason(sameAs: why, otherwise: .released))
        case .cancelled(_, let why):
            .removalCancelled(why: CancelReason(sameAs: why, otherwise: .heard))
        case .blocked(_, let refusal, _): .removalBlocked(ListRefusal(refusal))
        }
    }

    private static func event(_ event: ProposalEvent) -> ListEvent {
        switch event {
        case .proposed(let rule, let node, _, _): .node(node, .proposed(.init(rule), withheld: nil))
        case .withheld(let rule, let node, _, let why, _):
            .node(node, .proposed(.init(rule), withheld: ListRefusal(why)))
        case .ended(let rule, let node, let why):
            .node(node, .proposalEnded(.init(rule), why: why.map { ListRefusal($0) }))
        }
    }

    private static func event(_ event: RequestEvent) -> ListEvent? {
        switch event {
        case .accepted(let id, _): .request(id, .accepted)
        case .rejected(let id, let refusal, _): .request(id, .rejected(ListRefusal(refusal)))
        case .completed(let id, let refusal):
            .request(id, refusal.map { .failed(ListRefusal($0)) } ?? .completed)
        case .waits, .waitEnded: nil
        }
    }

    private static func event(_ event: ClusterEvent) -> OfList? {
        switch event {
        case .policyConfigured(let policy):
            policy.membership == .events ? .configured(ListPolicy(translating: policy)) : .ended
        case .forgotten: .ended
        case .timeGap(let from, let to, _): .heartbeatsMissed(HeartbeatGap(from: from, to: to))
        case .blinded(let why): .blinded(why)
        case .sighted: .sighted
        case .paused(let pause): .paused(pause)
        case .resumed(let why): .pauseEnded(nil, why: why)
        case .pauseEnded(let id, let why): .pauseEnded(id, why: why)
        case .identified, .frozen, .calmed, .thawed: nil
        }
    }
}
