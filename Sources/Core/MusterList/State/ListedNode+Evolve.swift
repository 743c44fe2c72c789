import MusterValues

extension ListedNode {
    /// Applies an event about this node.
    ///
    /// - Parameter id: the id that a command gets if the event issues one.
    mutating func apply(_ event: ListEvent.OfNode, id: CommandID, at now: Timestamp) {
        switch event {
        case .cameUp(let stated):
            profile = stated
            (liveness, livenessSince, started) = (.up, now, now)
            (leavingSince, staysByRequest) = (nil, false)
            (refusal, failure) = (nil, nil)
        case .wentDown: (liveness, livenessSince) = (.down, now)
        case .askedToLeave: leavingSince = now
        case .suspected: setLiveness(.suspect, at: now)
        case .fellSilent: setLiveness(.down, at: now)
        case .returned:
            staysByRequest = false
            setLiveness(.up, at: now)
        case .seenUp: seenUp = now

        case .joinRequested(let request):
            requests.append(request)
            (refusal, failure, isExcluded) = (nil, nil, false)
        case .joinAbandoned: requests = []
        case .joinRefused(let why), .leaveRefused(let why): refusal = why
        case .excluded: isExcluded = true
        case .copyOrdered(let order):
            copy = OpenCopy(id: id, order: order, since: now)
            refusal = nil
        case .copyFailed(let last): (copy, failure) = (nil, last)
        case .copyCancelled: copy = nil
        case .dataGained: endJoin(isSynced: true)
        case .dataLost: isSynced = false
        case .added(let change):
            endJoin(isSynced: true)
            memberSince = change.version

        case .removalScheduled(let due): removal = Deadline(since: now, due: due)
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
            (memberSince, removal, staysByRequest) = (nil, nil, false)
            departure = Departure(at: now, why: why)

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

    private mutating func setLiveness(_ new: Liveness, at now: Timestamp) {
        if liveness != new { (liveness, livenessSince) = (new, now) }
    }

    private mutating func endJoin(isSynced: Bool) {
        self.isSynced = isSynced
        (copy, failure, refusal, departure) = (nil, nil, nil, nil)
        (requests, isExcluded) = ([], false)
    }
}
