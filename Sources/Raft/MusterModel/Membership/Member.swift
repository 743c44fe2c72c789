// swift-format-ignore-file: AllPublicDeclarationsHaveDocumentation

/// The role of a member in a configuration.
public enum MemberRole: String, CaseIterable, Hashable, Sendable {
    case voter
    case learner
}

/// One member of an observed configuration.
public struct Member: Hashable, Sendable {
    public var node: NodeID
    /// The store of the member; nil if the observer does not know it.
    public var store: StoreID?
    public var role: MemberRole

    @inlinable public init(node: NodeID, store: StoreID?, role: MemberRole) {
        self.node = node
        self.store = store
        self.role = role
    }
}

/// The capabilities of a group's engine, as its agents report them (rule 1.9).
public struct Capabilities: Hashable, Sendable {
    /// Whether the member is added before its server starts (etcd).
    public var startsAfterAdd: Bool
    /// Who copies the data to a new member.
    public var seed: Seed
    /// The maximum number of learners in the group.
    public var learnersMax: UInt32
    /// Whether a voter can become a learner.
    public var demote: Bool
    /// Whether leadership can be given to a named member.
    public var transfer: Bool
    /// Whether promotable members promote themselves (Ra).
    public var selfPromotes: Bool
    /// Whether the engine refuses new members while a voter is unreachable (etcd).
    public var addNeedsAllVoters: Bool
    /// Whether copying the data stops the group's writes.
    public var copyStopsWrites: Bool
    /// What orders configurations within a term.
    public var configurationVersion: VersionSource
    /// Whether the leader can be removed while it leads, which moves the leadership (KRaft).
    public var removesLeader: Bool
    /// Whether one server of a node serves all its groups, and starts the members that are added.
    public var sharesServer: Bool
    /// Whether a new server makes itself a voter as soon as it runs (NATS).
    public var votesOnStart = false
    /// Whether the engine adds and removes members by itself, so that Muster must not (RabbitMQ).
    public var reconciles = false

    /// Who brings the data of a member that starts empty.
    public enum Seed: String, CaseIterable, Hashable, Sendable {
        /// Raft's own snapshot.
        case raft
        /// A copy that Muster commands before the member starts.
        case external
    }

    /// Where the version of a configuration comes from.
    public enum VersionSource: String, CaseIterable, Hashable, Sendable {
        /// The log index of the configuration entry.
        case index
        /// The applied index of the linearizable read that showed the configuration.
        case readPoint
    }

    @inlinable public init(
        startsAfterAdd: Bool = false, seed: Seed = .raft, learnersMax: UInt32 = 1,
        demote: Bool = false, transfer: Bool = true, selfPromotes: Bool = false,
        addNeedsAllVoters: Bool = false, copyStopsWrites: Bool = false,
        configurationVersion: VersionSource = .index, removesLeader: Bool = false,
        sharesServer: Bool = false
    ) {
        self.startsAfterAdd = startsAfterAdd
        self.seed = seed
        self.learnersMax = learnersMax
        self.demote = demote
        self.transfer = transfer
        self.selfPromotes = selfPromotes
        self.addNeedsAllVoters = addNeedsAllVoters
        self.copyStopsWrites = copyStopsWrites
        self.configurationVersion = configurationVersion
        self.removesLeader = removesLeader
        self.sharesServer = sharesServer
    }
}
