package import MusterValues

/// A node that a list knows. It need not be a member.
package struct ListedNode: Hashable, Sendable {
    /// Whether a node runs.
    package enum Liveness: String, CaseIterable, Hashable, Sendable {
        case up
        /// Its heartbeats are late.
        case suspect
        case down
    }

    /// A copy of the data to this node that was ordered and has not ended.
    package struct OpenCopy: Hashable, Sendable {
        package var id: CommandID
        package var order: CopyOrder
        package var since: Timestamp

        package init(id: CommandID, order: CopyOrder, since: Timestamp) {
            self.id = id
            self.order = order
            self.since = since
        }
    }

    /// The delay before the removal of a member that is down.
    package struct Deadline: Hashable, Sendable {
        /// When the delay last started in full.
        package var since: Timestamp
        package var due: Timestamp
        /// What keeps the member although it is down; nil if nothing does.
        package var blocked: ListRefusal?

        package init(since: Timestamp, due: Timestamp) {
            self.since = since
            self.due = due
        }
    }

    /// When and why a node has left the list.
    package struct Departure: Hashable, Sendable {
        package var at: Timestamp
        package var why: RemovalReason

        package init(at: Timestamp, why: RemovalReason) {
            self.at = at
            self.why = why
        }
    }

    var fields: CopyOnWrite<Fields>

    /// What it consists of. Each field is also a property of `ListedNode` itself.
    struct Fields: Hashable, Sendable {
        var name: NodeID
        var profile = NodeProfile()
        var liveness = Liveness.up
        var livenessSince: Timestamp
        /// Whether an event has made it down. Otherwise only its silence has.
        var isSaidToBeDown = false
        /// Nil until it has sent a heartbeat.
        var heartbeatKind: HeartbeatKind?
        /// The time of its last `nodeUp`.
        var started: Timestamp
        /// Where the log has that event; nil if that is not known.
        var startPlace: LogPlace?
        var statements = Statements()
        /// Its last processes that had a name or a number, oldest first.
        var formerProcesses: [ProcessMark] = []
        @Boxed var rival: Rival?
        @Boxed var displacement: Displacement?
        /// When another node last reported it as up; nil if none has.
        var seenUp: Timestamp?
        /// When its present start asked to leave; nil if it has not.
        var leavingSince: Timestamp?

        /// The version that has added it, which orders the members; nil if it is no member.
        var memberSince: MembershipVersion?
        /// Whether it is a member with the data.
        var isSynced = false
        /// Rule 10.2: whether a copy may overwrite what is on the disk of this member.
        var isDataGivenUp = false
        /// Rule 10.16: whether it may have lost its data without saying so.
        var isDataUnconfirmed = false
        /// Whether its data is unconfirmed because that of the source of its copy was.
        var isCopyUnconfirmed = false
        /// Rule 10.17: whether it may have writes that no source has.
        var mayHaveNewestData = false
        /// Since when it has been down, suspect or displaced; nil if it is none of these.
        var absentSince: Timestamp?
        /// Whether an operator has taken it out, so that it joins only by request.
        var isExcluded = false
        /// Whether an operator has cancelled its removal. No other is planned until it was up again.
        var staysByRequest = false
        @Boxed var copy: OpenCopy?
        /// Nil unless its last copy has failed.
        @Boxed var failure: CopyFailure?
        /// The requests that wait until it is a member with the data. They allow a copy over its own data.
        var requests: [RequestID] = []
        /// Why it does not join or leave; nil if nothing is recorded.
        @Boxed var refusal: ListRefusal?
        @Boxed var removal: Deadline?
        /// Nil for a member, and for a node that never was one.
        var departure: Departure?
        @Boxed var replacement: Replacement?

        /// Each has an id, and none expires.
        var drains = Claims()
        var holds = Claims()
        var endedHolds = EndedHolds()
        /// The newest decisions about it.
        var trail = Trail()
    }

    package init(_ name: NodeID, at now: Timestamp) {
        fields = CopyOnWrite(Fields(name: name, livenessSince: now, started: now))
    }

    package var isMember: Bool { memberSince != nil }
    package var isLeaving: Bool { leavingSince != nil }

    /// Whether it is up and stays, but is no member with the data yet.
    package var isCandidate: Bool { liveness == .up && !isLeaving && !isSynced }

    /// Whether it is a member that is down, wants to leave, or is to be replaced.
    package var isDeparting: Bool {
        isMember && (liveness == .down || isLeaving || replacement != nil)
    }

    /// Whether it waits only for a member from which it can copy.
    var waitsForSource: Bool { isCandidate && refusal?.code == .noSource }

    /// Its relation to the list, in the words of the topic `members`.
    package var membership: Membership {
        if isMember { return .member }
        let isTrying = waitsForSource || copy != nil || failure != nil
        if isTrying && isCandidate && !isExcluded { return .joining }
        return departure == nil ? .known : .removed
    }

    /// The recorded refusal, unless the node has stopped wanting what was refused.
    package var refusalInEffect: ListRefusal? {
        isCandidate || isLeaving && isMember ? refusal : nil
    }
}

/// What a node is told to copy.
package struct CopyOrder: Hashable, Sendable {
    package var source: NodeID
    /// The address of the source; it may be empty.
    package var address: String
    /// The disk of the node that copies; nil if it was never stated.
    package var store: StoreID?
    /// The process that copies; nil if it has no name. Another one may run under the name of the node.
    package var process: ProcessName?
    /// The first attempt is 1.
    package var attempt: UInt32
    /// Whether the node may replace data that it has.
    package var overwrites: Bool

    package init(
        source: NodeID, address: String, store: StoreID?, attempt: UInt32, overwrites: Bool
    ) {
        self.source = source
        self.address = address
        self.store = store
        self.attempt = attempt
        self.overwrites = overwrites
    }
}

/// Why a member was removed.
package enum RemovalReason: String, CaseIterable, Hashable, Sendable {
    case request, leave
    /// It was down for the whole delay.
    case silence
}
