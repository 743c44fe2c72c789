internal import MusterLiveness
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Rule 10.9: does this lifecycle event count, and what follows from it for its node?
///
/// Also an event without effect is recorded. That explains it, and keeps its repetition from having an
/// effect later.
struct LifecycleFacts: ListComponent {
    /// The state keeps so much of a reason. The journal has the whole event.
    private static let reasonBytesMax = 300

    let situation: Situation

    func events(for fact: Fact, digest: UInt64?) -> [Event] {
        switch fact {
        case .nodeUp(let up) where !up.groups.isEmpty: return eventsSuspending(by: up.identity.node)
        case .groupObserved(let report) where !report.groups.isEmpty:
            return eventsSuspending(by: report.observer.node)
        case .nodeReportedDown(let opinion) where policy.expectsHeartbeats:
            return NodeLiveness(situation).events(forReportedDown: opinion)
        case .nodeReportedUp(let opinion)
        where policy.expectsHeartbeats || nodes[opinion.node]?.removal != nil:
            return NodeLiveness(situation).events(forReportedUp: opinion)
        default: break
        }
        guard let event = LifecycleEvent(fact) else { return [] }
        guard let digest else { return events(for: event) }
        return list.recentEvents.contains(digest)
            ? [] : events(for: event) + [.list(.noted(digest: digest))]
    }

    private func events(for event: LifecycleEvent) -> [Event] {
        let known = nodes[event.node]
        let identity = StatedIdentity(
            NodeIdentity(event.node, store: event.store, start: event.start), known: known?.identity
        )
        let up = announcement(event, identity, after: known)
        if let why = reasonToIgnore(event, identity, up, known) {
            return [.list(.ignored(event.node, event.kind, why: why))]
        }

        var decision = NodeDecision(known ?? NodeState(up, at: now), situation)
        let reason = event.reason.cut(toBytes: Self.reasonBytesMax)
        switch event.kind {
        case .nodeUp:
            let loss: ListEvent.Loss? =
                identity.isOtherDisk ? .otherDisk : event.blank == true ? .blank : nil
            let isUnverified =
                identity.isOtherDisk && event.blank == false
                || known?.refused == .ownData(event.node)
            start(up, loss, hasOwnData: isUnverified && !up.blank, &decision)
        case .nodeDown: stop(reason, &decision)
        case .nodeLeaving: leave(reason, &decision)
        case .synced: decision.admit(.copied)
        case .syncFailed: joins.recordFailure(reason, &decision)
        }
        return decision.events
    }

    private func reasonToIgnore(
        _ event: LifecycleEvent, _ identity: StatedIdentity, _ up: NodeUp, _ known: NodeState?
    ) -> ListEvent.IgnoreReason? {
        guard let known else { return event.kind == .nodeUp ? nil : .unknownNode }
        // A node that has lost its data may count its starts anew.
        let mayHaveNewDisk = identity.isOtherDisk || event.blank == true
        if identity.isOtherProcess && !(event.kind == .nodeUp && mayHaveNewDisk) {
            return .otherProcess
        }
        switch event.kind {
        case .nodeUp:
            let isSameStart =
                event.start != nil && known.identity == up.identity && known.liveness == .up
            let saysTheSame =
                (known.blank, known.role, known.address, known.zone) == (
                    up.blank, up.role, up.address, up.zone
                )
            let reportsLoss = event.blank == true && known.listing.isSynced
            return isSameStart && saysTheSame && !reportsLoss ? .nothingNew : nil
        case .nodeDown: return known.liveness == .down ? .nothingNew : nil
        case .nodeLeaving: return known.leaving ? .nothingNew : nil
        case .synced, .syncFailed:
            guard let copy = known.listing.copy else { return .noOpenCopy }
            return event.command ?? copy.id == copy.id ? nil : .otherCommand
        }
    }

    /// What the event leaves out stays as it was. So a watcher's event cannot take back a `blank: false`.
    private func announcement(
        _ event: LifecycleEvent, _ identity: StatedIdentity, after known: NodeState?
    ) -> NodeUp {
        NodeUp(
            identity: identity.completed, boot: .unknown, role: event.role ?? known?.role ?? .voter,
            blank: event.blank ?? known?.blank ?? true, engine: nil,
            address: event.address ?? known?.address ?? "", zone: event.zone ?? known?.zone ?? "",
            groupsVersion: 0, groups: [])
    }

    /// The new process may not know the open copy, and may have other data than a request has given up.
    private func start(
        _ up: NodeUp, _ loss: ListEvent.Loss?, hasOwnData: Bool, _ decision: inout NodeDecision
    ) {
        decision.record(.list(.cameUp(up)))
        if decision.node.removal != nil {
            decision.record(.removal(.cancelled(decision.name, why: .heard)))
        }
        decision.endJoin(.targetRestarted, .ended(decision.name, .nodeRestarted))
        if let loss { decision.loseData(loss) }
        if hasOwnData, decision.node.listing.isMember, !decision.node.listing.isSynced {
            decision.record(
                .node(
                    .joinRefused(decision.name, store: up.identity.store, .ownData(decision.name))))
        }
        joins.advance(&decision)
    }

    private func stop(_ reason: String, _ decision: inout NodeDecision) {
        decision.record(.list(.wentDown(decision.name, reason: reason)))
        decision.endWorkOfAbsentNode()
        guard decision.node.listing.isMember, !decision.node.leaving else { return }
        decision.record(
            .removal(
                .scheduled(
                    decision.name, store: decision.node.identity.store,
                    due: now + policy.removalDelay)))
    }

    private func leave(_ reason: String, _ decision: inout NodeDecision) {
        decision.record(.node(.leaveAnnounced(decision.name, reason: reason)))
        decision.endJoin(.targetGone, .ended(decision.name, .nodeLeaves))
        // With heartbeats, only a wake-up knows who else is up: a new manager may not have read them yet.
        if !policy.expectsHeartbeats { removals.advance(&decision) }
    }

    private func eventsSuspending(by node: NodeID) -> [Event] {
        if list.raftReport != nil { return [] }
        return [.list(.raftReported(node))]
            + list.index.copies.keys.map { .list(.copyCancelled($0, why: .suspended)) }
    }
}
