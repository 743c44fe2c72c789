import Foundation
import MusterJournal
import MusterLog
import MusterModel
import MusterReleases
import MusterSQLite
import MusterState
import MusterTools
import Testing

/// Continues the changes that released versions decided in the scenario scripts, from the state
/// after each decision.
@Suite(.enabled(if: Sweeps.areWanted))
struct ContinuedChangesTests {
    /// `MUSTER_LONG` continues from every decision. Otherwise one decision in 32 is used.
    private static let step =
        ProcessInfo.processInfo.environment["MUSTER_LONG"] == "1" ? 1 : 32

    private static let releases = FrozenRelease.all.filter {
        !$0.files(ending: "scripts.db.gz").isEmpty
    }

    @Test(arguments: releases.map(\.number))
    func `a manager completes each change of a released version or reports what it waits for`(
        release: Int
    ) async throws {
        let states = try await Self.states(of: release)
        #expect(states.count > 1000)
        for state in states.dropFirst(release % Self.step).enumerated()
        where state.offset.isMultiple(of: Self.step) {
            let found = Self.errors(of: state.element)
            #expect(found == [], "\(state.element.id) after \(state.element.head.sequence)")
        }
    }

    /// The frozen releases place no replicas. So the states of the scripts are written as a version
    /// without seats keeps them: each move has its step.
    @Test(arguments: [
        "placed-node-dies", "placed-disk-lost", "placed-grows-from-one", "placed-drain",
    ])
    func `a manager completes moves that have recorded steps`(script: String) throws {
        var runner = ScriptRunner()
        _ = try runner.run(try ScenarioTests.script(script + ".txt"))
        let states = runner.world.mischief.past.filter { !$0.moves.isEmpty }
        try #require(states.count > 10)
        for (index, seated) in states.enumerated() where index.isMultiple(of: min(3, Self.step)) {
            var state = seated
            for change in seated.nodeChangeViews {
                state.changes[change.node] = Self.withOldSteps(change)
            }
            for (group, move) in seated.movesByGroup {
                let change = Self.withOldSteps(
                    move.change.withProgress(seated.seats.of(.move(group))))
                state.groups.update(group) { $0.move?.change = change }
            }
            state.seats = Seats()
            #expect(state.hasLegacySteps)
            var world = ScriptWorld(continuing: state)
            world.wait(.seconds(120))
            #expect(world.output.count { $0.contains("seatsDerived") } == 1)
            #expect(world.problems + world.output.filter { $0.hasPrefix("BROKEN") } == [])
            for (group, move) in seated.movesByGroup {
                let ended = world.output.first { $0.contains("moveEnded \(group)") }
                #expect(
                    ended?.hasSuffix(group.text) == true, "\(move) after \(state.head.sequence)")
            }
        }
    }

    private static func withOldSteps(_ progress: ChangeView) -> Change {
        var change = progress.record
        change.oldSteps.whole = progress.nodeLevelStep
        change.oldSteps.byGroup = progress.steps
        return change
    }

    /// The states after each decision of all scripts.
    private static func states(of release: Int) async throws -> [ClusterState] {
        let release = try #require(FrozenRelease.all.first { $0.number == release })
        return try await TemporaryFolder.with { folder in
            let copy = folder.appending(path: "muster.db")
            try release.unpacked("scripts.db").write(to: copy)
            let log = try await SQLiteLog.open(path: copy.path())
            var states: [ClusterState] = []
            var loader = ProjectionLoader()
            loader.usesSnapshots = false
            loader.onAccepted = { _, cluster in states.append(cluster.described) }
            _ = try await loader.load(log)
            await log.close()
            return states
        }
    }

    /// Whether a step is done or says why it waits. The outcome of a command stays unknown as long
    /// as its group has no majority, and `muster status` reports that.
    private static func hasReason(_ step: Step, in group: GroupID, _ state: ClusterState) -> Bool {
        if step.name == .done || step.blocked != nil { return true }
        guard case .inDoubt = step.phase, let voters = state.groups[group]?.voters else {
            return false
        }
        return 2 * voters.count { state.nodes[$0]?.liveness == .up } <= voters.count
    }

    /// The errors of a cluster after a quarter of an hour.
    private static func errors(of state: ClusterState) -> [String] {
        var world = ScriptWorld(continuing: state)
        world.wait(.seconds(900))
        let waiting = world.state.allChangeViews.flatMap { change in
            change.isStalled || world.state.proposals.contains { $0.node == change.node }
                ? []
                : change.steps.filter { !hasReason($0.value, in: $0.key, world.state) }.map {
                    "\(change.kind) of \(change.node) waits in \($0.key) without a reason: \($0.value)"
                }
        }
        let closed = world.state.groups.keys.filter { group in
            guard let known = world.state.groups[group], let closed = known.closedAt,
                let version = known.configuration?.version
            else { return false }
            return version <= closed
                && !world.state.seats.of(group).contains { $0.step.outstanding != nil }
        }.map { "\($0) is closed without a reason" }
        return closed + world.problems + world.output.filter { $0.hasPrefix("BROKEN") } + waiting
    }
}
