import Foundation
import MusterCore
import MusterModel
import Testing

struct InvariantTests {
    private static let group = VotingGroup.group
    private static let voter = VotingGroup.name(1)

    /// The kinds of events that all walks together must produce. Walks that only refuse requests
    /// would prove nothing.
    private static let expectedKinds = [
        "commandIssued", "commandReported", "commandFailed", "commandInDoubt", "doubtResolved",
        "driftDetected", "frozen", "groupDeleted", "identityConflict", "joinRefused",
        "nodeJoined", "nodeRemoved", "removalBlocked", "removalCancelled", "removalRescheduled",
        "removalScheduled", "seatsWanted", "sagaStalled", "sagaSuperseded", "thawed",
        "started: leave", "started: demote", "completed: demote", "started: transfer",
        "completed: transfer", "started: replace",
        "automationPaused", "automationResumed", "blinded", "sighted", "changeProposed",
        "changeWithheld", "proposalEnded", "nodeForgotten", "nodeHeld", "nodeReleased",
    ]

    /// The number of walks. More follow until every expected kind of event was reached.
    private static let seeds: UInt64 =
        ProcessInfo.processInfo.environment["MUSTER_LONG"] == "1" ? 400 : 16

    @Test func `the invariants hold after every decision of a random walk`() throws {
        var seen: Set<String> = []
        for seed in 1...10 * Self.seeds as ClosedRange<UInt64> {
            if seed > Self.seeds, Self.expectedKinds.allSatisfy(seen.contains) { break }
            var walk = CoreWalk(seed: seed)
            do {
                try walk.begin()
                for _ in 0..<250 { try walk.take() }
            } catch {
                Issue.record("seed \(seed): \(error)")
            }
            seen.formUnion(walk.eventKinds)
        }
        let missing = Self.expectedKinds.filter { !seen.contains($0) }
        #expect(missing == [], "\(seen.sorted())")
    }

    @Test func `a valid state violates no invariant`() {
        var state = VotingGroup(count: 3, healthy: 7, desired: 3).state
        #expect(state.checkInvariants() == [])
        Self.remove(Self.voter, from: &state)
        #expect(state.checkInvariants() == [])
    }

    @Test(arguments: damages)
    func `a violated invariant is reported`(sentence: String, damage: Damage) {
        var state = VotingGroup(count: 3, healthy: 7, desired: 3).state
        damage.apply(&state)
        let found = state.checkInvariants()
        #expect(found.contains { $0.contains(sentence) }, "\(found)")
    }

    struct Damage: Sendable {
        let apply: @Sendable (inout ClusterState) -> Void
        init(_ apply: @escaping @Sendable (inout ClusterState) -> Void) { self.apply = apply }
    }

    private static let damages: [(String, Damage)] = [
        (
            "frozen, and nobody is silent",
            Damage { $0.freeze = ClusterState.Freeze(since: $0.at, silent: []) }
        ),
        (
            "request r9 is accepted, and no change is to answer it",
            Damage {
                let id = RequestID(unchecked: "r9")
                $0.requests.append(RequestRecord(id: id, outcome: .accepted))
            }
        ),
        ("g is meant to have no voter", Damage { $0.groups.update(group) { $0.desired = 0 } }),
        (
            "members of g: v01 comes after v02",
            Damage { $0.groups.update(group) { $0.configuration?.members.reverse() } }
        ),
        (
            "v01 is up and is to be removed",
            Damage { state in
                let now = state.at
                state.nodes.update(voter) {
                    $0.removal = PendingRemoval(
                        store: $0.identity.store, since: now, due: now)
                }
            }
        ),
        (
            "a change runs without a policy",
            Damage {
                remove(voter, from: &$0)
                $0.policy = nil
            }
        ),
        (
            "groups that change: g comes after g",
            Damage {
                remove(voter, from: &$0)
                remove(VotingGroup.name(2), from: &$0)
            }
        ),
        (
            "no change asks for the seat of v01 in g",
            Damage {
                remove(voter, from: &$0)
                $0.changes[voter] = nil
            }
        ),
        (
            "g is open in the change",
            Damage {
                remove(voter, from: &$0)
                $0.groups.update(group) { $0.closedAt = nil }
            }
        ),
        (
            "v00 in g removes itself as leader",
            Damage { remove(VotingGroup.name(0), from: &$0) }
        ),
    ]

    /// Starts a removal whose command is already issued.
    private static func remove(_ node: NodeID, from state: inout ClusterState) {
        let identity = VotingGroup.identity(node)
        let leader = VotingGroup.name(0)
        let change = Change(
            kind: .remove, node: node, store: identity.store, reason: .policy, principal: nil,
            requests: [], role: .voter, groups: .all, overrides: [], began: state.at,
            correlation: "")
        let version = ConfigurationVersion(term: Term(1), index: LogIndex(1))
        let command = Command(
            action: .removeMember, group: group, node: node, store: identity.store,
            executor: VotingGroup.identity(leader),
            require: Command.Require(
                leader: leader, term: Term(1), version: version, activeAfterMin: 2),
            notAfter: state.at, attempt: 1)
        var step = Step(name: .remove, since: state.at)
        let id = CommandID(sequence: SequenceNumber(0), index: 0, prefix: node.prefix)
        step.phase = .issued(IssuedCommand(id: id, command: command, issued: state.at))
        state.seats[node, group] = Seat(
            change.own, in: group, .out, owner: .change(node), step: step)
        state.changes[node] = change
        state.groups.update(group) { $0.closedAt = version }
    }
}
