import Foundation
import MusterJournal
import MusterLog
import MusterModel
import MusterSQLite
import MusterTesting
import MusterTools
import Testing

/// Writes the decisions of scripts like a manager, and reads them with the normal journal reader.
///
/// `MUSTER_FREEZE_SCRIPTS=FILE` writes a log into that file, with the version
/// `MUSTER_FREEZE_VERSION`. It contains only scripts with events that shorter scripts do not reach.
@Suite(.enabled(if: Sweeps.areWanted))
struct ScriptJournalTests {
    @Test func `readers of the journal find the final states of the scripts`() async throws {
        var journal = ScriptJournal(
            version: Self.environment["MUSTER_FREEZE_VERSION"] ?? "script", at: Self.start)
        var states: [ClusterState] = []
        var now = Self.start
        var seen: Set<String> = []
        let scripts = try ScenarioTests.names.map { (name: $0, text: try ScenarioTests.script($0)) }
        for (name, text) in scripts.sorted(by: { $0.text.count < $1.text.count }) {
            let cluster = ClusterID(unchecked: String(name.dropLast(".txt".count)))
            var runner = ScriptRunner()
            runner.world.begin(cluster, in: journal, at: now)
            let reached = Self.branches(in: try runner.run(text))
            guard let written = runner.world.journal, written.isInOrder else { continue }
            if Self.file != nil, reached.isSubset(of: seen) { continue }
            seen.formUnion(reached)
            journal = written
            states.append(runner.world.state)
            now = runner.world.now + .seconds(60)
        }
        states.append(Self.rareDecisions(&journal, at: now))
        #expect(states.count > scripts.count * (Self.file == nil ? 9 : 3) / 10)
        let clock = ManualClock()
        let log = try await Self.emptyLog(clock)
        try await log.createTopics(TopicSettings.standard(partitions: ScriptJournal.partitions))
        for entry in journal.entries {
            clock.set(entry.appended)
            _ = try await log.append(entry.record)
        }
        let projection = try await ProjectionLoader().load(log)
        await log.close()
        #expect(projection.clusters.count == states.count)
        for state in states {
            #expect(projection.reader.state(of: state.id) == state, "\(state.id)")
        }
    }

    private static let environment = ProcessInfo.processInfo.environment
    private static let file = environment["MUSTER_FREEZE_SCRIPTS"]
    private static let start = Timestamp(milliseconds: 1_767_600_000_000)

    /// The events in a script's result, with their reasons.
    private static func branches(in result: String) -> Set<String> {
        Set(
            result.matches(of: /(?m)^\+\S+ (\w+)[^(\n]*(\(\w+)?/).map {
                "\($0.1) \($0.2 ?? "")"
            })
    }

    /// A cluster with decisions that no script reaches: an input whose decision could not be
    /// written, lost inputs, and a decision with every refusal.
    private static func rareDecisions(
        _ journal: inout ScriptJournal, at now: Timestamp
    ) -> ClusterState {
        var state = journal.state(of: ClusterID(unchecked: "troubles"))
        let place = Position(TopicPartition(.events, 0), Offset(7))
        journal.write(.manager(.unreadable(place, appended: now)), [], &state, at: now)
        let lost = ManagerCause.inputsLost(
            place.partition, from: Offset(8), next: Offset(12), reason: "disk lost")
        journal.write(.manager(lost), [], &state, at: now)
        let refusals = Refusal.Code.allCases.map { code in
            Event.request(
                .rejected(
                    RequestID(unchecked: "r-\(code.rawValue)"), Refusal(code), proofs: []))
        }
        journal.write(
            .timer(.liveness), refusals + [.old(.sagaResumed(NodeID(unchecked: "n1")))], &state,
            at: now)
        return state
    }

    private static func emptyLog(_ clock: ManualClock) async throws -> any EventLog {
        guard let path = file else {
            return MemoryLog(MemoryStore(clock: { clock.now }))
        }
        var options = SQLiteLog.Options()
        options.clock = { clock.now }
        options.upkeepInterval = .seconds(3600)
        return try await SQLiteLog.open(path: path, options: options)
    }
}
