import MusterAgent
import MusterModel
import MusterWire
import Testing

struct IdentityCheckTests {
    private var check = IdentityCheck(now: .zero)
    private var record = ComponentSamples.record

    @Test(arguments: [NodeState.Liveness.up, .suspect, .down])
    mutating func `the name is taken only from a store that is down`(liveness: NodeState.Liveness) {
        (record.store, record.liveness) = (Identifier(high: 0, low: 2), liveness)
        let reason = check.restartReason(
            afterRecordOfOtherStore: record, announcedAt: .zero, isWorking: true)
        let restarts = reason != nil
        #expect(restarts == record.isDown)
    }

    @Test mutating func `the time with a permit does not count as being mistaken for stopping`() {
        record.isStopping = true
        record.question = StopQuestion(asked: .zero, needsCheck: false)
        #expect(check.isMistakenForStopping(in: record, now: .zero) == false)
        record.question = nil
        #expect(check.isMistakenForStopping(in: record, now: .seconds(100)) == false)
        #expect(check.isMistakenForStopping(in: record, now: .seconds(191)) == true)
    }
}
