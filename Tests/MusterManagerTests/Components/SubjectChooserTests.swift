import MusterJournal
import MusterModel
import Testing

struct SubjectChooserTests {
    @Test func `a report leads to the same subjects before and after a full evaluation`() {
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

        var chooser = SubjectChooser()
        for _ in 0..<2 {
            chooser.note(report)
            #expect(chooser.takeSubjects(of: state, isFull: false) == [.seats(groups[1])])
            #expect(chooser.takeSubjects(of: state, isFull: true).count == 3)
        }
    }
}
