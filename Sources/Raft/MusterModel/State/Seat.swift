/// What is wanted of a node in one group, and the step that works towards it.
///
/// A group wants its observed members, except where it has such a seat. The step and its command
/// belong to the seat, so a change can end or be replaced at any moment.
package struct Seat: Hashable, Sendable {
    /// Nil: the wish is about the node's servers or its disk, and so about all its groups.
    package var group: GroupID?
    package var node: NodeID
    package var store: StoreID
    package var want: Want
    /// In a replacement, the node of the other seat: the successor or the predecessor. It is the
    /// same node if only the disk is replaced.
    package var instead: NodeID?
    /// The change that asks for it; nil if that has ended.
    package var owner: Owner?
    package var step: Step

    /// What is wanted of the node.
    package enum Want: String, CaseIterable, Hashable, Sendable {
        case voter
        /// It is a member, and need not vote.
        case voterOrLearner = "member"
        /// It gives up its vote.
        case demoted = "learner"
        case leader
        /// It is no member.
        case out
        /// Nobody wants it as a learner. If it votes already, it stays, except by rule 6.6.
        case givenUp
        /// Its servers are stopped.
        case stopped
        /// Its disk is cleared.
        case blank

        /// Whether a node comes in or gets a vote.
        package var isEntry: Bool { self == .voter || self == .voterOrLearner }
    }

    /// Where the record of a change is.
    package enum Owner: Hashable, Sendable {
        case change(NodeID)
        case move(GroupID)
    }

    package init(
        _ who: Change.NodeOnDisk, in group: GroupID?, _ want: Want, instead: NodeID? = nil,
        owner: Owner?, step: Step
    ) {
        self.group = group
        node = who.node
        store = who.store
        self.want = want
        self.instead = instead
        self.owner = owner
        self.step = step
    }

    /// The node with its disk.
    package var who: Change.NodeOnDisk { Change.NodeOnDisk(node: node, store: store) }

    /// Whether it is reality.
    package var isDone: Bool { step.name == .done }
}

extension Seat {
    /// Whether it takes a member out, or its vote away.
    package var isExit: Bool { want == .out || want == .demoted }

    /// Whether it undoes what a change has begun, and so outlives the change.
    package var isCleanup: Bool { want == .givenUp || want == .stopped }

    /// Whether its member has left the group, or a command for that is in progress.
    package var hasLeft: Bool { step.removed || step.name == .remove && step.outstanding != nil }
}

extension Step {
    /// Whether a command was issued to bring the member in, or it is inside.
    package var hasBegun: Bool {
        outstanding != nil || added || attempt > 1 || ![.seed, .start, .learner].contains(name)
    }
}

extension Step.Name {
    /// Whether a member comes in with this step.
    package var isEntry: Bool {
        switch self {
        case .seed, .start, .learner, .catchUp, .promote: true
        case .clear, .transfer, .remove, .stop, .demote, .takeBack, .done: false
        }
    }

    /// Whether the other step is this one or follows it, so that this one has to finish first.
    package func leads(to next: Step.Name) -> Bool {
        self == next || isEntry && next.isEntry
            || self == .transfer && (next == .remove || next == .demote)
    }
}
