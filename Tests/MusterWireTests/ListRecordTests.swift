import MusterJournal
import MusterList
import MusterListMessages
import MusterModel
import MusterWire
import Testing

/// Journal format 2, and the other records of a list.
struct ListRecordTests {
    private let value = GoldenListMessages.all.first { $0.type == .decision }?.record.value ?? []

    private func read(_ value: [UInt8]) throws -> [ListDecision] {
        let envelope = try #require(JournalEnvelope(of: value))
        return try value.withUnsafeBytes {
            try ListBatch.decisions(in: $0, envelope, JSONReader(), withEvents: true)
        }
    }

    private func changed(_ old: String, to new: String) -> [UInt8] {
        Array(
            String(decoding: value, as: UTF8.self).replacing(old, with: new, maxReplacements: 1)
                .utf8)
    }

    @Test func `a record gives back its decisions, and its prefix has their numbers`() throws {
        #expect(try read(value) == GoldenListMessages.decisions)
        let envelope = try #require(JournalEnvelope(of: value))
        #expect((envelope.sequence.value, envelope.last.value) == (5, 10))
    }

    @Test func `the samples have every kind of event`() {
        #expect(GoldenListMessages.events.map(\.kind.description) == ListEvent.cases.all)
    }

    @Test(arguments: [
        (#""last":"10""#, #""last":"11""#), (#""last":"10""#, #""last":"4""#),
        (#"{"seq":"7""#, #"{"seq":"8""#),
    ])
    func `a record with other numbers than its entries is damaged`(_ old: String, _ new: String) {
        let error = #expect(throws: DecisionError.self) { try read(changed(old, to: new)) }
        #expect(error?.description.hasPrefix("is damaged") == true)
    }

    @Test func `an unknown event of a later release asks for an upgrade`() {
        let later = String(decoding: changed("0.47.0", to: "99.0.0"), as: UTF8.self).replacing(
            "nodeReturned", with: "nodeDanced")
        let error = #expect(throws: DecisionError.self) { try read(Array(later.utf8)) }
        #expect(error?.description.contains("upgrade this program") == true)
    }

    @Test func `a snapshot gives back its list`() throws {
        let snapshot = GoldenListMessages.snapshot
        #expect(try StateSnapshot<MemberList>(snapshot.json(), reader: JSONReader()) == snapshot)
    }

    @Test func `views see each event in its place, so that the ids of its commands stay`() throws {
        let (decision, head) = (
            GoldenListMessages.decisions[0], Head(sequence: SequenceNumber(5), hash: Sample.hash(2))
        )
        let described = AnyDecision(decision).described
        #expect(
            described.commands(at: head.sequence, hash: head.hash).map(\.id)
                == decision.commands(at: head).map(\.id))
        // Format 1 has no standing, no `overwrite`, and only a part of the profile in the first event.
        let inFormat1 = decision.events.dropFirst().compactMap { event -> ListEvent? in
            switch event {
            case .node(_, .standing): return nil
            case .node(let node, .copyOrdered(var order)):
                (order.overwrites, order.process) = (true, nil)
                return .node(node, .copyOrdered(order))
            default: return event
            }
        }
        #expect(Array(AnyDecision(described).ofList.events.dropFirst()) == inFormat1)
    }

    @Test(arguments: ListRefusal.Code.allCases)
    func `each refusal of a list has its sentence`(_ code: ListRefusal.Code) {
        #expect(Refusal(describing: ListRefusal(code)).code.rawValue == code.rawValue)
    }
}
