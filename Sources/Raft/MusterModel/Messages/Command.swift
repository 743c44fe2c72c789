/// A command for an agent.
package struct Command: Hashable, Sendable {
    package var action: Action
    /// The group that is changed; nil if the command affects the whole node.
    package var group: GroupID?
    /// The member that is added, promoted, removed or started.
    package var node: NodeID
    package var store: StoreID
    /// The agent that carries it out. Only this start may do so.
    package var executor: NodeIdentity
    /// Conditions that the executor checks on the leader immediately before the change; nil if the
    /// group is not changed.
    package var require: Require?
    /// The deadline to start, in the log's time.
    package var notAfter: Timestamp
    /// The first try is 1.
    package var attempt: UInt32
    /// Whether data that is cleared is deleted at once. Otherwise it is kept aside.
    package var wipes = false
    /// The incarnation of the group for which it was decided; nil if unknown.
    package var incarnation: GroupIncarnation?
    /// The objections of the engine's own check that the request behind the command has accepted.
    package var risks = AcceptedRisks()
    /// The version of a `MemberList` that this command announces; nil if an agent has to carry it out.
    package var version: MembershipVersion?
    /// In a `MemberList`: the address of the added node, or of the source of a copy. It may be empty.
    package var address = ""
    /// In a `MemberList`: whether a copy may replace data that the node has; nil for other commands.
    package var overwrites: Bool?
    /// In a `MemberList`: the process that has to copy; nil if it has no name, and for other commands.
    package var process: ProcessName?

    /// The kind of command.
    package enum Action: Hashable, Sendable {
        /// Clears the store.
        case prepareNode
        case syncGroup(source: NodeID, scope: CopyScope)
        /// Starts the member's server, which has the data up to `index`. If the engine does not
        /// give a new identity to a node that lost its disk, the executor first stores a vote for
        /// `votedFor` in `minTerm`, because the earlier votes were lost.
        case startMember(index: LogIndex?, minTerm: Term?, votedFor: NodeID?)
        case stopMember
        case addMember(as: AddedRole)
        case promoteMember
        case demoteMember
        case removeMember
        case transferLeadership(to: NodeID)
        case observeGroup
        /// Writes the address of the node's server to the engine's member list. An entry that
        /// somebody has changed stays, unless `overwrites` is set.
        case updateAddress(overwrites: Bool)

        /// The name in messages and in output.
        package var name: String {
            switch self {
            case .prepareNode: "prepareNode"
            case .syncGroup: "syncGroup"
            case .startMember: "startMember"
            case .stopMember: "stopMember"
            case .addMember: "addMember"
            case .promoteMember: "promoteMember"
            case .demoteMember: "demoteMember"
            case .removeMember: "removeMember"
            case .transferLeadership: "transferLeadership"
            case .observeGroup: "observeGroup"
            case .updateAddress: "updateAddress"
            }
        }

        /// The node from which data is copied, or that gets the leadership; nil for other commands.
        package var otherNode: NodeID? {
            switch self {
            case .syncGroup(let node, _), .transferLeadership(let node): node
            case .prepareNode, .startMember, .stopMember, .addMember, .promoteMember,
                .demoteMember, .removeMember, .observeGroup, .updateAddress:
                nil
            }
        }

        /// Whether it only affects the disk, the server or the address of the executor's own node.
        /// Then it has no `require`, and may be repeated.
        package var isOnOwnNode: Bool {
            switch self {
            case .prepareNode, .syncGroup, .startMember, .stopMember, .updateAddress: true
            case .addMember, .promoteMember, .demoteMember, .removeMember, .transferLeadership,
                .observeGroup:
                false
            }
        }
    }

    /// The role of a new member.
    package enum AddedRole: String, CaseIterable, Hashable, Sendable {
        case voter
        case learner
        /// A learner that does not promote itself, for engines whose learners do.
        case nonVoter

        /// The role in the configuration.
        package var member: MemberRole { self == .voter ? .voter : .learner }
    }

    /// The part of a group's data that is copied.
    package enum CopyScope: String, CaseIterable, Hashable, Sendable {
        case full
        case log
    }

    /// What the executor compares with the leader's live view before the change.
    package struct Require: Hashable, Sendable {
        package var leader: NodeID
        package var term: Term
        package var version: ConfigurationVersion
        /// How many voters must be in contact with the leader after the change.
        package var activeAfterMin: UInt32

        package init(
            leader: NodeID, term: Term, version: ConfigurationVersion, activeAfterMin: UInt32
        ) {
            self.leader = leader
            self.term = term
            self.version = version
            self.activeAfterMin = activeAfterMin
        }
    }

    package init(
        action: Action, group: GroupID?, node: NodeID, store: StoreID, executor: NodeIdentity,
        require: Require?, notAfter: Timestamp, attempt: UInt32
    ) {
        self.action = action
        self.group = group
        self.node = node
        self.store = store
        self.executor = executor
        self.require = require
        self.notAfter = notAfter
        self.attempt = attempt
    }
}
