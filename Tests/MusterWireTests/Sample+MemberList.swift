import MusterList
import MusterModel
import MusterWire

// A cluster whose members follow from events.
extension Sample {
    static let listInputs: [(String, InputMessage.Content)] = {
        var up = LifecycleEvent(.nodeUp, of: n3)
        (up.store, up.start, up.blank) = (store(3), Incarnation(7), false)
        (up.role, up.address, up.zone) = (.replica, "n3:80", "west")
        var down = LifecycleEvent(.nodeDown, of: n3)
        (down.store, down.start, down.reason) = (store(3), Incarnation(7), "no ping")
        var heartbeat = Heartbeat(identity: NodeIdentity(n3), boot: .unknown, copies: [])
        heartbeat.isShort = true
        return LifecycleEvent.Kind.allCases.map {
            ("\($0.rawValue).short", .fact(.lifecycle(LifecycleEvent($0, of: n3))))
        } + [
            ("nodeUp.stated", .fact(.lifecycle(up))), ("nodeDown", .fact(.lifecycle(down))),
            (
                "synced.command",
                .fact(.synced(identity, group: g1, index: LogIndex(1), command: commandID))
            ),
            (
                "syncFailed.command",
                .fact(
                    .syncFailed(
                        identity, group: g1, reason: "", retryable: true, command: commandID))
            ),
            ("heartbeat.short", .heartbeat(heartbeat)),
            ("configureRequested.list", .request(request(.configure(listPatch), full: true))),
        ]
    }()

    static let listEvents: [Event] = {
        let events: [DescribedListEvent] = [
            .noted(digest: .max), .ignored(n3, .synced, why: .noOpenCopy), .cameUp(upLeast),
            .wentDown(n3, reason: "no ping"),
            .joinRequested(n3, request), .joinAbandoned(n3), .excluded(n3),
            .copyOrdered(copy.command), .copyFailed(n3, failedCopy),
            .copyCancelled(n3, why: .sourceGone), .dataGained(n3, how: .copied),
            .dataLost(n3, how: .otherDisk),
            .memberAdded(announcement(.addMember(as: .voter))),
            .memberRemoved(announcement(.removeMember), why: .leave),
            .announced(MembershipVersion(4)), .raftReported(n3), .confirmed,
        ]
        // Labels may have any key, so they have no unknown members. Only format 2 stores them.
        let standings = [.restated(NodeProfile())] + GoldenListMessages.standingChanges.dropFirst()
        return [.cluster(.policyConfigured(listPatch.applied(to: Policy())))]
            + events.map(Event.list)
            + standings.map { .list(.standing(n3, $0)) }
    }()

    static let listState: ClusterState = {
        var listing = Listing()
        (listing.memberSince, listing.isSynced, listing.isExcluded) = (
            MembershipVersion(4), true, true
        )
        (listing.copy, listing.failure, listing.requests) = (copy, failedCopy, [request])
        listing.departure = Tombstone(node: n1, reason: .leave, at: time(1), stopped: false)
        var node = NodeState(upLeast, at: time(1))
        (node.identity, node.listing, node.isAdmitted) = (NodeIdentity(n1), listing, true)
        var state = ClusterState(id: cluster, genesis: hash(1))
        (state.nodes[n1], state.membershipVersion) = (node, MembershipVersion(4))

        var list = ListDescription()
        (list.origin, list.awaitsConfirmation, list.raftReport) = (
            .adopted, true, .init(node: n2, at: time(1))
        )
        (list.outageEnd, list.recentEvents) = (time(2), [.max])
        list.announcements = [
            IssuedCommand(id: commandID, command: announcement(.removeMember), issued: time(3))
        ]
        state.memberList = list
        return state
    }()

    private static let listPatch: PolicyPatch = {
        var patch = PolicyPatch.choosingMemberList
        (patch.liveness, patch.sync) = (.heartbeats, .nothing)
        return patch
    }()

    private static let copy = IssuedCommand(
        id: commandID, command: command(.syncGroup(source: n2, scope: .full), full: false),
        issued: time(1))
    private static let failedCopy = CopyFailure(
        count: 2, source: n2, reason: "disk full", retryAt: time(9))

    private static func announcement(_ action: Command.Action) -> Command {
        var announcement = command(action, full: false)
        (announcement.version, announcement.address) = (MembershipVersion(4), "n3:80")
        return announcement
    }
}
