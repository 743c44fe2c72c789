package import MusterModel

/// A model of one Raft group, limited to what membership needs. There are no messages: each time
/// step advances the group according to the disks of the running servers.
///
/// A log is a length and a term: the leader of that term wrote or confirmed its last entry.
/// Together with the log that each leader had when it was elected (`Base`), this gives everything
/// that Raft compares: the term of the last entry, and how far two logs agree. Uncommitted ends are
/// cut off, and a committed entry that is missing from the log of a later leader is counted in
/// `losses`.
package struct SimulatedGroup: Sendable {
    package let id: GroupID
    package var capabilities: Capabilities
    /// The committed configuration.
    package private(set) var members = SortedMap<NodeID, Seat>()
    /// The configuration that was written but not committed. It applies as soon as it is written.
    package private(set) var pending: Change?
    package private(set) var changed: Change?
    package private(set) var leader: NodeID?
    package private(set) var term: UInt64 = 0
    /// The version of the committed configuration.
    package private(set) var version: ConfigurationVersion
    package private(set) var commit: UInt64
    /// How often a committed entry was missing from the log of a new leader. Raft does not allow
    /// this.
    package private(set) var losses = 0
    /// The first entry that the leader's log still contains.
    package private(set) var firstIndex: UInt64 = 1
    /// How often a member received a snapshot because the log began after its own last entry.
    package private(set) var snapshots = 0
    /// The leader's knowledge of each member in its own term.
    package private(set) var progress = SortedMap<NodeID, Progress>()
    /// How many entries a leader keeps for lagging members.
    package var entriesKept: UInt64 = 10_000
    /// The size of the data that a copy or a snapshot transfers.
    package var bytes: UInt64
    private var commitTerm: UInt64 = 0
    /// One for each term, starting with term 1.
    private var bases: [Base] = []
    private var leaderless: Timestamp?
    /// The written fraction of the next entry, in thousandths.
    private var fraction: UInt64 = 0

    /// A member in a configuration.
    package struct Seat: Hashable, Sendable {
        package var store: StoreID
        package var role: MemberRole

        package init(store: StoreID, role: MemberRole) {
            self.store = store
            self.role = role
        }
    }

    /// A configuration as an entry of the log.
    package struct Change: Hashable, Sendable {
        package var index: UInt64
        package var term: UInt64
        package var members: SortedMap<NodeID, Seat>
    }

    /// The leader's knowledge of a member.
    package struct Progress: Hashable, Sendable {
        package var contact: Timestamp
        /// The last entry that the member has.
        package var match: UInt64
        /// How much of a snapshot was sent.
        var sent: UInt64 = 0
    }

    /// The data of a member's server.
    package struct Disk: Hashable, Sendable {
        package var store: StoreID
        /// The last entry; 0 without entries.
        package var last: UInt64
        /// The term of the leader that wrote or confirmed the last entry.
        package var term: UInt64

        package init(store: StoreID, last: UInt64, term: UInt64) {
            self.store = store
            self.last = last
            self.term = term
        }
    }

    /// The log of a leader when it was elected.
    private struct Base: Sendable {
        var last: UInt64
        var term: UInt64
    }

    /// The disks of the running servers of the group.
    package typealias Disks = SortedMap<NodeID, Disk>

    /// A group with these voters, which all have all entries.
    package init(
        id: GroupID, capabilities: Capabilities, voters: [(node: NodeID, store: StoreID)],
        commit: UInt64, bytes: UInt64
    ) {
        self.id = id
        self.capabilities = capabilities
        self.commit = commit
        self.bytes = bytes
        version = ConfigurationVersion(term: Term(1), index: LogIndex(commit))
        for (node, store) in voters { members[node] = Seat(store: store, role: .voter) }
    }

    // MARK: State

    /// The newest configuration, committed or not, which applies in Raft.
    package var latest: SortedMap<NodeID, Seat> { pending?.members ?? members }

    /// How many voters run on the store that the configuration contains.
    package func liveVoters(_ disks: Disks) -> Int { Self.voters(latest).filter(disks.hold).count }

    package var quorum: Int { Self.voters(latest).count / 2 + 1 }

    /// Whether the leader may write another configuration: one at a time, and only after an entry
    /// of its own term was committed [Ongaro 2015].
    package var isChangePermitted: Bool {
        guard leader != nil, pending == nil, let base = bases.last else { return false }
        return commit > base.last
    }

    /// Whether the group cannot bring a member up to date whose log ends there: the leader's log
    /// begins later, and the engine sends no snapshots.
    package func isOutOfReach(_ last: UInt64) -> Bool {
        last + 1 < firstIndex && capabilities.seed == .external && !capabilities.startsAfterAdd
    }

    /// Whether the node is a voter in the committed configuration.
    package func hasVoter(_ node: NodeID) -> Bool { members[node]?.role == .voter }

    private static func voters(_ members: SortedMap<NodeID, Seat>) -> [(NodeID, StoreID)] {
        members.compactMap { $0.value.role == .voter ? ($0.key, $0.value.store) : nil }
    }

    /// The last entry that a log has in common with the leader's log of that term, as far as the
    /// follower knew it.
    private func agreement(_ disk: Disk, with term: UInt64) -> UInt64 {
        var last = disk.last
        var (one, other) = (disk.term, term)
        while one != other {
            let base = bases[Int(max(one, other)) - 1]
            last = min(last, base.last)
            if one > other { one = base.term } else { other = base.term }
        }
        return last
    }

    /// The term in which the last entry of a log was written.
    private func lastTerm(_ disk: Disk) -> UInt64 {
        var term = disk.term
        while term > 0, disk.last <= bases[Int(term) - 1].last { term = bases[Int(term) - 1].term }
        return term
    }

    // MARK: Time

    /// The speed of groups and of those who write to them.
    package struct Speed: Sendable {
        package var electionTimeout: Duration = .milliseconds(300)
        /// How many entries per second clients write to each group.
        package var writes: UInt64 = 50
        /// How many entries per second a lagging member receives.
        package var catchUp: UInt64 = 20_000
        /// How many bytes per second a copy or a snapshot transfers.
        package var copyRate: UInt64 = 20_000_000
        /// The entries per second that the learners of some nodes receive instead. They get no snapshot.
        package var slowLearners = SortedMap<NodeID, UInt64>()

        package init() {}
    }

    /// Advances the group by one step.
    ///
    /// - Parameter disks: the disks of the running servers. They are updated.
    package mutating func step(
        to now: Timestamp, after elapsed: Duration, _ speed: Speed, _ disks: inout Disks
    ) {
        let milliseconds = UInt64(max(0, elapsed.milliseconds))
        elect(disks, now, speed.electionTimeout)
        guard let leader, var own = disks[leader] else { return }
        if own.term != term {
            // The first entry of a term is written by the leader itself.
            own.term = term
            own.last += 1
        }
        if liveVoters(disks) >= quorum {
            fraction += speed.writes * milliseconds
            own.last += fraction / 1000
            fraction %= 1000
        }
        disks[leader] = own
        for (node, seat) in latest {
            guard var disk = disks[node], disk.store == seat.store else { continue }
            var known = progress[node] ?? Progress(contact: now, match: 0)
            if seat.role == .learner, let slow = speed.slowLearners[node] {
                replicate(&disk, &known, to: own, entries: slow * milliseconds / 1000, bytes: 0)
            } else if node != leader {
                replicate(
                    &disk, &known, to: own, entries: max(1, speed.catchUp * milliseconds / 1000),
                    bytes: speed.copyRate * milliseconds / 1000)
            }
            disks[node] = disk
            known.contact = now
            known.match = disk.last
            progress[node] = known
        }
        advance(now)
    }

    /// Replicates to a follower. Entries beyond the leader's log are cut off. If the leader's log
    /// begins later than the follower's ends, a snapshot is sent, if the engine supports this.
    /// Engines that add a member before its server starts need snapshots, because nothing else
    /// brings the data.
    private mutating func replicate(
        _ disk: inout Disk, _ known: inout Progress, to own: Disk, entries: UInt64, bytes: UInt64
    ) {
        disk.last = min(agreement(disk, with: term), own.last)
        disk.term = term
        if disk.last + 1 >= firstIndex {
            disk.last = min(own.last, disk.last + entries)
        } else if !isOutOfReach(disk.last) {
            known.sent += bytes
            if known.sent < self.bytes { return }
            known.sent = 0
            snapshots += 1
            disk.last = max(disk.last, commit)
        }
    }

    /// Commits the entries that a majority has, if the last of them belongs to the leader's own
    /// term.
    private mutating func advance(_ now: Timestamp) {
        let voters = Self.voters(latest)
        let matches = voters.map { progress[$0.0]?.match ?? 0 }.sorted(by: >)
        guard let base = bases.last, quorum <= matches.count else { return }
        let index = matches[quorum - 1]
        if index > commit && index > base.last {
            commit = index
            commitTerm = term
        }
        if commit > entriesKept { firstIndex = max(firstIndex, commit - entriesKept + 1) }
        if let pending, commit >= pending.index, commitTerm == term { conclude(pending, now) }
    }

    private mutating func conclude(_ change: Change, _ now: Timestamp) {
        members = change.members
        changed = change
        pending = nil
        version = ConfigurationVersion(term: Term(term), index: LogIndex(change.index))
        for node in progress.keys where members[node] == nil { progress[node] = nil }
        if let leader, members[leader]?.role != .voter {
            stepDown(leader)
            leaderless = now
        }
    }

    // MARK: Leadership

    /// The server of the node was restarted. If it was the leader, the leadership ends.
    package mutating func stepDown(_ node: NodeID) {
        if leader == node { leader = nil }
    }

    private mutating func elect(_ disks: Disks, _ now: Timestamp, _ timeout: Duration) {
        if let leader, disks[leader] != nil {
            leaderless = nil
            return
        }
        guard let since = leaderless else {
            leaderless = now
            if term == 0 { lead(disks) }
            return
        }
        if now - since >= timeout { lead(disks) }
    }

    /// Elects the voter with the newest log that gets a majority in its own configuration. A voter
    /// rejects candidates whose log is older than its own.
    private mutating func lead(_ disks: Disks) {
        var best: (node: NodeID, disk: Disk, age: (UInt64, UInt64))?
        for (node, disk) in disks {
            // A voter that its newest configuration leaves out still leads until that
            // configuration is committed [Ongaro 2014, 4.2.2].
            let own = Seat(store: disk.store, role: .voter)
            let configuration = configuration(of: disk)
            guard configuration[node] == own || members[node] == own else { continue }
            let voters = Self.voters(configuration)
            let age = (lastTerm(disk), disk.last)
            let votes = voters.filter { voter in
                // A server on another disk does not remember its vote.
                guard let other = disks[voter.0] else { return false }
                return (lastTerm(other), other.last) <= age
            }
            guard votes.count >= voters.count / 2 + 1 else { continue }
            if best.map({ age > $0.age }) ?? true { best = (node, disk, age) }
        }
        if let best { makeLeader(best.node, best.disk) }
    }

    private func holds(_ disk: Disk, _ change: Change) -> Bool {
        agreement(disk, with: change.term) >= change.index
    }

    private func configuration(of disk: Disk) -> SortedMap<NodeID, Seat> {
        guard let pending, holds(disk, pending) else { return members }
        return pending.members
    }

    private mutating func makeLeader(_ node: NodeID, _ disk: Disk) {
        let kept = agreement(disk, with: commitTerm)
        if kept < commit {
            losses += 1
            commit = kept
        }
        if let written = pending, !holds(disk, written) { pending = nil }
        leader = node
        term += 1
        bases.append(Base(last: disk.last, term: disk.term))
        progress = SortedMap()
        leaderless = nil
        version = ConfigurationVersion(term: Term(term), index: version.index)
    }

    /// Transfers the leadership to a running voter that has all entries of the leader.
    ///
    /// - Returns: false without a change if this is impossible.
    package mutating func transfer(to node: NodeID, _ disks: Disks) -> Bool {
        guard let leader, let own = disks[leader], let disk = disks[node],
            latest[node] == Seat(store: disk.store, role: .voter),
            disk.term == own.term, disk.last == own.last, liveVoters(disks) >= quorum
        else { return false }
        makeLeader(node, disk)
        return true
    }

    // MARK: Changes

    /// Writes a configuration that differs in one member to the leader's log. It applies at once,
    /// and is committed when a majority of its voters has it.
    ///
    /// - Parameter seat: the new role of the node; nil if it leaves.
    /// - Returns: false without a change if the leader may not write it, or if the running voters
    ///   could not commit it (the strict check of engines).
    package mutating func change(_ node: NodeID, to seat: Seat?, _ disks: inout Disks) -> Bool {
        guard isChangePermitted, let leader, var own = disks[leader], own.term == term else {
            return false
        }
        var new = members
        new[node] = seat
        let voters = Self.voters(new)
        guard !voters.isEmpty, voters.filter(disks.hold).count >= voters.count / 2 + 1 else {
            return false
        }
        own.last += 1
        disks[leader] = own
        pending = Change(index: own.last, term: term, members: new)
        return true
    }
}

extension SimulatedGroup.Disks {
    /// Whether the server of the voter runs on that store.
    fileprivate func hold(_ voter: (NodeID, StoreID)) -> Bool {
        self[voter.0]?.store == voter.1
    }
}
