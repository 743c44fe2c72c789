import MusterFleet
import MusterModel
import MusterSimulation
import MusterState
import MusterWire
import Testing

/// One change on a healthy fleet, from the moment before it starts. There is one story for each
/// variant, and the tests try every disturbance on it.
struct ChangeStory: Sendable, CustomTestStringConvertible {
    let name: String
    /// The change of membership.
    let kind: Change.Kind
    let engine: Capabilities
    /// The number of voters before the change starts.
    let voters: Int
    /// Whether n4 is a learner before the change starts.
    var hasReplica = false
    /// The actions before the change, after the nodes have become voters. The fleet completes these
    /// actions first.
    var prelude: @Sendable (FleetRun) -> Void = { _ in }
    /// Starts the change.
    let begin: @Sendable (FleetRun) -> Void

    var testDescription: String { name }

    static let all: [ChangeStory] = [
        ChangeStory(name: "join by copy", kind: .join, engine: engines[0], voters: 3, begin: join),
        ChangeStory(
            name: "join by Raft's snapshot", kind: .join, engine: engines[1], voters: 3, begin: join
        ),
        ChangeStory(
            name: "join that starts after add", kind: .join, engine: engines[2], voters: 3,
            begin: join),
        ChangeStory(name: "remove by request", kind: .remove, engine: engines[1], voters: 4) {
            $0.ask(.remove(node: FleetRun.names[3]))
        },
        ChangeStory(name: "remove a leader", kind: .remove, engine: engines[1], voters: 4) { run in
            let leader = run.fleet.groups[FleetRun.groups[0]]?.leader
            run.ask(.remove(node: leader ?? FleetRun.names[0]))
        },
        ChangeStory(name: "remove for silence", kind: .remove, engine: engines[2], voters: 4) {
            $0.fleet.stop(FleetRun.names[3], announced: false)
        },
        ChangeStory(name: "leave", kind: .leave, engine: engines[1], voters: 4) { run in
            guard let known = run.fleet.nodes[FleetRun.names[3]] else { return }
            run.ingest(.fact(.nodeLeaving(known.identity, reason: "retired")))
        },
        ChangeStory(
            name: "promote", kind: .promote, engine: engines[1], voters: 3, hasReplica: true
        ) {
            $0.ask(.promote(node: FleetRun.names[3]))
        },
        ChangeStory(
            name: "demote", kind: .demote, engine: Capabilities(learnersMax: 2, demote: true),
            voters: 4
        ) {
            $0.ask(.demote(node: FleetRun.names[3]))
        },
        ChangeStory(name: "transfer", kind: .transfer, engine: engines[1], voters: 3) {
            $0.ask(.transfer(group: FleetRun.groups[0], to: FleetRun.names[1]))
        },
        ChangeStory(
            name: "replace", kind: .replace, engine: engines[1], voters: 3, hasReplica: true
        ) {
            $0.ask(.replace(node: FleetRun.names[2], with: FleetRun.names[3]))
        },
        ChangeStory(
            name: "replace where adding needs all voters", kind: .replace,
            engine: Capabilities(learnersMax: 2, addNeedsAllVoters: true), voters: 3,
            hasReplica: true
        ) {
            $0.ask(.replace(node: FleetRun.names[2], with: FleetRun.names[3]))
        },
        ChangeStory(
            name: "replace for silence", kind: .replace, engine: engines[1], voters: 3,
            hasReplica: true,
            prelude: { run in
                // A voter can leave only if another node replaces it.
                var patch = PolicyPatch()
                patch.votersMin = 3
                run.ask(.configure(patch))
            }
        ) {
            $0.fleet.stop(FleetRun.names[2], announced: false)
        },
        ChangeStory(name: "replace in place", kind: .replace, engine: engines[0], voters: 4) {
            run in
            run.fleet.stop(FleetRun.names[3], announced: true)
            run.fleet.wipe(FleetRun.names[3])
            run.fleet.start(FleetRun.names[3])
        },
        ChangeStory(
            name: "join on a disk to be cleared", kind: .join, engine: engines[0], voters: 4,
            prelude: { $0.ask(.remove(node: FleetRun.names[3])) }
        ) { run in
            let node = FleetRun.names[3]
            let store = run.fleet.nodes[node]?.identity.store
            run.ask(.add(node: node, role: .voter, groups: .all, wipe: store))
        },
        ChangeStory(name: "join as a replica", kind: .join, engine: engines[0], voters: 3) { run in
            run.fleet.add(FleetRun.names[3], role: .replica)
            run.fleet.start(FleetRun.names[3])
        },
    ]

    private static let engines = FleetAndCoreTests.engines

    private static let join: @Sendable (FleetRun) -> Void = { $0.fleet.start(FleetRun.names[3]) }

    /// The fleet before the change; nil if changes stay in progress.
    func prepared() -> FleetRun? {
        let run = FleetRun(engine)
        guard run.form(voters) else { return nil }
        if hasReplica {
            let name = FleetRun.names[3]
            run.fleet.add(name, role: .replica)
            run.fleet.start(name)
            let isThere = run.run(.seconds(30)) {
                $0.state.changes.isEmpty && $0.state.groups(of: name) == FleetRun.groups
            }
            guard isThere else { return nil }
        }
        prelude(run)
        run.run(.seconds(5))
        return run.isCalm ? run : nil
    }
}

/// The final state of a run.
struct Ending: Equatable, CustomStringConvertible {
    /// The members in the groups of the model, by group and node.
    var members: SortedMap<GroupID, SortedMap<NodeID, String>>
    /// The removed nodes with the reasons.
    var tombstones: [String]
    var requests: [String]

    init(_ run: FleetRun, without group: GroupID? = nil) {
        members = SortedMap()
        for (name, model) in run.fleet.groups
        where name != group && name != FleetRun.newcomer {
            var seats = SortedMap<NodeID, String>()
            for (node, seat) in model.latest {
                let isThere = run.fleet.nodes[node]?.identity.store == seat.store
                seats[node] = seat.role.rawValue + (isThere ? "" : " on another disk")
            }
            members[name] = seats
        }
        tombstones = run.state.tombstones.values
            .map { "\($0.node) \($0.reason.rawValue)\($0.stopped ? " stopped" : "")" }.sorted()
        requests = run.state.requests.map { record in
            switch record.outcome {
            case .accepted: "\(record.id) accepted"
            case .rejected(let refusal): "\(record.id) \(refusal.sentence)"
            case .completed: "\(record.id) completed"
            case .failed(let refusal): "\(record.id) \(refusal.sentence)"
            }
        }
    }

    var description: String {
        let groups = members.map { group, seats in
            "\(group): " + seats.map { "\($0.key) \($0.value)" }.joined(separator: ", ")
        }
        return [groups.joined(separator: "; "), tombstones.joined(separator: ", ")]
            .joined(separator: " | ") + " | " + requests.joined(separator: ", ")
    }
}
