import MusterModel

extension NodeState {
    /// Applies an event about this node.
    mutating func apply(_ event: NodeEvent, at now: Timestamp) {
        recordOnsets(of: event, at: now)
        switch event {
        case .groupsChanged(_, let version, let list): (groupsVersion, groups) = (version, list)
        case .problemsChanged(_, let list): problems = list
        case .spaceObserved(_, let new): recordSpace(new, at: now)
        case .inventoryChanged(_, let new): inventory = new
        case .settingsChanged(_, let new): settings = new
        case .copiesMissed(_, let disks):
            lastCopies = lastCopies ?? LastCopies()
            lastCopies?.missing = disks
        case .copiesGivenUp(_, let waiver):
            lastCopies = lastCopies ?? LastCopies()
            lastCopies?.apply(waiver)
        case .acceptedRisksEnded: lastCopies?.risks = AcceptedRisks()
        case .stopAnnounced: stopAnnounced = true
        case .leaveAnnounced: leaving = true
        case .suspected: setLiveness(.suspect, at: now)
        case .down(_, _, let isExcused):
            if !stopAnnounced && !isExcused { flaps.add(FlapScore.down, at: now) }
            setLiveness(.down, at: now)
        case .returned(_, let isExcused):
            if liveness != .suspect {
                returned = now
            } else if !stopAnnounced && !isExcused {
                flaps.add(FlapScore.suspected, at: now)
            }
            (stopAnnounced, staysByRequest) = (false, false)
            setLiveness(.up, at: now)
        case .seenUp: seenUp = now
        case .refused(_, _, let refusal), .joinRefused(_, _, let refusal):
            refused = refusal
            if refusal.code == .storeRegressed { regressed = refusal }
        case .identityConflict(_, let refusal):
            (conflict, conflictStart) = (refusal, identity.start)
        case .conflictEnded: (conflict, conflictStart) = (nil, nil)
        case .logAccepted: (regressed, refused, notes) = (nil, nil, [])
        case .matchNoted(_, _, let matches): note(matches, at: now)
        case .held, .stopAllowed, .wentAway, .serverSeen, .permitChanged, .released, .holdEnded:
            applyToLegacyPermit(event, at: now)
            applyToHoldsAndPermits(event, at: now)
        case .drained: drained = drained ?? now
        case .syncChanged(_, let group, let status): sync[group] = status
        case .strayObserved(_, let stray):
            strays.removeAll { $0.group == stray.group }
            strays.insert(stray, at: strays.count { $0.group < stray.group })
        case .strayEnded(_, let group): strays.removeAll { $0.group == group }
        case .started, .groupsAdded, .joined, .removed, .forgotten, .strayAccepted:
            // `ClusterState` applies these events, because they affect more than this node's
            // fields.
            break
        }
    }

    private mutating func applyToHoldsAndPermits(_ event: NodeEvent, at now: Timestamp) {
        switch event {
        case .held(_, let claim): ordinaryHolds[claim.id] = claim
        case .stopAllowed(_, _, let grant?):
            permits = permits ?? Permits()
            permits?.grant(grant)
        case .wentAway: permits?.noteStop(at: now)
        case .serverSeen(_, let run):
            // Ignore the agent's answers from before now. A late "stopped" would otherwise look
            // like another stop of the server.
            permits?.run = run
            permits?.watchedSince = now
        case .permitChanged(_, let permit, _): permits?.replace(permit.id, with: permit)
        case .released(_, let why, let id?):
            let end = Permit.End(at: now, why: why)
            lastPermitEnd = end
            endedHolds.append(.init(permit: id, owner: permits?[id]?.claim.principal, end: end))
            permits?.replace(id, with: nil)
            if permits?.all.isEmpty == true { permits = nil }
        case .released(_, let why, nil):
            endHold(nil, Permit.End(at: now, why: why))
            if why == .request { drained = nil }
        case .holdEnded(_, let id, let why): endHold(id, Permit.End(at: now, why: why))
        default: break
        }
    }

    private mutating func endHold(_ id: RequestID?, _ end: Permit.End) {
        endedHolds.append(.init(permit: nil, owner: ordinaryHolds[id]?.principal, end: end))
        ordinaryHolds[id] = nil
    }

    /// Applies an event about the pending removal of this node.
    mutating func apply(_ event: RemovalEvent, at now: Timestamp) {
        switch event {
        case .scheduled(_, let store, let due):
            removal = PendingRemoval(store: store, since: now, due: due)
        case .rescheduled(_, let due, let why):
            if why != .extended { removal?.since = now }
            removal?.due = due
            removal?.blocked = nil
        case .cancelled(_, let why):
            removal = nil
            if why == .request { staysByRequest = true }
        case .blocked(_, let refusal, _): removal?.blocked = refusal
        }
    }

    private mutating func setLiveness(_ new: Liveness, at moment: Timestamp) {
        guard liveness != new else { return }
        (liveness, livenessSince) = (new, moment)
    }
}
