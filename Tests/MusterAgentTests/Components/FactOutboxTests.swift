import MusterAgent
import MusterModel
import Testing

struct FactOutboxTests {
    private var outbox = FactOutbox()
    private var effects = AgentEffectBuffer(lastToken: 0)
    /// Only the kind of an entry determines when it is sent.
    private let fact = Fact.groupObserved(
        GroupsReport(observer: ComponentSamples.identity, groups: []))

    /// Returns the kinds of the facts that this call has sent.
    private mutating func send(isNodeAnnounced: Bool = true, now: Duration = .zero) -> [FactOutbox
        .Kind]
    {
        outbox.send(to: AgentWorld.cluster, isNodeAnnounced: isNodeAnnounced, now: now, &effects)
        return effects.takeAll().compactMap { effect in
            guard case .append(let token, _, _) = effect else { return nil }
            return outbox.index(ofAppend: token).map { outbox.entries[$0].kind }
        }
    }

    @Test mutating func `the list of groups goes before nodeUp, and nodeUp before other facts`() {
        for kind in [FactOutbox.Kind.groupList, .nodeUp, .space, .problems] {
            outbox.add(fact, kind)
        }
        #expect(send(isNodeAnnounced: false) == [.groupList, .problems])
        _ = outbox.acknowledge(at: 0)
        #expect(send(isNodeAnnounced: false) == [.nodeUp])
        _ = outbox.acknowledge(at: 0)
        #expect(send() == [.space])
    }

    @Test mutating func `a fact is sent again only after its failure and a pause`() {
        outbox.add(fact, .other)
        #expect(send() == [.other])
        #expect(send() == [])
        outbox.markForRetry(at: 0)
        outbox.backOff(now: .zero)
        #expect(send() == [])
        #expect(send(now: .seconds(1)) == [.other])
    }
}
