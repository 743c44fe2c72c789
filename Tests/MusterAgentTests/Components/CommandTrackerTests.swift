import MusterAgent
import MusterModel
import MusterWire
import Testing

struct CommandTrackerTests {
    private var tracker = CommandTracker(cluster: AgentWorld.cluster)
    private var outbox = FactOutbox()
    private var effects = AgentEffectBuffer(lastToken: 0)
    private let deadline = Timestamp(milliseconds: 1000)

    private mutating func admit(_ number: UInt64) -> CommandID {
        let id = CommandID(sequence: SequenceNumber(number), index: 0, prefix: number)
        let command = Command(
            action: .prepareNode, group: nil, node: AgentWorld.node, store: AgentWorld.store,
            executor: ComponentSamples.identity, require: nil, notAfter: deadline, attempt: 1)
        tracker.enqueue(command, id: id)
        tracker.admitWaitingCommands(brokerTime: .zero, isAgentStopping: false, &outbox, &effects)
        return id
    }

    @Test mutating func `a command whose start note has failed is refused`() {
        let id = admit(1)
        #expect(tracker.finishNote(1, failure: "the disk is full", &outbox, &effects) == nil)
        #expect(outbox.contains(.commandOutcome(id)))
    }

    @Test(arguments: [(0, true), (1, false)])
    mutating func `the deadline is checked again after the start note`(
        millisecondsLate: Int, runs: Bool
    ) {
        let id = admit(1)
        #expect(tracker.finishNote(1, failure: nil, &outbox, &effects) == id)
        _ = tracker.start(
            id, on: ComponentSamples.identity, observation: nil,
            brokerTime: deadline + .milliseconds(millisecondsLate), &outbox, &effects)
        #expect(tracker.isRunning(id) == runs)
    }

    @Test mutating func `only one command at a time changes the data of the node`() {
        _ = admit(1)
        #expect(effects.takeAll().count == 1)
        _ = admit(2)
        #expect(effects.takeAll().count == 0)
    }
}
