import MusterAgent
import MusterModel
import MusterWire
import Testing

struct LeadershipCheckTests {
    /// Which of ten comparisons make the leader of term 5 report again.
    private func repetitions(recordedTerm: UInt64) -> [Int] {
        var check = LeadershipCheck()
        var record = ComponentSamples.record
        record.groups = [
            MemberRecord.GroupEntry(group: AgentWorld.group, role: .voter, leader: true, sync: nil)
        ]
        record.groups[0].term = Term(recordedTerm)
        let seen = NodeObservation(blank: false, groups: [ComponentSamples.leadership(term: 5)])
        return (1...10).filter { round in
            let groups = check.groupsToReportAgain(
                in: seen, ownRecord: record, MembersView(), now: .seconds(10 * round))
            return !groups.isEmpty
        }
    }

    @Test func `only a leadership that differs is reported again, with doubling pauses`() {
        #expect(repetitions(recordedTerm: 5) == [])
        #expect(repetitions(recordedTerm: 4) == [2, 4, 8])
    }
}
