package import MusterValues

/// A node that a list knows. It need not be a member.
package struct ListedNode: Hashable, Sendable {
    /// What a node has said about itself. A value stays until an event states another one.
    package struct Profile: Hashable, Sendable {
        /// The id of its disk; nil if it was never stated, like `start`.
        package var store: StoreID?
        /// The number of its start on that disk.
        package var start: Incarnation?
        /// False only if the node has said that its disk has data.
        package var isBlank = true
        package var keepsData = true
        package var role = Role.voter
        package var address = ""
        package var zone = ""

        package init() {}
    }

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

    package var name: NodeID
    package var profile = Profile()
    package var liveness = Liveness.up
    package var livenessSince: Timestamp
    /// The time of its last `nodeUp`.
    package var started: Timestamp
    /// When another node last reported it as up; nil if none has.
    package var seenUp: Timestamp?
    /// When its present start asked to leave; nil if it has not.
    package var leavingSince: Timestamp?

    /// The version that has added it, which orders the members; nil if it is no member.
    package var memberSince: MembershipVersion?
    /// Whether it is a member with the data.
    package var isSynced = false
    /// Whether an operator has taken it out, so that it joins only by request.
    package var isExcluded = false
    /// Whether an operator has cancelled its removal. No other is planned until it was up again.
    package var staysByRequest = false
    @Boxed package var copy: OpenCopy?
    /// Nil unless its last copy has failed.
    @Boxed package var failure: CopyFailure?
    /// The requests that wait until it is a member with the data. They allow a copy over its own data.
    package var requests: [RequestID] = []
    /// Why it does not join or leave; nil if nothing is recorded.
    @Boxed package var refusal: ListRefusal?
    @Boxed package var removal: Deadline?
    /// Nil for a member, and for a node that never was one.
    package var departure: Departure?

    package var holds = Claims()
    package var endedHolds = EndedHolds()
    /// The newest decisions about it.
    package var trail = Trail()

    package init(_ name: NodeID, at now: Timestamp) {
        self.name = name
        (livenessSince, started) = (now, now)
    }

    package var isMember: Bool { memberSince != nil }
    package var isLeaving: Bool { leavingSince != nil }

    /// Whether it is up and stays, but is no member with the data yet.
    package var isCandidate: Bool { liveness == .up && !isLeaving && !isSynced }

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
    /// The first attempt is 1.
    package var attempt: UInt32

    package init(source: NodeID, address: String, store: StoreID?, attempt: UInt32) {
        self.source = source
        self.address = address
        self.store = store
        self.attempt = attempt
    }
}

/// Why a member was removed.
package enum RemovalReason: String, CaseIterable, Hashable, Sendable {
    case request, leave
    /// It was down for the whole delay.
    case silence
}
