import MusterCore
import MusterModel

/// A small group in which some voters must leave and other nodes must join. The real proofs
/// determine which changes are safe.
struct PlannedGroup: Hashable {
    /// The health of a voter, and whether it must leave.
    enum Voter: Int, CaseIterable {
        case healthy
        /// Silent, but must stay.
        case absent
        /// Healthy, and must leave.
        case leaving
        /// Dead, and must leave.
        case dead
        /// Must leave because its node returned with a blank disk. The node can join afterwards.
        case blank
    }

    /// Sorted by kind.
    var voters: [Voter]
    /// The number of learners that have caught up and must become voters.
    var ready: Int
    /// The number of nodes that must become voters and are not members yet.
    var outside: Int
    var desired: Int
    var votersMin: Int
    /// Whether the engine adds members only while all voters are available, like etcd.
    var isStrict: Bool

    /// The distance to the desired group: the number of voters that must leave, then the number of
    /// missing voters.
    struct Distance: Hashable, Comparable {
        var leaving: Int
        var missing: Int

        static func < (left: Self, right: Self) -> Bool {
            (left.leaving, left.missing) < (right.leaving, right.missing)
        }
    }

    private static let newStore = Identifier(high: 7, low: 7)

    // MARK: Counts without the proofs

    var healthy: Int { voters.count { $0 == .healthy || $0 == .leaving } }
    var hasMajority: Bool { healthy * 2 > voters.count }
    var staying: Int { voters.count { $0 == .healthy || $0 == .absent } }
    var missing: Int { desired - staying }
    var blanks: Int { voters.count { $0 == .blank } }
    var floor: Int { max(min(votersMin, desired), desired / 2 + 1) }
    var distance: Distance {
        Distance(leaving: voters.count - staying, missing: max(0, missing))
    }

    /// Whether there are enough nodes for all missing voters, and no absent voter blocks additions.
    var hasEnough: Bool {
        ready + outside + blanks >= missing && !(isStrict && voters.contains(.absent))
    }

    // MARK: Changes

    /// The results of each change that is proved safe: dead voters leave, learners are promoted,
    /// nodes are added, healthy voters leave.
    var next: [PlannedGroup] {
        guard let leader = voters.firstIndex(where: { $0 == .healthy || $0 == .leaving }) else {
            return []
        }
        let (state, evidence) = (state(leader), evidence(leader))
        func isSafe(_ change: Proof.Change, _ node: NodeID) -> Bool {
            state.inspection(evidence: evidence, at: VotingGroup.now)
                .prove(
                    change, of: node, in: VotingGroup.group, askedBy: node
                ).refusal == nil
        }
        func without(_ kind: Voter, _ change: Proof.Change) -> [PlannedGroup] {
            guard let place = voters.firstIndex(of: kind),
                isSafe(change, VotingGroup.name(place))
            else { return [] }
            var after = self
            after.voters.remove(at: place)
            if kind == .blank { after.outside += 1 }
            return [after]
        }
        var found = without(.dead, .removeVoter) + without(.blank, .replaceVoter)
        if ready > 0, missing > 0, isSafe(.promote, Self.learner(0)) {
            var after = self
            after.voters.insert(.healthy, at: 0)
            after.ready -= 1
            found.append(after)
        }
        if outside > 0, missing > 0, isSafe(.addLearner, Self.outsider(0)) {
            var after = self
            after.outside -= 1
            after.ready += 1
            found.append(after)
        }
        return found + without(.leaving, .removeVoter)
    }

    /// The error of a change; nil if the change is correct.
    func mistake(to after: PlannedGroup) -> String? {
        if hasMajority && !after.hasMajority { return "the majority is lost" }
        let isSmaller = after.voters.count < voters.count && after.voters.count < floor
        if isSmaller, after.voters.count + after.ready + after.outside < floor {
            return "no node replaces the voter"
        }
        return nil
    }

    // MARK: The real state

    private static func learner(_ index: Int) -> NodeID { NodeID(unchecked: "x\(index)") }
    private static func outsider(_ index: Int) -> NodeID { NodeID(unchecked: "y\(index)") }

    private var members: [Member] {
        voters.indices.map {
            let name = VotingGroup.name($0)
            return Member(node: name, store: VotingGroup.identity(name).store, role: .voter)
        }
            + (0..<ready).map {
                let name = Self.learner($0)
                return Member(node: name, store: VotingGroup.identity(name).store, role: .learner)
            }
    }

    func state(_ leader: Int) -> ClusterState {
        var state = ClusterState(id: ClusterID(unchecked: "c"), genesis: .zero)
        var policy = Policy()
        policy.votersMin = UInt32(votersMin)
        policy.votersMax = 99
        state.policy = policy
        state.at = VotingGroup.now
        var capabilities = Capabilities()
        // etcd has both properties.
        capabilities.addNeedsAllVoters = isStrict
        capabilities.startsAfterAdd = isStrict
        for node in members.map(\.node) + (0..<outside).map(Self.outsider) {
            let up = NodeUp(
                identity: VotingGroup.identity(node), boot: Identifier(high: 2, low: 2),
                role: .voter, blank: false, engine: nil, address: "", zone: "", groupsVersion: 1,
                groups: [
                    NodeGroup(group: VotingGroup.group, capabilities: capabilities, applied: nil)
                ])
            state.nodes[node] = NodeState(up, at: .zero)
        }
        var register = GroupState()
        register.leader = VotingGroup.name(leader)
        register.term = Term(1)
        register.desired = UInt32(desired)
        register.configuration = GroupState.Configuration(
            version: ConfigurationVersion(term: Term(1), index: LogIndex(1)), members: members,
            pending: false)
        state.groups[VotingGroup.group] = register
        for (index, voter) in voters.enumerated() {
            plan(for: voter, VotingGroup.name(index), in: &state)
        }
        for index in 0..<ready { join(Self.learner(index), .promote, in: &state) }
        for index in 0..<outside { join(Self.outsider(index), .learner, in: &state) }
        return state
    }

    private func plan(for voter: Voter, _ node: NodeID, in state: inout ClusterState) {
        switch voter {
        case .healthy: break
        case .absent: state.nodes.update(node) { $0.liveness = .suspect }
        case .leaving: begin(.remove, node, .remove, in: &state)
        case .dead:
            state.nodes.update(node) { $0.liveness = .down }
            begin(.remove, node, .remove, in: &state)
        case .blank:
            state.nodes.update(node) { $0.identity.store = Self.newStore }
            begin(.replace, node, .remove, in: &state)
            state.changes.update(node) {
                $0.newcomer = Change.NodeOnDisk(node: node, store: Self.newStore)
            }
            state.seats[node, VotingGroup.group]?.store = Self.newStore
            state.seats[node, VotingGroup.group]?.instead = node
        }
    }

    private func join(_ node: NodeID, _ step: Step.Name, in state: inout ClusterState) {
        begin(.join, node, step, in: &state)
    }

    private func begin(
        _ kind: Change.Kind, _ node: NodeID, _ step: Step.Name, in state: inout ClusterState
    ) {
        let change = Change(
            kind: kind, node: node, store: VotingGroup.identity(node).store, reason: .request,
            principal: nil, requests: [], role: .voter, groups: .all, overrides: [],
            began: .zero, correlation: "")
        state.seats[node, VotingGroup.group] = Seat(
            change.own, in: VotingGroup.group, kind.isRemoval ? .out : .voter, owner: .change(node),
            step: Step(name: step, since: .zero))
        state.changes[node] = change
    }

    private func evidence(_ leader: Int) -> Evidence {
        var evidence = Evidence()
        let heard = Evidence.Heard(
            position: Position(TopicPartition(.heartbeats, 0), Offset(9)),
            appended: VotingGroup.now)
        func ingest(_ identity: NodeIdentity) {
            evidence.nodes[identity.node] = NodeEvidence(
                identity: identity, boot: Identifier(high: 2, low: 2), heard: heard, copies: [])
        }
        var seen = GroupEvidence()
        seen.termMax = Term(1)
        let views = members.enumerated().map { index, member in
            let voter = index < voters.count ? voters[index] : .healthy
            var identity = VotingGroup.identity(member.node)
            if voter == .blank { identity.store = Self.newStore }
            let isHeard = voter != .absent && voter != .dead
            if isHeard { ingest(identity) }
            if index >= voters.count {
                var newcomer = MemberEvidence()
                newcomer.caughtUpSince = .zero
                seen.members[member.node] = newcomer
            }
            let isThere = isHeard && voter != .blank
            return MemberView(
                member: member, match: isThere ? LogIndex(50) : nil,
                contactAge: isThere ? .zero : nil)
        }
        for index in 0..<outside { ingest(VotingGroup.identity(Self.outsider(index))) }
        seen.view = GroupEvidence.Observation(
            heard: heard, leader: VotingGroup.identity(VotingGroup.name(leader)), term: Term(1),
            view: LeaderView(
                confirmed: true, changePermitted: true, pending: false,
                version: ConfigurationVersion(term: Term(1), index: LogIndex(1)),
                commit: LogIndex(50), firstIndex: nil, members: views),
            commitBefore: LogIndex(50))
        evidence.groups[VotingGroup.group] = seen
        return evidence
    }
}

/// The results of all orders of safe changes.
struct ChangeOrders {
    private var known: [PlannedGroup: Set<PlannedGroup.Distance>] = [:]
    private var planned: [PlannedGroup: PlannedGroup.Distance] = [:]
    /// Errors of changes that were proved safe.
    private(set) var mistakes: [String] = []

    var count: Int { known.count }

    /// The distances at which the group can end, over all orders of safe changes.
    mutating func ends(of group: PlannedGroup) -> Set<PlannedGroup.Distance> {
        if let found = known[group] { return found }
        let next = group.next
        var ends: Set<PlannedGroup.Distance> = next.isEmpty ? [group.distance] : []
        for after in next {
            if let mistake = group.mistake(to: after) {
                mistakes.append("\(mistake): \(group) to \(after)")
            }
            ends.formUnion(self.ends(of: after))
        }
        planned[group] = next.first.flatMap { planned[$0] } ?? group.distance
        known[group] = ends
        return ends
    }

    /// The distance at which the group ends if healthy voters leave last.
    mutating func plannedEnd(of group: PlannedGroup) -> PlannedGroup.Distance {
        _ = ends(of: group)
        return planned[group] ?? group.distance
    }

    /// The error in the possible ends of a group; nil if there is none.
    ///
    /// If a voter is absent, only the planned order must reach the best end.
    mutating func mistake(of group: PlannedGroup) -> String? {
        let ends = ends(of: group)
        guard group.hasEnough, let best = ends.min() else { return nil }
        if plannedEnd(of: group) != best { return "\(group) could end at \(best)" }
        if group.voters.contains(.absent) { return nil }
        if ends.count > 1 { return "the order determines the end of \(group): \(ends.sorted())" }
        let isAble = group.hasMajority && group.desired == group.voters.count
        if isAble, best != PlannedGroup.Distance(leaving: 0, missing: 0) {
            return "\(group) ends at \(best), but every voter could be replaced"
        }
        return nil
    }

    /// All groups with up to the given numbers of voters and of newcomers of each kind.
    static func groups(voters: Int, newcomers: Int) -> [PlannedGroup] {
        var kinds: [[PlannedGroup.Voter]] = [[]]
        var found: [PlannedGroup] = []
        for _ in 1...voters {
            kinds = kinds.flatMap { some in
                PlannedGroup.Voter.allCases.filter { $0.rawValue >= some.last?.rawValue ?? 0 }
                    .map { some + [$0] }
            }
            for some in kinds {
                for (ready, outside) in (0...newcomers).flatMap({ left in
                    (0...newcomers).map { (left, $0) }
                }) {
                    for desired in 1...voters {
                        for votersMin in [1, 3, 5] where votersMin == 1 || votersMin <= desired {
                            for isStrict in [false, true] {
                                found.append(
                                    PlannedGroup(
                                        voters: some, ready: ready, outside: outside,
                                        desired: desired, votersMin: votersMin, isStrict: isStrict))
                            }
                        }
                    }
                }
            }
        }
        return found
    }
}
