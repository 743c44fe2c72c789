import MusterManager
import MusterModel
import Testing

struct EvaluationScheduleTests {
    private var schedule = EvaluationSchedule()

    @Test mutating func `a postponed request is served by the next evaluation, and only once`() {
        schedule.requestFullEvaluation()
        schedule.postpone()
        #expect(!schedule.isRequested)
        #expect(schedule.takeSubjects(of: ComponentSamples.state) == [.liveness])
        #expect(schedule.takeSubjects(of: ComponentSamples.state) == [])
    }

    @Test mutating func `a report leads to the same subjects before and after a full evaluation`() {
        let groups = ["g1", "g2", "g3"].map { GroupID(unchecked: $0) }
        var disputed = GroupState()
        disputed.disputed = ConfigurationVersion(term: Term(1), index: LogIndex(1))
        var state = ComponentSamples.state
        for group in groups.dropLast() { state.groups[group] = disputed }
        let entries = groups.dropFirst().map {
            GroupReport(
                group: $0, state: .follower, term: Term(1), leader: nil, applied: nil, view: nil)
        }
        let report = GroupsReport(observer: NodeIdentity(NodeID(unchecked: "n1")), groups: entries)

        for _ in 0..<2 {
            schedule.requestEvaluation(ofGroupsIn: report)
            #expect(schedule.takeSubjects(of: state) == [.seats(groups[1])])
            schedule.requestFullEvaluation()
            #expect(schedule.takeSubjects(of: state).count == 3)
        }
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
