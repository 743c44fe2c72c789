import MusterAgent
import MusterLog
import MusterModel
import MusterWire
import Testing

/// Rule 7.14: an agent reports the permit of another node, in case the journal has lost it.
struct PermitMemoryTests {
    private var world = AgentWorld()
    private var permit = KnownPermit(.zero, of: NodeID(unchecked: "n2"))

    init() {
        permit.until = world.broker + .seconds(60)
        world.observation = NodeObservation(
            blank: false, groups: [ComponentSamples.leadership(term: 1)])
        world.begin()
        showOwnRecord()
    }

    private mutating func showOwnRecord(question: StopQuestion? = nil) {
        var record = ComponentSamples.record
        (record.cluster, record.start) = (AgentWorld.cluster, world.identity.start)
        record.question = question
        world.give(.member(record))
        world.settle()
    }

    private mutating func show(_ permits: [KnownPermit], sequence: UInt64 = 9) {
        var record = MemberRecord.zero
        (record.cluster, record.node, record.permits) = (AgentWorld.cluster, permit.node, permits)
        (record.sequence, record.at) = (SequenceNumber(sequence), world.broker)
        world.log = []
        world.give(.member(record))
        world.settle()
    }

    private enum Message { case permit, groups, answer }

    /// The messages in the log that matter to a proof.
    private var messages: [Message] {
        world.log.compactMap {
            switch $0.content {
            case .fact(.groupObserved(let report)), .report(let report):
                report.permits == [permit] ? .permit : report.groups.isEmpty ? nil : .groups
            case .heartbeat(let heartbeat): heartbeat.answer.map { _ in .answer }
            default: nil
            }
        }
    }

    private mutating func pass(seconds: Int) {
        for _ in 0..<seconds { world.wait(.seconds(1)) }
    }

    @Test mutating func `it is repeated until it ends`() {
        show([permit])
        pass(seconds: 15)
        #expect(messages.count { $0 == .permit } == 3)
        show([], sequence: 10)
        pass(seconds: 15)
        #expect(messages.count { $0 == .permit } == 1)
    }

    @Test(arguments: 3...9)
    mutating func `after an outage of the log, it comes before the groups`(seconds: Int) {
        show([permit])
        world.logError = .unavailable(log: "w", reason: "no broker")
        pass(seconds: seconds)
        world.logError = nil
        pass(seconds: 10)
        #expect(messages.first == .permit && messages.contains(.groups))
    }

    @Test mutating func `it comes before the answer about a stop`() {
        show([permit])
        showOwnRecord(question: StopQuestion(asked: world.broker, needsCheck: true))
        #expect(messages.first == .permit && messages.contains(.answer))
    }

    @Test mutating func `it is reported at once if an older copy of the log lacks it`() {
        show([permit])
        pass(seconds: 1)
        show([], sequence: 3)
        #expect(messages == [.permit])
    }

    @Test(arguments: [(30, true), (90, false)])
    mutating func `until it expires, it waits for a node that the backup lacks`(
        seconds: Int, isReported: Bool
    ) {
        show([permit])
        world.restart()
        world.begin()
        showOwnRecord()
        pass(seconds: seconds)
        show([])
        #expect(messages.contains(.permit) == isReported)
    }

    @Test mutating func `it is noted when the disk works again`() {
        world.diskError = "no space left"
        show([permit])
        #expect(world.remarks.contains { $0.text.hasSuffix("no space left") })
        world.diskError = nil
        pass(seconds: 5)
        world.log = []
        world.restart()
        world.begin()
        #expect(messages.first == .permit)
    }
}
