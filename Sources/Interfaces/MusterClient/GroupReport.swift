internal import MusterModel

/// The state of a node's own server in a Raft group.
public struct GroupReport: Hashable, Sendable {
    /// The group's name.
    public var group: String
    /// The state of the node's server.
    public var state: ServerState
    /// The Raft term that the server is in.
    public var term: UInt64
    /// The leader, as the node knows it.
    public var leader: String?
    /// The last applied entry; nil if unknown.
    public var applied: UInt64?
    /// The leader's view; nil from other nodes. Without a leader's view Muster changes nothing in
    /// the group.
    public var view: View?
    /// Tells the group from earlier and later ones with its name. It is the same on all members, as
    /// long as the group exists. Nil if unknown.
    public var incarnation: String?

    /// The state of a server.
    public enum ServerState: String, CaseIterable, Hashable, Sendable {
        case stopped, follower, learner, candidate, leader
    }

    /// A leader's view of its group.
    public struct View: Hashable, Sendable {
        /// Whether a majority has confirmed the leader (ReadIndex, a linearizable read). Never set
        /// it without this check.
        public var isConfirmed: Bool
        /// Whether an entry of its own term is committed and no change of members is pending.
        public var isChangePermitted: Bool
        /// Whether a newer configuration is not committed yet.
        public var isPending: Bool
        /// The log index of the last committed configuration.
        public var configurationIndex: UInt64
        /// The term of that entry.
        public var configurationTerm: UInt64
        /// The last committed entry.
        public var committed: UInt64
        /// The committed configuration.
        public var members: [Peer]
        /// The oldest entry in the leader's log; nil if unknown. With it, a copy that has become too old is made again.
        public var firstIndex: UInt64?

        /// A view with all members of the configuration.
        public init(
            isConfirmed: Bool, isChangePermitted: Bool, isPending: Bool = false,
            configurationIndex: UInt64, configurationTerm: UInt64, committed: UInt64,
            members: [Peer]
        ) {
            self.isConfirmed = isConfirmed
            self.isChangePermitted = isChangePermitted
            self.isPending = isPending
            self.configurationIndex = configurationIndex
            self.configurationTerm = configurationTerm
            self.committed = committed
            self.members = members
        }
    }

    /// A member of a group, as its leader knows it.
    public struct Peer: Hashable, Sendable {
        /// The node's name.
        public var node: String
        /// Whether it has a vote.
        public var isVoter: Bool
        /// The store of the member's disk, 32 hex digits (`Lease.store` of that node); nil if
        /// unknown.
        public var store: String?
        /// The last entry known to be on its disk; nil if unknown.
        public var match: UInt64?
        /// The time since the leader last heard from it; nil if never.
        public var contactAge: Duration?

        /// A member. Missing values are unknown.
        public init(
            _ node: String, isVoter: Bool = true, store: String? = nil, match: UInt64? = nil,
            contactAge: Duration? = nil
        ) {
            self.node = node
            self.isVoter = isVoter
            self.store = store
            self.match = match
            self.contactAge = contactAge
        }
    }

    /// A report. Missing values are unknown.
    public init(
        _ group: String, _ state: ServerState, term: UInt64, leader: String? = nil,
        applied: UInt64? = nil, view: View? = nil
    ) {
        self.group = group
        self.state = state
        self.term = term
        self.leader = leader
        self.applied = applied
        self.view = view
    }
}

extension GroupReport {
    func core() throws(ClientError) -> MusterModel.GroupReport {
        var leader: NodeID?
        if let name = self.leader { leader = try ClientError.name(name, "leader") }
        return MusterModel.GroupReport(
            group: try ClientError.name(group, "group"), state: state.core, term: Term(term),
            leader: leader, applied: applied.map { LogIndex($0) }, view: try view?.core(),
            incarnation: try incarnation.map { text throws(ClientError) in
                try ClientError.name(text, "incarnation")
            })
    }
}

extension GroupReport.ServerState {
    fileprivate var core: MusterModel.ServerState {
        switch self {
        case .stopped: .stopped
        case .follower: .follower
        case .learner: .learner
        case .candidate: .candidate
        case .leader: .leader
        }
    }
}

extension GroupReport.View {
    fileprivate func core() throws(ClientError) -> LeaderView {
        var views: [MemberView] = []
        for member in members { views.append(try member.core()) }
        views.sort { $0.member.node < $1.member.node }
        for (left, right) in zip(views, views.dropFirst())
        where left.member.node == right.member.node {
            throw .invalid("the group's configuration names \(left.member.node) twice")
        }
        return LeaderView(
            confirmed: isConfirmed, changePermitted: isChangePermitted, pending: isPending,
            version: ConfigurationVersion(
                term: Term(configurationTerm), index: LogIndex(configurationIndex)),
            commit: LogIndex(committed), firstIndex: firstIndex.map { LogIndex($0) }, members: views
        )
    }
}

extension GroupReport.Peer {
    fileprivate func core() throws(ClientError) -> MemberView {
        var identifier: StoreID?
        if let store {
            guard let read = Identifier(hex: store) else {
                throw .invalid("the id of a disk (store) is 32 hex digits in lower case")
            }
            identifier = read
        }
        return MemberView(
            member: Member(
                node: try ClientError.name(node, "node"), store: identifier,
                role: isVoter ? .voter : .learner),
            match: match.map { LogIndex($0) }, contactAge: contactAge)
    }
}
