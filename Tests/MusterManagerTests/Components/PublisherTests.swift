import MusterLog
import MusterManager
import MusterModel
import MusterWire
import Testing

struct PublisherTests {
    private var publisher = Publisher<AnyMachine>()
    private var effects = LoopEffectBuffer()
    private let record = NewRecord(TopicPartition(.commands, 0), key: nil, value: [7])
    private let outage = LogError.unavailable(log: "test", reason: "no leader")

    private func context(at now: Duration) -> Publisher<AnyMachine>.Context {
        Publisher<AnyMachine>.Context(
            clusters: [], pipelines: [], owned: SortedMap(), checkpoints: SortedMap(), now: now)
    }

    @Test mutating func `a failed command is published again after a pause`() {
        publisher.publish(.command(.zero, record), context(at: .zero), &effects)
        _ = publisher.fail(1, outage, now: .zero, &effects)
        publisher.publishWhatIsDue(isStopping: false, context(at: .zero), &effects)
        #expect(publisher.appendCount == 1)
        publisher.publishWhatIsDue(isStopping: false, context(at: .seconds(1)), &effects)
        #expect(publisher.appendCount == 2)
        #expect(!publisher.isIdle)
        _ = publisher.acknowledge(2)
        #expect(publisher.isIdle)
    }

    @Test mutating func `an input awaits its quarantine until the log has the record`() {
        let input = ComponentSamples.request(at: 3)
        publisher.publish(.quarantine(input, record), context(at: .zero), &effects)
        _ = publisher.fail(1, outage, now: .zero, &effects)
        #expect(publisher.inputsAwaitingQuarantine == [input])
        publisher.publishWhatIsDue(isStopping: false, context(at: .seconds(1)), &effects)
        _ = publisher.acknowledge(2)
        #expect(publisher.inputsAwaitingQuarantine.isEmpty)
    }
}
