import MusterCore
import MusterLog
import MusterModel
import MusterSimulation
import MusterState
import MusterTesting
import MusterWire
import Testing

/// Reads the journal of a run with random joins, removals and returns again from its bytes. The
/// state must be the same from the records alone and from a snapshot at any cut.
@Suite struct ReplayTests {
    private let records = JournalRecordReader()
    private let json = JSONReader()

    private func journal(seed: UInt64) -> FleetRun {
        var random = SeededGenerator(seed: seed)
        let run = FleetRun(FleetAndCoreTests.engines[Int(seed % 3)], seed: seed)
        #expect(run.form(3))
        for _ in 0..<150 {
            run.causeRandomEvent(&random)
            run.run(.milliseconds(60))
        }
        return run
    }

    /// Folds a record. Throws if the record does not extend the state.
    private func fold(_ value: [UInt8], into state: inout ClusterState) throws {
        let envelope = JournalEnvelope(extending: state.head, of: state.id)
        try #require(value.starts(with: envelope.prefix))
        state.evolve(try records.decision(of: value), hash: SHA256.hash(of: value))
    }

    private func bytes(of state: ClusterState) -> [UInt8] {
        let place = Offset(state.head.sequence.value)
        let snapshot = Snapshot(
            journalOffset: place, headOffset: nil, foldVersion: 2, state: state)
        return snapshot.json(capacity: 16 << 10)
    }

    @Test(arguments: 20..<26 as Range<UInt64>)
    func `a journal folds to the same state from a snapshot at any cut`(seed: UInt64) throws {
        let run = journal(seed: seed)
        let journal = run.journal
        try #require(journal.count > 100)
        var states = [ClusterState(id: run.state.id, genesis: .zero)]
        for value in journal {
            var state = states[states.count - 1]
            try fold(value, into: &state)
            states.append(state)
        }
        #expect(states[journal.count] == run.state)
        // From a snapshot at each cut, the next records must give the same state. At every tenth
        // cut, all remaining records are folded.
        for cut in 0...journal.count {
            var state = try Snapshot(bytes(of: states[cut]), reader: json).state
            #expect(state == states[cut])
            let end = cut % 10 == 0 ? journal.count : min(cut + 3, journal.count)
            for value in journal[cut..<end] { try fold(value, into: &state) }
            #expect(state == states[end])
            #expect(bytes(of: state) == bytes(of: states[end]))
        }
    }

    /// A state that was read back contains its outstanding commands. A manager without new evidence
    /// adds no command. An old input adds no command either, at its original position or repeated
    /// after all others.
    @Test(arguments: 20..<26 as Range<UInt64>)
    func `a replay of any prefix issues no command`(seed: UInt64) throws {
        let run = journal(seed: seed)
        var state = ClusterState(id: run.state.id, genesis: .zero)
        var (inputCount, issued) = (0, 0)
        for (place, value) in run.journal.enumerated() {
            try fold(value, into: &state)
            for subject in state.subjectsToEvaluate(afterReportOf: nil) {
                let wake = Input(cluster: state.id, source: .manager, content: .wake(subject))
                let events = state.decide(wake, evidence: Evidence(), at: state.at)
                issued += events.count { $0.isCommand }
            }
            guard let old = run.causes[place], case .record(let position, let appended) = old.source
            else { continue }
            inputCount += 1
            #expect(state.decide(old, evidence: run.evidence, at: state.at) == [])
            let behind = Position(position.partition, Offset(1 << 40))
            let repeated = Input(
                cluster: state.id, source: .record(behind, appended: appended),
                content: old.content)
            let events = state.decide(repeated, evidence: run.evidence, at: state.at)
            issued += events.count { $0.isCommand }
        }
        #expect(issued == 0)
        #expect(inputCount > 20)
    }

    @Test func `a missing, repeated or exchanged record does not extend the chain`() throws {
        let run = journal(seed: 20)
        for place in stride(from: 0, to: run.journal.count - 2, by: 7) {
            var left = ClusterState(id: run.state.id, genesis: .zero)
            for value in run.journal[..<place] { try fold(value, into: &left) }
            let next = JournalEnvelope(extending: left.head, of: left.id).prefix
            #expect(!run.journal[place + 1].starts(with: next))
            try fold(run.journal[place], into: &left)
            let following = JournalEnvelope(extending: left.head, of: left.id).prefix
            #expect(!run.journal[place].starts(with: following))
            #expect(run.journal[place + 1].starts(with: following))
            #expect(!run.journal[place + 2].starts(with: following))
        }
    }
}

extension Event {
    /// Whether the event gives an agent an instruction.
    fileprivate var isCommand: Bool {
        switch self {
        case .command(.issued), .command(.observationAsked): true
        default: false
        }
    }
}
