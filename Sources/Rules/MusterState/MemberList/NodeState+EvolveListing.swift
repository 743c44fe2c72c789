package import MusterModel

extension NodeState {
    /// Applies the part of any event that concerns this node of a `MemberList`.
    package mutating func apply(_ event: Event, id: CommandID, at now: Timestamp) {
        switch event {
        case .list(let event): apply(event, id: id, at: now)
        case .node(let event): apply(event, at: now)
        case .removal(let event): apply(event, at: now)
        default: break
        }
    }

    mutating func apply(_ event: ListEvent, id: CommandID, at now: Timestamp) {
        switch event {
        case .cameUp(let up):
            (identity, blank) = (up.identity, up.blank)
            (role, address, zone) = (up.role, up.address, up.zone)
            (liveness, livenessSince, started) = (.up, now, now)
            (leaving, staysByRequest, stopAnnounced) = (false, false, false)
            (refused, listing.failure) = (nil, nil)
        case .wentDown: (liveness, livenessSince) = (.down, now)
        case .joinRequested(_, let request):
            listing.requests.append(request)
            (refused, listing.failure, listing.isExcluded) = (nil, nil, false)
        case .joinAbandoned: listing.requests = []
        case .excluded: listing.isExcluded = true
        case .copyOrdered(let command):
            listing.copy = IssuedCommand(id: id, command: command, issued: now)
            refused = nil
        case .copyFailed(_, let failure): (listing.copy, listing.failure) = (nil, failure)
        case .copyCancelled: listing.copy = nil
        case .dataGained: endJoin(memberSince: listing.memberSince)
        case .dataLost: listing.isSynced = false
        case .memberAdded(let command):
            endJoin(memberSince: command.version)
            isAdmitted = true
        case .memberRemoved(_, let why):
            listing = Listing()
            listing.departure = Tombstone(node: identity.node, reason: why, at: now, stopped: false)
            (isAdmitted, staysByRequest) = (false, false)
            (removal, refused) = (nil, nil)
        case .noted, .ignored, .announced, .raftReported, .confirmed: break
        }
    }

    private mutating func endJoin(memberSince: MembershipVersion?) {
        var synced = Listing()
        synced.memberSince = memberSince
        synced.isSynced = true
        (listing, refused) = (synced, nil)
    }
}
