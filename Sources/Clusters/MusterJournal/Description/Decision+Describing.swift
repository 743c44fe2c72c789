import MusterList
import MusterModel
import MusterWire

// Views read every decision in the form of format 1. Each event keeps its place, because the id of a command
// names it.

extension Decision {
    init(describing decision: ListDecision) {
        self.init(
            at: decision.at, cause: decision.cause.map(\.subject), considered: decision.considered,
            evidence: nil,
            principal: decision.principal, correlation: decision.correlation,
            manager: decision.manager,
            events: decision.events.map { Event(describing: $0, at: decision.at) })
        isOfList = true
    }
}

extension Event {
    fileprivate init(describing event: ListEvent, at moment: Timestamp) {
        switch event {
        case .node(let node, let event): self = Self.describing(event, of: node, at: moment)
        case .list(let event): self = Self.describing(event)
        case .request(let id, .accepted): self = .request(.accepted(id, nil))
        case .request(let id, .rejected(let why)):
            self = .request(.rejected(id, Refusal(describing: why), proofs: []))
        case .request(let id, .completed): self = .request(.completed(id, nil))
        case .request(let id, .failed(let why)):
            self = .request(.completed(id, Refusal(describing: why)))
        }
    }

    private static func describing(_ event: ListEvent.OfNode, of node: NodeID, at moment: Timestamp)
        -> Event
    {
        func command(_ action: ListCommand.Action) -> Command {
            Command(describing: action, of: node, at: moment)
        }
        return switch event {
        case .cameUp(let profile): .list(.cameUp(profile.announcement(of: node)))
        case .wentDown(let reason): .list(.wentDown(node, reason: reason))
        case .askedToLeave(let reason): .node(.leaveAnnounced(node, reason: reason))
        case .ignored(let kind, let why): .list(.ignored(node, kind, why: why))
        case .reportedGroups: .list(.raftReported(node))

        case .suspected(let heard, let observer):
            .node(.suspected(node, lastHeard: heard, by: observer))
        case .fellSilent(let heard): .node(.down(node, lastHeard: heard))
        case .returned: .node(.returned(node))
        case .seenUp(let observer): .node(.seenUp(node, by: observer))
        case .standing(let change): .list(.standing(node, change))

        case .joinRequested(let request): .list(.joinRequested(node, request))
        case .joinAbandoned: .list(.joinAbandoned(node))
        case .joinRefused(let why):
            .node(.joinRefused(node, store: .unknown, Refusal(describing: why)))
        case .excluded: .list(.excluded(node))
        case .copyOrdered(let order): .list(.copyOrdered(command(.syncGroup(order))))
        case .copyFailed(let failure): .list(.copyFailed(node, failure))
        case .copyCancelled(let why): .list(.copyCancelled(node, why: why))
        case .dataGained(let how): .list(.dataGained(node, how: how))
        case .dataLost(let how): .list(.dataLost(node, how: how))
        case .added(let change): .list(.memberAdded(command(.addMember(change))))

        case .removalScheduled(let due): .removal(.scheduled(node, store: .unknown, due: due))
        case .removalRescheduled(let due, let why):
            .removal(.rescheduled(node, due: due, why: .init(sameAs: why, otherwise: .released)))
        case .removalCancelled(let why):
            .removal(.cancelled(node, why: .init(sameAs: why, otherwise: .heard)))
        case .removalBlocked(let why):
            .removal(.blocked(node, Refusal(describing: why), proofs: []))
        case .leaveRefused(let why):
            .node(.refused(node, store: .unknown, refusal: Refusal(describing: why)))
        case .removed(let change, let why):
            .list(
                .memberRemoved(
                    command(.removeMember(change)), why: .init(sameAs: why, otherwise: .request)))
        case .forgotten: .node(.forgotten(node))

        case .held(let hold): .node(.held(node, hold))
        case .holdEnded(let id, let why):
            .node(id.map { .holdEnded(node, $0, why: why) } ?? .released(node, why: why))
        case .proposed(let automation, nil):
            .proposal(.proposed(automation.rule, node, automation.action(on: node), proofs: []))
        case .proposed(let automation, let why?):
            .proposal(
                .withheld(
                    automation.rule, node, automation.action(on: node), Refusal(describing: why),
                    proofs: []))
        case .proposalEnded(let automation, let why):
            .proposal(.ended(automation.rule, node, why.map(Refusal.init(describing:))))
        }
    }

    private static func describing(_ event: ListEvent.OfList) -> Event {
        switch event {
        case .configured(let policy): .cluster(.policyConfigured(Policy(describing: policy)))
        case .confirmed: .list(.confirmed)
        case .paused(let pause): .cluster(.paused(pause))
        case .pauseEnded(let id, let why):
            .cluster(id.map { .pauseEnded($0, why: why) } ?? .resumed(why: why))
        case .heartbeatsMissed(let gap):
            .cluster(.timeGap(from: gap.from, to: gap.to, why: .silence))
        case .blinded(let why): .cluster(.blinded(why))
        case .sighted: .cluster(.sighted)
        case .announced(let version): .list(.announced(version))
        case .ended: .cluster(.forgotten)
        }
    }
}
