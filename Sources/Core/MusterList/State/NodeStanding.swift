package import MusterValues

// What decides, beside its membership, how far a list relies on a node.

/// What the heartbeats of a node have shown about themselves.
package enum HeartbeatKind: String, CaseIterable, Hashable, Sendable {
    /// They have only the name of the node.
    case anonymous
    /// They say something about their process, so those of a rival can be told from them.
    case marked
}

/// Rule 10.13: a process that has announced itself with the name of a node that is still up.
package struct Rival: Hashable, Sendable {
    package var nodeUp: LifecycleEvent
    package var place: LogPlace
    /// Whether the holder of the name was heard since. Until then, this may be a quick restart.
    package var isRefused = false

    package init(_ nodeUp: LifecycleEvent, at place: LogPlace) {
        self.nodeUp = nodeUp
        self.place = place
    }

    package var mark: ProcessMark { nodeUp.mark }

    /// Whether a message is about the rival. In doubt it is, because the holder needs evidence to keep the name.
    package func isMeant(by stated: ProcessMark, beside holder: ProcessMark) -> Bool {
        guard stated.counts(for: mark) else { return false }
        return !stated.counts(for: holder)
            || stated.agreement(with: mark) >= stated.agreement(with: holder)
    }
}

/// Rule 10.14: another node has the address or the disk of a node.
package struct Displacement: Hashable, Sendable {
    /// What the other node has.
    package enum Object: String, CaseIterable, Hashable, Sendable {
        case address, disk
    }

    package var by: NodeID
    package var from: Object
    package var since: Timestamp

    package init(by other: NodeID, from object: Object, since: Timestamp) {
        (by, from, self.since) = (other, object, since)
    }
}

/// Rule 10.20: a request to remove a member as soon as another node has the data.
package struct Replacement: Hashable, Sendable {
    package var successor: NodeID
    package var request: RequestID
    package var acceptsLoss: Bool

    package init(successor: NodeID, request: RequestID, acceptsLoss: Bool) {
        self.successor = successor
        self.request = request
        self.acceptsLoss = acceptsLoss
    }
}

/// Rule 10.18: why a node gets no traffic. The first reason that applies counts.
package enum NotReady: String, CaseIterable, Hashable, Sendable {
    case notMember, leaving
    /// An event has said so.
    case down
    case drained, displaced, notSynced
    /// The node has said so.
    case unready
    /// Its heartbeats are missing, and nothing else speaks against it.
    case silent
}

/// A change of how far a list relies on a node.
package enum StandingChange: Hashable, Sendable {
    /// Its running process has stated other labels or the like.
    case restated(NodeProfile)
    case watched(HeartbeatKind)
    case saidReady
    case saidUnready(reason: String)

    case rivalAppeared(Rival)
    case rivalRefused
    case rivalGone
    case displaced(Displacement)
    case reinstated

    case dataUnconfirmed
    case dataConfirmed
    case mayHaveNewestData

    case drained(Claim)
    case drainEnded(RequestID)
    case replacementRequested(Replacement)
    case replacementEnded
}
