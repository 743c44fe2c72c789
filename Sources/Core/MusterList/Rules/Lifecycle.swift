import MusterValues

/// Rule 10.9: does this lifecycle event count, and what follows from it for its node?
///
/// Also an event without effect is recorded. That explains it, and keeps its repetition from having an
/// effect later.
enum Lifecycle {
    /// The state keeps so much of a reason. The journal has the whole event.
    private static let reasonBytesMax = 300

    static func decide(_ event: LifecycleEvent, _ draft: inout Draft) {
        // A list needs no set-up, so its first event may have to record the policy.
        if !draft.list.isConfigured { draft.record(.list(.configured(draft.policy))) }
        let known = draft.list.nodes[event.node]
        let process = StatedProcess(store: event.store, start: event.start, of: known?.profile)
        if let why = reasonToIgnore(event, process, known) {
            return draft.record(.node(event.node, .ignored(event.kind, why: why)))
        }
        let reason = event.reason.cut(toBytes: reasonBytesMax)
        draft.decide(about: known ?? ListedNode(event.node, at: draft.now)) { draft in
            switch event.kind {
            case .nodeUp: start(event, process, &draft)
            case .nodeDown: stop(reason, &draft)
            case .nodeLeaving: leave(reason, &draft)
            case .synced: draft.admit(.copied)
            case .syncFailed: Joins.recordFailure(reason, &draft)
            }
        }
    }

    /// Rule 10.11: a newcomer of the other kind is refused. If a member turns out to be one, the list was a
    /// mistake, and all changes are suspended.
    static func refuseOtherKind(_ event: LifecycleEvent, _ draft: inout Draft) {
        let known = draft.list.nodes[event.node]
        if known?.isMember == true {
            guard draft.list.groupReport == nil else { return }
            draft.record(.node(event.node, .reportedGroups))
            for target in draft.list.index.copies.keys {
                draft.record(.node(target, .copyCancelled(.suspended)))
            }
            return
        }
        let refusal = ListRefusal.otherKind(event.node)
        if known?.refusalInEffect == refusal { return }
        let process = StatedProcess(store: event.store, start: event.start, of: known?.profile)
        draft.decide(about: known ?? ListedNode(event.node, at: draft.now)) { draft in
            draft.record(.cameUp(profile(event, process, after: draft.node.profile)))
            draft.endJoin(.targetRestarted, refusal)
            draft.record(.joinRefused(refusal))
        }
    }

    private static func reasonToIgnore(
        _ event: LifecycleEvent, _ process: StatedProcess, _ known: ListedNode?
    ) -> IgnoreReason? {
        guard let known else { return event.kind == .nodeUp ? nil : .unknownNode }
        // A node that has lost its data may count its starts anew.
        let mayHaveNewDisk = process.isOtherDisk || event.blank == true
        if process.isOtherProcess && !(event.kind == .nodeUp && mayHaveNewDisk) {
            return .otherProcess
        }
        switch event.kind {
        case .nodeUp:
            let saysTheSame = profile(event, process, after: known.profile) == known.profile
            let isSameStart = event.start != nil && known.liveness == .up
            let reportsLoss = event.blank == true && known.isSynced
            return isSameStart && saysTheSame && !reportsLoss ? .nothingNew : nil
        case .nodeDown: return known.liveness == .down ? .nothingNew : nil
        case .nodeLeaving: return known.isLeaving ? .nothingNew : nil
        case .synced, .syncFailed:
            guard let copy = known.copy else { return .noOpenCopy }
            return event.command ?? copy.id == copy.id ? nil : .otherCommand
        }
    }

    /// What the event leaves out stays as it was. So a watcher's event cannot take back a `blank: false`.
    private static func profile(
        _ event: LifecycleEvent, _ process: StatedProcess, after known: ListedNode.Profile
    ) -> ListedNode.Profile {
        var profile = known
        (profile.store, profile.start) = (process.store, process.start)
        profile.isBlank = event.blank ?? known.isBlank
        profile.keepsData = event.keepsData ?? known.keepsData
        profile.role = event.role ?? known.role
        profile.address = event.address ?? known.address
        profile.zone = event.zone ?? known.zone
        return profile
    }

    /// The new process may not know the open copy, and may have other data than a request has given up.
    private static func start(
        _ event: LifecycleEvent, _ process: StatedProcess, _ draft: inout NodeDraft
    ) {
        let mayHaveOtherData =
            process.isOtherDisk && event.blank == false || draft.node.refusal?.code == .ownData
        draft.record(.cameUp(profile(event, process, after: draft.node.profile)))
        if draft.node.removal != nil { draft.record(.removalCancelled(why: .heard)) }
        draft.endJoin(.targetRestarted, .ended(draft.name, .nodeRestarted))
        if process.isOtherDisk {
            draft.loseData(.otherDisk)
        } else if event.blank == true {
            draft.loseData(.blank)
        }
        let node = draft.node
        if mayHaveOtherData, !node.profile.isBlank, node.isMember, !node.isSynced {
            draft.record(.joinRefused(.ownData(node.name)))
        }
        Joins.advance(&draft)
    }

    private static func stop(_ reason: String, _ draft: inout NodeDraft) {
        draft.record(.wentDown(reason: reason))
        draft.endWorkOfAbsentNode()
        guard draft.node.isMember, !draft.node.isLeaving else { return }
        draft.record(.removalScheduled(due: draft.now + draft.policy.removalDelay))
    }

    private static func leave(_ reason: String, _ draft: inout NodeDraft) {
        draft.record(.askedToLeave(reason: reason))
        draft.endJoin(.targetGone, .ended(draft.name, .nodeLeaves))
        // With heartbeats, only a check knows who else is up: a new manager may not have read them yet.
        if !draft.policy.expectsHeartbeats { Removals.advance(&draft) }
    }
}
