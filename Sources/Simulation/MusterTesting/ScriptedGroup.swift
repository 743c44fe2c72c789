package import MusterModel

/// A Raft group as its leader sees it, which changes only when a test says so, and then at once.
///
/// A test may set any field, also to a state that Raft cannot reach. `SimulatedGroup` is the model
/// for tests that need real elections, replication and time.
package struct ScriptedGroup: Sendable {
    package var members: SortedMap<NodeID, Seat>
    package var leader: NodeID
    package var term: UInt64 = 3
    package var versionIndex: UInt64 = 7
    package var commit: UInt64 = 1000
    /// Nil if the leader does not report where its log begins.
    package var firstIndex: UInt64? = 1
    /// The number of replicas that the engine's settings ask for.
    package var replicas: UInt32?
    package var incarnation: GroupIncarnation?
    /// Whether a report about the group is due on the events topic.
    package var isNews = true
    /// Whether the version counts the changes. Otherwise a change takes the commit index as its
    /// version.
    private let countsVersions: Bool

    /// A member, and what the leader knows about the member.
    package struct Seat: Sendable {
        package var store: StoreID
        package var role: MemberRole
        package var match: UInt64
        /// The number of entries that the member stays behind.
        package var lag: UInt64 = 0
        /// Whether the engine makes the member a voter by itself when it has caught up.
        package var promotesItself = false
        /// The time of the leader's last contact with the member; nil if there was none.
        package var contact: Timestamp?

        package init(store: StoreID, role: MemberRole, match: UInt64, contact: Timestamp? = nil) {
            self.store = store
            self.role = role
            self.match = match
            self.contact = contact
        }
    }

    package init(members: SortedMap<NodeID, Seat>, leader: NodeID) {
        self.members = members
        self.leader = leader
        countsVersions = false
    }

    /// A group whose voters have all of its 100 entries. The first voter leads.
    package init(voters: [NodeIdentity], term: UInt64 = 1, version: UInt64 = 1) {
        members = SortedMap()
        leader = voters[0].node
        countsVersions = true
        (self.term, versionIndex, commit) = (term, version, 100)
        for voter in voters {
            members[voter.node] = Seat(store: voter.store, role: .voter, match: commit)
        }
    }

    package var version: ConfigurationVersion {
        ConfigurationVersion(term: Term(term), index: LogIndex(versionIndex))
    }

    package var voters: [NodeID] { members.filter { $0.value.role == .voter }.map(\.key) }

    /// Whether more than half of the voters are alive.
    package func hasMajority(isAlive: (NodeID) -> Bool) -> Bool {
        voters.count(where: isAlive) * 2 > voters.count
    }

    // MARK: Changes

    /// Adds or changes a member; nil removes the member.
    package mutating func change(_ node: NodeID, _ seat: Seat?) {
        members[node] = seat
        versionIndex = countsVersions ? versionIndex + 1 : max(versionIndex + 1, commit)
        isNews = true
        if node == leader, seat == nil, let next = voters.first { lead(next) }
    }

    /// Makes the node the leader in a new term.
    package mutating func lead(_ node: NodeID) {
        leader = node
        term += 1
        isNews = true
    }

    /// The first living voter wins, if a majority is alive.
    package mutating func electIfLeaderIsDown(isAlive: (NodeID) -> Bool) {
        guard !isAlive(leader), hasMajority(isAlive: isAlive),
            let winner = voters.first(where: isAlive)
        else { return }
        lead(winner)
    }

    /// Carries out a command to the leader, without checking the command's requirements.
    package mutating func apply(_ command: Command, learnersPromoteThemselves: Bool = false) {
        switch command.action {
        case .addMember(let role):
            var seat = Seat(store: command.store, role: role.member, match: 0)
            seat.promotesItself = learnersPromoteThemselves && role == .learner
            change(command.node, seat)
        case .promoteMember, .demoteMember:
            guard var seat = members[command.node] else { return }
            seat.role = command.action == .promoteMember ? .voter : .learner
            change(command.node, seat)
        case .removeMember: change(command.node, nil)
        case .transferLeadership(let target): lead(target)
        case .observeGroup: isNews = true
        default: break
        }
    }

    // MARK: Reports

    /// The leader's report if all members have all entries.
    ///
    /// - Parameter unreached: the members with which the leader has had no contact.
    package func report(as name: GroupID, namesStores: Bool = true, unreached: [NodeID])
        -> GroupReport
    {
        report(as: name, isConfirmed: true, namesStores: namesStores) { node, _ in
            (commit, unreached.contains(node) ? nil : .zero)
        }
    }

    /// The leader's report with the given progress of each member.
    package func report(
        as name: GroupID, isConfirmed: Bool, namesStores: Bool = true,
        progress: (NodeID, Seat) -> (match: UInt64, contactAge: Duration?)
    ) -> GroupReport {
        let views = members.map { node, seat in
            let (match, contactAge) = progress(node, seat)
            return MemberView(
                member: Member(node: node, store: namesStores ? seat.store : nil, role: seat.role),
                match: LogIndex(match), contactAge: contactAge)
        }
        let view = LeaderView(
            confirmed: isConfirmed, changePermitted: isConfirmed, pending: false, version: version,
            commit: LogIndex(commit), firstIndex: firstIndex.map { LogIndex($0) }, members: views)
        return GroupReport(
            group: name, state: .leader, term: Term(term), leader: leader,
            applied: LogIndex(commit), view: view, replicas: replicas, incarnation: incarnation)
    }
}
