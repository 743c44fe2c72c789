/// The record of a change in progress: who wants what, and which requests wait. Its seats carry it
/// out.
@usableFromInline
package struct Change: Hashable, Sendable {
    package var kind: Kind
    package var node: NodeID
    package var store: StoreID
    package var reason: Reason
    package var principal: Principal?
    /// The requests that wait for its end, oldest first.
    package var requests: [RequestID]
    /// The desired role, for a join.
    package var role: Role
    /// The groups of a join or a transfer.
    package var groups: GroupSelection
    package var overrides: [Request.Override]
    /// As `Request` has them.
    package var riskedGroups: [String] = []
    package var began: Timestamp
    /// The correlation of the input that started it. All its decisions and commands have it, too.
    package var correlation: String
    package var phase = Phase.active
    /// Whether a request allows to delete the data on the disk. Otherwise it is kept aside.
    package var wipes = false
    /// The successor that a replacement has named.
    @Boxed package var newcomer: NodeOnDisk?
    /// Only for reading old data. `ChangeView` has the current steps.
    package var oldSteps = OldSteps()

    /// The kind of change.
    package typealias Kind = ChangeKind

    /// Why it was started.
    package enum Reason: String, CaseIterable, Hashable, Sendable {
        case request
        case policy
        case silence
        case leave
        case replaced
    }

    /// The new member of a replacement. In a replacement in place it is the same node with its new
    /// disk.
    package struct NodeOnDisk: Hashable, Sendable {
        package var node: NodeID
        package var store: StoreID

        package init(node: NodeID, store: StoreID) {
            self.node = node
            self.store = store
        }
    }

    /// The state of the change.
    package indirect enum Phase: Hashable, Sendable {
        case active
        /// The change waits for a request, a new start of the node, or `retryAt`.
        case stalled(Refusal, retryAt: Timestamp)
        case old(OldPhase)
    }

    package init(
        kind: Kind, node: NodeID, store: StoreID, reason: Reason, principal: Principal?,
        requests: [RequestID], role: Role, groups: GroupSelection, overrides: [Request.Override],
        began: Timestamp, correlation: String
    ) {
        self.kind = kind
        self.node = node
        self.store = store
        self.reason = reason
        self.principal = principal
        self.requests = requests
        self.role = role
        self.groups = groups
        self.overrides = overrides
        self.began = began
        self.correlation = correlation
    }
}

/// The work on a seat.
package struct Step: Hashable, Sendable {
    package var name: Name
    package var phase = Phase.ready
    /// The number of the attempt, from 1.
    package var attempt: UInt32 = 1
    /// When this step started.
    package var since: Timestamp
    package var notBefore: Timestamp
    /// The last reported reason why the step is blocked; nil if there is none.
    @Boxed package var blocked: Refusal?
    /// Since when reasons with the same remedy block it; nil if none does. Events do not contain it.
    package var blockedSince: Timestamp?
    /// Whether Muster has added the member. If its seat is given up, it is removed again.
    package var added = false
    /// Whether the removed member was a voter.
    package var voter = false
    /// How often the leader's log began after the end of the copy.
    package var misses: UInt32 = 0
    /// Whether the old member has left this group, for a replacement.
    package var removed = false

    /// What is being done.
    package enum Name: String, CaseIterable, Hashable, Sendable {
        case clear, seed, start, learner, catchUp, promote
        case transfer, remove, stop
        case demote
        /// Removes a new member that nobody wants.
        case takeBack
        case done
    }

    /// The state of a step.
    package indirect enum Phase: Hashable, Sendable {
        case ready
        case issued(IssuedCommand)
        case inDoubt(IssuedCommand)
        case failed(Refusal)
    }

    package init(name: Name, since: Timestamp) {
        self.name = name
        self.since = since
        notBefore = since
    }
}

extension Change {
    /// The node that the change is about. In a replacement it is the old member.
    package var own: NodeOnDisk { NodeOnDisk(node: node, store: store) }

    /// The node that joins; the change's own node if there is no other.
    package var joiningNode: NodeOnDisk { newcomer ?? own }
}

/// A command without an outcome yet.
package struct IssuedCommand: Hashable, Sendable {
    package var id: CommandID
    package var command: Command
    package var issued: Timestamp
    /// When the executor reported success or, for a command in doubt, its end; nil before. The
    /// effect must still be observed.
    package var succeeded: Timestamp?
    /// When a new view of the group was last requested.
    package var observeAsked: Timestamp?

    package init(id: CommandID, command: Command, issued: Timestamp) {
        self.id = id
        self.command = command
        self.issued = issued
    }
}
