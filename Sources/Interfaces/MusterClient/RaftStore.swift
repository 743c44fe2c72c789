/// A service whose data is in Raft groups, such as the shards of a store.
///
/// A node joins each group by `copy` and `start` on that node, and then `add` and `promote` on the leader.
/// Muster proves each change, and the library compares it with a fresh `observe` just before it calls `change`.
///
/// ```swift
/// func change(_ group: String, _ change: MemberChange) async throws {
///     guard let raft = shards[group] else { throw CommandRefusal("no such shard") }
///     switch change {
///     case .add(let new, _): try await raft.addLearner(new.node, store: new.store, at: new.address)
///     case .promote(let member): try await raft.promote(member.node)
///     case .demote(let member): try await raft.demote(member.node)
///     case .remove(let member): try await raft.remove(member.node)
///     case .transferLeadership(let node): try await raft.transferLeadership(to: node)
///     }
/// }
/// ```
///
/// No command runs twice, but a new one may ask for what is already so. It has to succeed then.
/// Except for `copy`, a call is cancelled after a minute.
public protocol RaftStore: DrivenService {
    /// What the Raft library can do.
    var capabilities: RaftCapabilities { get }

    /// An id that the founders have chosen, and that is copied with the data; nil if there is none yet.
    /// Data with another id never joins.
    var clusterID: String? { get async throws }

    /// The state of each group of which the node has data. A leader adds its view.
    func observe() async throws -> [GroupReport]

    /// Starts the node's server of a group, which then waits to be added. It must not found a group.
    func start(_ start: GroupStart) async throws

    /// Changes a group that this node leads, and returns when the change is committed.
    func change(_ group: String, _ change: MemberChange) async throws

    /// Deletes the data of all groups, before a removed node joins again. The files `muster-…` have to stay.
    ///
    /// - Parameter keepingCopy: whether the data may have writes that the members lack. Move it aside then.
    func erase(keepingCopy: Bool) async throws
}

/// What a Raft library can do. Muster derives its steps from this.
public struct RaftCapabilities: Hashable, Sendable {
    /// How many learners a group may have. With 0, a node is added as a voter.
    public var learnersMax: UInt32 = 1
    /// Whether `copy` brings the data. Otherwise the leader sends a snapshot, and `copy` is never called.
    public var copiesData = true
    /// Whether the leadership can be given to a named voter.
    public var transfersLeadership = true
    /// Whether a leader can remove itself.
    public var removesLeader = false
    /// Whether a voter can become a learner.
    public var demotes = false

    /// A library with learners and a transfer of the leadership.
    public init() {}
}

/// The start of a new member.
public struct GroupStart: Hashable, Sendable {
    /// The group's name.
    public let group: String
    /// This node, as the leader will add it.
    public let member: GroupMember
    /// The addresses of the present members, by name.
    public let peers: [String: String]
    /// A node that has lost its disk must not vote twice in a term. Unless `member.store` is a part of its Raft
    /// id, durably record a vote for `votedFor` in this term before the server answers anybody.
    public let term: UInt64
    /// The leader in that term.
    public let votedFor: String?
}

/// A node on one disk.
public struct GroupMember: Hashable, Sendable {
    /// The node's name.
    public let node: String
    /// The id of its disk. Keep it with the member, and report it as `GroupReport.Peer.store`.
    public let store: String
    /// Its address; empty if it is not known.
    public let address: String
}

/// A change of one Raft group.
public enum MemberChange: Hashable, Sendable {
    /// `asVoter` is true only for a library without learners.
    case add(GroupMember, asVoter: Bool)
    case promote(GroupMember)
    case demote(GroupMember)
    case remove(GroupMember)
    case transferLeadership(to: String)
}
