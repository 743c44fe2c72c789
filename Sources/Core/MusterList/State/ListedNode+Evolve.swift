import MusterValues

extension ListedNode {
    /// Applies an event about this node.
    ///
    /// - Parameter id: the id that a command gets if the event issues one.
    mutating func apply(_ event: ListEvent.OfNode, id: CommandID, at now: Timestamp) {
        fields.own.value.apply(event, id: id, at: now)
        absentSince = isAbsent ? absentSince ?? now : nil
    }

    /// Precedes `cameUp`. A rival that gets the name has announced itself earlier, and ends after that event.
    ///
    /// - Parameter said: nil if no input has caused the event.
    mutating func notePlaceOfStart(_ said: LogPlace?) { startPlace = said ?? rival?.place }
}

extension ListedNode.Fields {
    private static let formerProcessesMax = 4

    fileprivate mutating func apply(_ event: ListEvent.OfNode, id: CommandID, at now: Timestamp) {
        switch event {
        case .cameUp(let stated): begin(stated, at: now)
        case .standing(let change): apply(change)
        case .wentDown: (liveness, livenessSince, isSaidToBeDown) = (.down, now, true)
        case .askedToLeave: leavingSince = now
        case .suspected: setLiveness(.suspect, at: now)
        case .fellSilent: setLiveness(.down, at: now)
        case .returned:
            (staysByRequest, isSaidToBeDown, mayHaveNewestData) = (false, false, false)
            setLiveness(.up, at: now)
        case .seenUp: seenUp = now

        case .joinRequested(let request):
            requests.append(request)
            (refusal, failure, isExcluded) = (nil, nil, false)
        case .joinAbandoned: requests = []
        case .joinRefused(let why), .leaveRefused(let why): refusal = why
        case .excluded: isExcluded = true
        case .copyOrdered(let order):
            copy = ListedNode.OpenCopy(id: id, order: order, since: now)
            refusal = nil
        case .copyFailed(let last): (copy, failure) = (nil, last)
        case .copyCancelled: copy = nil
        case .dataGained: endJoin(isSynced: true)
        case .dataLost(let how):
            (isSynced, mayHaveNewestData) = (false, false)
            (isDataUnconfirmed, isCopyUnconfirmed) = (false, false)
            if how != .otherDisk { isDataGivenUp = true }
        case .added(let change):
            endJoin(isSynced: true)
            memberSince = change.version

        case .removalScheduled(let due): removal = ListedNode.Deadline(since: now, due: due)
        case .removalRescheduled(let due, let why):
            if why != .extended { removal?.since = now }
            removal?.due = due
            removal?.blocked = nil
        case .removalCancelled(let why):
            removal = nil
            if why == .request { staysByRequest = true }
        case .removalBlocked(let why): removal?.blocked = why
        case .removed(_, let why):
            endJoin(isSynced: false)
            (memberSince, removal, replacement, staysByRequest) = (nil, nil, nil, false)
            departure = ListedNode.Departure(at: now, why: why)

        case .held(let hold): holds[hold.id] = hold
        case .holdEnded(let id, let why):
            let end = ClaimEnd(at: now, why: why)
            endedHolds.append(.init(permit: nil, owner: holds[id]?.principal, end: end))
            holds[id] = nil
        // From now on, the proposal explains why the change is not made.
        case .proposed(.join, _): refusal = nil
        case .proposed(.removal, _), .proposed(.replacement, _): removal?.blocked = nil
        case .proposalEnded, .ignored, .reportedGroups, .forgotten: break
        }
    }

    private mutating func begin(_ stated: NodeProfile, at now: Timestamp) {
        let old = profile.mark
        if old.start != nil || old.process != nil, stated.mark.relation(to: old) != .same {
            formerProcesses = formerProcesses.suffix(Self.formerProcessesMax - 1) + [old]
        }
        if stated.mark.hasOtherDisk(than: old) { isDataGivenUp = false }
        if stated.blank == true { isDataGivenUp = true }
        if departure != nil { heartbeatKind = nil }
        profile = stated
        (liveness, livenessSince, started, isSaidToBeDown) = (.up, now, now, false)
        (leavingSince, staysByRequest, mayHaveNewestData) = (nil, false, false)
        (refusal, failure, displacement) = (nil, nil, nil)
    }

    private mutating func apply(_ change: StandingChange) {
        switch change {
        case .restated(let stated): profile = stated
        case .watched(let kind): heartbeatKind = kind
        case .saidReady: profile.unreadyReason = nil
        case .saidUnready(let reason): profile.unreadyReason = reason
        case .rivalAppeared(let new): rival = new
        case .rivalRefused: rival?.isRefused = true
        case .rivalGone: rival = nil
        case .displaced(let new): displacement = new
        case .reinstated:
            displacement = nil
            if liveness == .up { mayHaveNewestData = false }
        case .dataUnconfirmed: isDataUnconfirmed = true
        case .copyUnconfirmed: (isDataUnconfirmed, isCopyUnconfirmed) = (true, true)
        case .dataConfirmed: (isDataUnconfirmed, isCopyUnconfirmed) = (false, false)
        case .mayHaveNewestData: mayHaveNewestData = true
        case .drained(let drain): drains[drain.id] = drain
        case .drainEnded(let id): drains[id] = nil
        case .replacementRequested(let new): replacement = new
        case .replacementEnded: replacement = nil
        }
    }

    private mutating func setLiveness(_ new: ListedNode.Liveness, at now: Timestamp) {
        if liveness != new { (liveness, livenessSince) = (new, now) }
    }

    private mutating func endJoin(isSynced: Bool) {
        self.isSynced = isSynced
        (copy, failure, refusal, departure) = (nil, nil, nil, nil)
        (requests, isExcluded) = ([], false)
        (isDataGivenUp, mayHaveNewestData) = (false, false)
        (isDataUnconfirmed, isCopyUnconfirmed) = (false, false)
    }
}
