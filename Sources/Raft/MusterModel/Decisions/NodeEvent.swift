/// An event about a node.
package enum NodeEvent: Hashable, Sendable {
    /// A new node, store or start. `replaced` is the previous store, if the store changed.
    indirect case started(NodeUp, replaced: StoreID?)
    /// The node's list of groups or their capabilities changed without a new start.
    indirect case groupsChanged(NodeID, version: UInt64, groups: [NodeGroup])
    /// The node stated groups of its list with that version.
    indirect case groupsAdded(NodeIdentity, version: UInt64, ListedGroups)
    /// The complete list of what its agent reports as wrong; empty: nothing any more.
    indirect case problemsChanged(NodeID, [NodeProblem])
    /// The space of its disk; nil: its agent reports impossible values.
    indirect case spaceObserved(NodeID, DiskSpace?)
    /// The ids of its members, and its protected groups.
    indirect case inventoryChanged(NodeID, Inventory)
    indirect case settingsChanged(NodeID, [EngineSetting])
    /// The complete list of its earlier disks that have last copies; empty: none any more.
    indirect case copiesMissed(NodeID, [LastCopies.Disk])
    /// A person has accepted the loss of last copies on its disks.
    indirect case copiesGivenUp(NodeID, LastCopies.Waiver)
    /// The losses that people have accepted for it are over, and do not cover a later removal.
    case acceptedRisksEnded(NodeID)
    case stopAnnounced(NodeID)
    indirect case leaveAnnounced(NodeID, reason: String)
    case suspected(NodeID, lastHeard: Timestamp, by: Principal?)
    /// `isExcused`: no node at all was heard, so the silence adds nothing to the flap score.
    case down(NodeID, lastHeard: Timestamp, isExcused: Bool = false)
    /// Heard again after it was suspected or down.
    case returned(NodeID, isExcused: Bool = false)
    /// Rule 2.7: somebody else reports that a silent node is up.
    case seenUp(NodeID, by: Principal)
    indirect case refused(NodeID, store: StoreID, refusal: Refusal)
    /// Two live processes or stores use one identity.
    indirect case identityConflict(NodeID, Refusal)
    /// A newer start of the node was alone for a lease.
    case conflictEnded(NodeID)
    /// A person has accepted that its disk had lost entries. It counts again.
    case logAccepted(NodeID)
    /// Rule 2.8: the node's server leads with a view that does not count.
    indirect case strayObserved(NodeID, Stray)
    /// The server does not report such a view any more.
    indirect case strayEnded(NodeID, GroupID)
    /// The history of that server is the group's from now on. Its term and its versions may be lower.
    indirect case strayAccepted(NodeID, GroupID)
    /// The last committed entries that the store of a silent node has.
    indirect case matchNoted(NodeID, store: StoreID, matches: [LogMatch])
    /// The copy of a group's data to the node has progressed.
    indirect case syncChanged(NodeID, GroupID, SyncStatus)
    /// The replicas on the node move to other nodes. It stays in the cluster. The request is answered
    /// when it has none; nil: no request waits.
    indirect case drained(NodeID, by: Principal, request: RequestID? = nil)
    /// Automation ignores the node until the end of the claim.
    indirect case held(NodeID, Claim)
    /// The node gets a permit. Only the old form of this event has `serverStart`, and no grant.
    indirect case stopAllowed(NodeID, serverStart: UInt64? = nil, grant: PermitGrant?)
    /// The server of a node with a permit has stopped or restarted.
    case wentAway(NodeID)
    /// The server of such a node runs. The end of this run is its next stop.
    indirect case serverSeen(NodeID, ServerRun)
    indirect case permitChanged(NodeID, Permit, why: Permit.Amendment)
    /// The hold with this id has ended.
    indirect case holdEnded(NodeID, RequestID, why: Event.ReleaseReason)
    /// A permit has ended; nil: the hold without an id has.
    indirect case released(NodeID, why: Event.ReleaseReason, permit: RequestID? = nil)
    indirect case joinRefused(NodeID, store: StoreID, Refusal)
    /// The join is complete.
    case joined(NodeID)
    indirect case removed(NodeID, store: StoreID, reason: Tombstone.Reason)
    /// The node is not shown any more. Its tombstones stay.
    case forgotten(NodeID)

    package var subject: (node: NodeID?, group: GroupID?) {
        switch self {
        case .started(let up, _): (up.identity.node, nil)
        case .groupsAdded(let identity, _, _): (identity.node, nil)
        case .strayObserved(let node, let stray): (node, stray.group)
        case .syncChanged(let node, let group, _), .strayEnded(let node, let group),
            .strayAccepted(let node, let group):
            (node, group)
        case .groupsChanged(let node, _, _), .problemsChanged(let node, _),
            .stopAnnounced(let node), .leaveAnnounced(let node, _), .suspected(let node, _, _),
            .down(let node, _, _), .returned(let node, _), .seenUp(let node, _),
            .refused(let node, _, _), .identityConflict(let node, _), .conflictEnded(let node),
            .logAccepted(let node), .stopAllowed(let node, _, _), .wentAway(let node),
            .serverSeen(let node, _), .permitChanged(let node, _, _),
            .matchNoted(let node, _, _), .drained(let node, _, _), .held(let node, _),
            .released(let node, _, _), .holdEnded(let node, _, _), .joinRefused(let node, _, _),
            .joined(let node),
            .removed(let node, _, _), .forgotten(let node), .spaceObserved(let node, _),
            .inventoryChanged(let node, _), .settingsChanged(let node, _),
            .copiesMissed(let node, _), .copiesGivenUp(let node, _),
            .acceptedRisksEnded(let node):
            (node, nil)
        }
    }
}

/// Rule 1.7: the reason why a store was removed. It is kept forever.
@usableFromInline
package struct Tombstone: Hashable, Sendable {
    package var node: NodeID
    package var reason: Reason
    package var at: Timestamp
    /// Whether its agent has reported that its servers are stopped.
    package var stopped: Bool

    /// Why a store was removed.
    package enum Reason: String, CaseIterable, Hashable, Sendable {
        case request
        case leave
        case silence
        case external
        case replaced
    }

    package init(node: NodeID, reason: Reason, at: Timestamp, stopped: Bool) {
        self.node = node
        self.reason = reason
        self.at = at
        self.stopped = stopped
    }
}

/// The progress of the copy of a group's data to a node.
package enum SyncStatus: Hashable, Sendable {
    case notStarted
    case syncing(source: NodeID, since: Timestamp)
    case synced(LogIndex)
    case failed(String, attempts: UInt32)
}
