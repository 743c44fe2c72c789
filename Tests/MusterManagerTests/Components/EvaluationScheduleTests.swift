import MusterManager
import MusterModel
import Testing

struct EvaluationScheduleTests {
    private var schedule = EvaluationSchedule()

    @Test mutating func `a postponed request is served by the next evaluation, and only once`() {
        schedule.requestFullEvaluation()
        schedule.postpone()
        #expect(!schedule.isRequested)
        #expect(schedule.takeRequest() == .full)
        #expect(schedule.takeRequest() == .none)
    }

    @Test mutating func `a grace period ends with its time or with the first evidence`() {
        schedule.beginGracePeriod(until: .seconds(10), newestEvidence: nil)
        #expect(schedule.updateGracePeriod(newestEvidence: nil, now: .seconds(4)) == .seconds(6))
        var silent = schedule
        #expect(silent.updateGracePeriod(newestEvidence: nil, now: .seconds(10)) == nil)
        let heard = Position(TopicPartition(.heartbeats, 0), .zero)
        #expect(schedule.updateGracePeriod(newestEvidence: heard, now: .seconds(5)) == nil)
    }
}
