internal import MusterModel
internal import MusterState

// Invariants of the state. Tests check them after each decision. Managers check them before they
// use a snapshot. If one is violated, the cluster is read from the journal instead.

extension ClusterState {
    /// The violated invariants as sentences; empty if there are none.
    package func checkInvariants() -> [String] {
        if hasOldSteps { return withDerivedSeats.checkInvariants() }
        var found = Violations()
        checkCluster(&found)
        checkRequests(&found)
        checkKeeping(&found)
        for (node, state) in nodes { check(node, state, &found) }
        for (group, state) in groups { check(group, state, &found) }
        for (node, change) in changes {
            found.expect(change.node == node, "the change of \(node) names \(change.node)")
            check(change, &found)
            checkNewcomer(change, &found)
        }
        for seat in seats.all { check(seat, &found) }
        checkCommands(&found)
        return found.sentences
    }

    private func checkCluster(_ found: inout Violations) {
        found.expectOrder(nodes.keys, "nodes")
        found.expectOrder(groups.keys, "groups")
        found.expectOrder(changes.keys, "changes")
        found.expectOrder(tombstones.keys, "tombstones")
        found.expectOrder(next.keys, "input partitions")
        check(trail, of: "the cluster", &found)
        if index.isKept, case let fresh = GroupIndex(groups), fresh.isKept {
            found.expect(
                index.nodes == fresh.nodes && index.unusual == fresh.unusual
                    && index.moving == fresh.moving && index.sizes == fresh.sizes,
                "the index differs from the groups")
        }
        if let freeze {
            found.expect(!freeze.silent.isEmpty, "frozen, and nobody is silent")
            found.expectOrder(freeze.silent, "silent nodes")
            found.expect(freeze.since <= at, "frozen since a moment that has not come")
            let calm = freeze.calmSince ?? freeze.since
            found.expect(freeze.since <= calm && calm <= at, "calm outside the freeze")
        }
        for (store, tombstone) in tombstones {
            found.expect(tombstone.at <= at, "\(store) went out at a moment that has not come")
        }
        found.expect(policy != nil || changes.isEmpty, "a change runs without a policy")
        if let text = policy?.invalidity?.text { found.add("the policy cannot be kept: \(text)") }
    }

    /// Each accepted request belongs to one change, which answers it once.
    private func checkRequests(_ found: inout Violations) {
        let count = requests.count
        found.expect(count <= Self.requestsMax, "\(count) requests are remembered")
        found.expectOrder(requests.map(\.id).sorted(), "requests")
        var awaited = drains.map(\.request)
        for (node, change) in changes {
            found.expectOrder(change.requests.sorted(), "requests of the change of \(node)")
            if !change.isStalled { awaited += change.requests }
        }
        groups.eachValue { if let move = $0.move { awaited += move.change.requests } }
        nodes.eachValue { known in
            for permit in known.permits?.all ?? [] { awaited += permit.finish?.requests ?? [] }
        }
        found.expectOrder(waiting.map(\.request.id).sorted(), "waiting requests")
        for record in requests {
            found.expect(waiting(record.id) == nil, "request \(record.id) is answered, and waits")
            let isAwaited = awaited.contains(record.id)
            found.expect(
                (record.outcome == .accepted) == isAwaited,
                isAwaited
                    ? "request \(record.id) is answered, and a change is to answer it"
                    : "request \(record.id) is accepted, and no change is to answer it")
        }
    }

    /// Proposals, holds, the pause and flap scores.
    private func checkKeeping(_ found: inout Violations) {
        found.expect(proposals.count <= Proposal.countMax, "\(proposals.count) proposals")
        found.expect(proposalsPast.count <= Proposal.pastMax, "\(proposalsPast.count) are past")
        found.expectOrder(proposals.map(\.id), "proposals")
        for (index, entry) in proposals.enumerated() {
            let what = "proposal \(entry.id)"
            found.expect(entry.id <= head.sequence, "\(what) is not decided yet")
            found.expect(nodes[entry.node] != nil, "\(what) is about \(entry.node), which is not")
            found.expect(
                (entry.action.node ?? entry.node) == entry.node, "\(what) is about another node")
            let isTwice = proposals[..<index].contains {
                $0.rule == entry.rule && $0.node == entry.node
            }
            found.expect(!isTwice, "two proposals of \(entry.rule) for \(entry.node)")
        }
        for interval in (pause.map { [$0] } ?? []) + nodes.values.flatMap(\.holds) {
            let length = interval.until - interval.since
            found.expect(
                length > .zero && length <= Interval.lengthMax && interval.since <= at,
                "held or paused for \(length.milliseconds) ms")
        }
        for (node, state) in nodes {
            let points = state.flaps.points
            found.expect(
                0 <= points && points <= FlapScore.pointsMax && state.flaps.since <= at,
                "\(node) has a flap score of \(points)")
        }
    }

    private func check(_ node: NodeID, _ state: NodeState, _ found: inout Violations) {
        found.expect(
            state.identity.node == node, "node \(node) is called \(state.identity.node)")
        check(state.trail, of: "node \(node)", &found)
        found.expectOrder(state.groups.map(\.group), "groups that \(node) lists")
        found.expectOrder(state.sync.keys, "copies of \(node)")
        for moment in [state.livenessSince, state.started, state.returned ?? at] {
            found.expect(moment <= at, "\(node) changed at a moment that has not come")
        }
        guard let removal = state.removal else { return }
        found.expect(
            removal.store == state.identity.store,
            "the pending removal of \(node) is of another disk")
        found.expect(removal.since <= at, "the deadline of \(node) begins later than now")
        found.expect(removal.since <= removal.due, "the deadline of \(node) ends before it begins")
        found.expect(state.liveness == .down, "\(node) is \(state.liveness) and is to be removed")
        if let kind = changes[node]?.kind {
            found.expect(kind.givesWayToRemoval, "\(node) has a deadline beside its \(kind)")
        }
    }

    private func check(_ group: GroupID, _ state: GroupState, _ found: inout Violations) {
        check(state.trail, of: "group \(group)", &found)
        found.expect(
            state.leader != nil || state.term == Term(0), "\(group) has a term and no leader")
        if let move = state.move {
            found.expect(!seats.of(.move(group)).isEmpty, "the move of \(group) has no seat")
            check(move.change, &found)
        }
        guard let configuration = state.configuration else { return }
        found.expectOrder(configuration.members.map(\.node), "members of \(group)")
        found.expect(!state.voters.isEmpty, "\(group) has no voter")
        found.expect(state.desired >= 1, "\(group) is meant to have no voter")
    }

    private func check(_ trail: Trail, of what: String, _ found: inout Violations) {
        let count = trail.sequences.count
        found.expect(count <= Trail.countMax, "the trail of \(what) has \(count) places")
        found.expectOrder(trail.sequences, "trail of \(what)")
        if let last = trail.sequences.last {
            found.expect(last <= head.sequence, "the trail of \(what) goes past the head")
        }
    }
}

/// Collects violations. Sentences are only created for violations.
struct Violations {
    private(set) var sentences: [String] = []

    mutating func add(_ sentence: String) { sentences.append(sentence) }

    mutating func expect(_ holds: Bool, _ sentence: @autoclosure () -> String) {
        if !holds { sentences.append(sentence()) }
    }

    /// The names are unique and sorted.
    mutating func expectOrder(_ names: [some Comparable], _ what: @autoclosure () -> String) {
        for (left, right) in zip(names, names.dropFirst()) where !(left < right) {
            sentences.append("\(what()): \(right) comes after \(left)")
        }
    }
}
