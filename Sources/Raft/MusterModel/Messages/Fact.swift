/// A report of a node, an agent or an observer. It arrives on the topic `events`.
package indirect enum Fact: Hashable, Sendable {
    case nodeUp(NodeUp)
    /// Groups of the node's announcement with that version. They come before it, or are added later.
    case nodeGroups(NodeIdentity, version: UInt64, ListedGroups)
    /// The node stops and will return.
    case nodeStopping(NodeIdentity)
    /// A report about another node. It makes that node suspect at most.
    case nodeReportedDown(NodeOpinion)
    /// A report about another node: a sign of life that starts no automation.
    case nodeReportedUp(NodeOpinion)
    /// The node asks to leave the cluster.
    case nodeLeaving(NodeIdentity, reason: String)
    case groupObserved(GroupsReport)
    /// Without an incarnation, it is about the current one.
    case groupDeleted(NodeIdentity, group: GroupID, incarnation: GroupIncarnation? = nil)
    case syncStarted(NodeIdentity, group: GroupID, source: NodeID)
    /// The node has the group's data up to that entry.
    case synced(NodeIdentity, group: GroupID, index: LogIndex, command: CommandID? = nil)
    case syncFailed(
        NodeIdentity, group: GroupID, reason: String, retryable: Bool, command: CommandID? = nil)
    case commandSucceeded(CommandReport)
    case commandFailed(CommandReport, CommandFailure)
    case commandOutcomeUnknown(CommandReport)
    /// An event without the full identity that Raft clusters demand.
    case lifecycle(LifecycleEvent)
}

/// The announcement of a node's process.
package struct NodeUp: Hashable, Sendable {
    package var identity: NodeIdentity
    package var boot: BootID
    package var role: Role
    /// Whether the store holds no data of any group.
    package var blank: Bool
    /// The cluster of the data on the store; nil if it is blank or the engine has no cluster id.
    package var engine: EngineIdentity?
    /// The address of the node for people and executors; may be empty.
    package var address: String
    /// The failure domain; may be empty.
    package var zone: String
    /// The version of `groups`. Lower versions than the known one are ignored.
    package var groupsVersion: UInt64
    /// The node's groups, in order, without those of earlier `Fact.nodeGroups`.
    package var groups: [NodeGroup]
    /// The problems that prevent the start of its server. They come with the announcement, so that
    /// no manager knows the node without them.
    package var problems: [NodeProblem] = []
    /// They come with the announcement too, so that no join begins without them.
    package var settings: [EngineSetting] = []

    package init(
        identity: NodeIdentity, boot: BootID, role: Role, blank: Bool, engine: EngineIdentity?,
        address: String, zone: String, groupsVersion: UInt64, groups: [NodeGroup]
    ) {
        self.identity = identity
        self.boot = boot
        self.role = role
        self.blank = blank
        self.engine = engine
        self.address = address
        self.zone = zone
        self.groupsVersion = groupsVersion
        self.groups = groups
    }
}

/// One group in a node's own list.
package struct NodeGroup: Hashable, Sendable {
    package var group: GroupID
    package var capabilities: Capabilities
    /// The last applied entry on the node's disk; nil if there is none.
    package var applied: LogIndex?
    /// The last log entry on the node's disk; nil if the agent does not know it.
    package var last: LogIndex?

    package init(
        group: GroupID, capabilities: Capabilities, applied: LogIndex?, last: LogIndex? = nil
    ) {
        self.group = group
        self.capabilities = capabilities
        self.applied = applied
        self.last = last
    }
}

/// Groups of a node's list whose engines have the same capabilities.
package struct ListedGroups: Hashable, Sendable {
    package var capabilities: Capabilities
    /// In order.
    package var groups: [Entry]
    /// Groups that leave the list.
    package var gone: [GroupID] = []

    /// A group, as in `NodeGroup`.
    package struct Entry: Hashable, Sendable {
        package var group: GroupID
        package var applied: LogIndex?
        package var last: LogIndex?

        package init(group: GroupID, applied: LogIndex?, last: LogIndex? = nil) {
            self.group = group
            self.applied = applied
            self.last = last
        }
    }

    package init(capabilities: Capabilities, groups: [Entry]) {
        self.capabilities = capabilities
        self.groups = groups
    }

    /// The same groups as a node lists them.
    package var entries: [NodeGroup] {
        groups.map {
            NodeGroup(
                group: $0.group, capabilities: capabilities, applied: $0.applied, last: $0.last)
        }
    }
}

/// An observer's report about another node.
package struct NodeOpinion: Hashable, Sendable {
    package var node: NodeID
    package var observer: Principal
    /// What the observer saw, in its words.
    package var reason: String

    package init(node: NodeID, observer: Principal, reason: String) {
        self.node = node
        self.observer = observer
        self.reason = reason
    }
}

/// An agent's report about a command.
package struct CommandReport: Hashable, Sendable {
    package var command: CommandID
    /// The identity of the agent. It must be the executor of the command.
    package var executor: NodeIdentity
    /// Details in the agent's words; may be empty.
    package var detail: String

    package init(command: CommandID, executor: NodeIdentity, detail: String) {
        self.command = command
        self.executor = executor
        self.detail = detail
    }
}

/// How a command failed. It had no effect.
package struct CommandFailure: Hashable, Sendable {
    package var code: Code
    /// Whether the same command may succeed later.
    package var retryable: Bool
    /// For `notLeader`: the leader that the agent knows.
    package var leaderHint: NodeID?
    /// For a veto of the engine: what the command would have done to its groups.
    package var harms: [Harm] = []

    /// Why a command was not carried out.
    package enum Code: String, CaseIterable, Hashable, Sendable {
        case notLeader
        case preconditionFailed
        case expired
        case rejected
        case unsupported
        case failed
    }

    package init(code: Code, retryable: Bool, leaderHint: NodeID?) {
        self.code = code
        self.retryable = retryable
        self.leaderHint = leaderHint
    }
}
