internal import MusterModel
internal import MusterState

/// Checks that a cluster state is consistent. Tests do this after each decision. A manager does it
/// before it uses a snapshot, and replays the journal instead if the check fails.
struct ClusterInvariants {
    private let cluster: ClusterState

    init(_ cluster: ClusterState) {
        self.cluster = cluster
    }

    /// The violated invariants as sentences; empty if there are none.
    var violatedInvariants: [String] {
        var violations = InvariantViolations()
        checkCluster(&violations)
        checkRequests(&violations)
        checkProposalsAndHolds(&violations)
        for (node, state) in cluster.nodes { check(node, state, &violations) }
        for (group, state) in cluster.groups { check(group, state, &violations) }
        for (node, change) in cluster.changes {
            violations.expect(change.node == node, "the change of \(node) names \(change.node)")
            ChangeInvariants(cluster).check(change, &violations)
            ChangeInvariants(cluster).checkSuccessorHasNoOtherChange(change, &violations)
        }
        for seat in cluster.seats.all { ChangeInvariants(cluster).check(seat, &violations) }
        ChangeInvariants(cluster).checkCommands(&violations)
        return violations.messages
    }

    private func checkCluster(_ violations: inout InvariantViolations) {
        violations.expectSortedAndUnique(cluster.nodes.keys, "nodes")
        violations.expectSortedAndUnique(cluster.groups.keys, "groups")
        violations.expectSortedAndUnique(cluster.changes.keys, "changes")
        violations.expectSortedAndUnique(cluster.tombstones.keys, "tombstones")
        violations.expectSortedAndUnique(cluster.next.keys, "input partitions")
        check(cluster.trail, of: "the cluster", &violations)
        if cluster.index.isKept, case let fresh = GroupIndex(cluster.groups), fresh.isKept {
            violations.expect(
                cluster.index.nodes == fresh.nodes && cluster.index.unusual == fresh.unusual
                    && cluster.index.moving == fresh.moving && cluster.index.sizes == fresh.sizes,
                "the index differs from the groups")
        }
        if let freeze = cluster.freeze {
            violations.expect(!freeze.silent.isEmpty, "frozen, and nobody is silent")
            violations.expectSortedAndUnique(freeze.silent, "silent nodes")
            violations.expect(freeze.since <= cluster.at, "frozen since a moment that has not come")
            let heardAgainSince = freeze.calmSince ?? freeze.since
            violations.expect(
                freeze.since <= heardAgainSince && heardAgainSince <= cluster.at,
                "calm outside the freeze")
        }
        for (store, tombstone) in cluster.tombstones {
            violations.expect(
                tombstone.at <= cluster.at, "\(store) went out at a moment that has not come")
        }
        violations.expect(
            cluster.policy != nil || cluster.changes.isEmpty, "a change runs without a policy")
        if let text = cluster.policy?.invalidity?.text {
            violations.add("the policy cannot be kept: \(text)")
        }
    }

    /// Checks that each accepted request belongs to running work that will answer it, and that no
    /// running work refers to a request that is already answered.
    private func checkRequests(_ violations: inout InvariantViolations) {
        let count = cluster.requests.count
        violations.expect(count <= ClusterState.requestsMax, "\(count) requests are remembered")
        violations.expectSortedAndUnique(cluster.requests.map(\.id).sorted(), "requests")
        var awaited = cluster.drains.map(\.request)
        for (node, change) in cluster.changes {
            violations.expectSortedAndUnique(
                change.requests.sorted(), "requests of the change of \(node)")
            if !change.isStalled { awaited += change.requests }
        }
        cluster.groups.eachValue { if let move = $0.move { awaited += move.change.requests } }
        cluster.nodes.eachValue { nodeState in
            for permit in nodeState.permits?.all ?? [] { awaited += permit.finish?.requests ?? [] }
        }
        violations.expectSortedAndUnique(
            cluster.waiting.map(\.request.id).sorted(), "waiting requests")
        for record in cluster.requests {
            violations.expect(
                cluster.waitingRequest(record.id) == nil,
                "request \(record.id) is answered, and waits")
            let isAwaited = awaited.contains(record.id)
            violations.expect(
                (record.outcome == .accepted) == isAwaited,
                isAwaited
                    ? "request \(record.id) is answered, and a change is to answer it"
                    : "request \(record.id) is accepted, and no change is to answer it")
        }
    }

    /// Checks the proposals, the holds, the pause of automation and the flap scores.
    private func checkProposalsAndHolds(_ violations: inout InvariantViolations) {
        violations.expect(
            cluster.proposals.count <= Proposal.countMax, "\(cluster.proposals.count) proposals")
        violations.expect(
            cluster.proposalsPast.count <= Proposal.pastMax,
            "\(cluster.proposalsPast.count) are past")
        violations.expectSortedAndUnique(cluster.proposals.map(\.id), "proposals")
        for (index, proposal) in cluster.proposals.enumerated() {
            let what = "proposal \(proposal.id)"
            violations.expect(proposal.id <= cluster.head.sequence, "\(what) is not decided yet")
            violations.expect(
                cluster.nodes[proposal.node] != nil,
                "\(what) is about \(proposal.node), which is not")
            violations.expect(
                (proposal.action.node ?? proposal.node) == proposal.node,
                "\(what) is about another node")
            let isDuplicate = cluster.proposals[..<index].contains {
                $0.rule == proposal.rule && $0.node == proposal.node
            }
            violations.expect(
                !isDuplicate, "two proposals of \(proposal.rule) for \(proposal.node)")
        }
        for claim in cluster.pauses.all + cluster.nodes.values.flatMap(\.holds) {
            let length = claim.until - claim.since
            violations.expect(
                length > .zero && length <= Claim.lengthMax && claim.since <= cluster.at,
                "held or paused for \(length.milliseconds) ms")
        }
        for (node, state) in cluster.nodes {
            let points = state.flaps.points
            violations.expect(
                0 <= points && points <= FlapScore.pointsMax && state.flaps.since <= cluster.at,
                "\(node) has a flap score of \(points)")
        }
    }

    private func check(_ node: NodeID, _ state: NodeState, _ violations: inout InvariantViolations)
    {
        violations.expect(
            state.identity.node == node, "node \(node) is called \(state.identity.node)")
        check(state.trail, of: "node \(node)", &violations)
        violations.expectSortedAndUnique(state.groups.map(\.group), "groups that \(node) lists")
        violations.expectSortedAndUnique(state.sync.keys, "copies of \(node)")
        for moment in [state.livenessSince, state.started, state.returned ?? cluster.at] {
            violations.expect(moment <= cluster.at, "\(node) changed at a moment that has not come")
        }
        guard let removal = state.removal else { return }
        violations.expect(
            removal.store == state.identity.store,
            "the pending removal of \(node) is of another disk")
        violations.expect(
            removal.since <= cluster.at, "the deadline of \(node) begins later than now")
        violations.expect(
            removal.since <= removal.due, "the deadline of \(node) ends before it begins")
        violations.expect(
            state.agent == .down, "\(node) is \(state.liveness) and is to be removed")
        if let kind = cluster.changes[node]?.kind {
            violations.expect(kind.givesWayToRemoval, "\(node) has a deadline beside its \(kind)")
        }
    }

    private func check(
        _ group: GroupID, _ state: GroupState, _ violations: inout InvariantViolations
    ) {
        check(state.trail, of: "group \(group)", &violations)
        violations.expect(
            state.leader != nil || state.term == Term(0), "\(group) has a term and no leader")
        if let move = state.move {
            violations.expect(
                !cluster.seats.of(.move(group)).isEmpty, "the move of \(group) has no seat")
            ChangeInvariants(cluster).check(move.change, &violations)
        }
        guard let configuration = state.configuration else { return }
        violations.expectSortedAndUnique(configuration.members.map(\.node), "members of \(group)")
        violations.expect(!state.voters.isEmpty, "\(group) has no voter")
        violations.expect(state.desired >= 1, "\(group) is meant to have no voter")
    }

    private func check(
        _ trail: Trail, of what: @autoclosure () -> String, _ violations: inout InvariantViolations
    ) {
        let count = trail.sequences.count
        violations.expect(count <= Trail.countMax, "the trail of \(what()) has \(count) places")
        violations.expectSortedAndUnique(trail.sequences, "trail of \(what())")
        if let last = trail.sequences.last {
            violations.expect(
                last <= cluster.head.sequence, "the trail of \(what()) goes past the head")
        }
    }
}

/// Collects the descriptions of violated invariants. A description is built only if its check
/// fails.
struct InvariantViolations {
    private(set) var messages: [String] = []

    mutating func add(_ message: String) { messages.append(message) }

    mutating func expect(_ holds: Bool, _ message: @autoclosure () -> String) {
        if !holds { messages.append(message()) }
    }

    /// Records a violation unless the names are sorted and unique.
    mutating func expectSortedAndUnique(
        _ names: [some Comparable], _ what: @autoclosure () -> String
    ) {
        for (left, right) in zip(names, names.dropFirst()) where !(left < right) {
            messages.append("\(what()): \(right) comes after \(left)")
        }
    }
}

extension ClusterState {
    /// One sentence for each violated invariant; empty if the state is valid.
    package func checkInvariants() -> [String] {
        ClusterInvariants(withLegacyStepsMigrated).violatedInvariants
    }
}
