import MusterCommandLine
import MusterModel
import MusterRuntime
import MusterState
import MusterViews
import Testing

/// The live lines of a change in several groups. The cluster of a scene has only one group.
@Suite struct ProgressLineTests {
    @Test func `a change has a live line for each group, and counts the groups that are done`() {
        let change = Change(
            kind: .remove, node: NodeID(unchecked: "n3"), store: Identifier(high: 0, low: 3),
            reason: .request, principal: nil, requests: [], role: .voter, groups: .all,
            overrides: [], began: .zero, correlation: "")
        let seats = [("g1", Step.Name.done), ("g20", .remove)].map { group, name in
            Seat(
                change.own, in: GroupID(unchecked: group), .out, owner: .change(change.node),
                step: Step(name: name, since: .zero))
        }
        let lines: [String] = change.withProgress(seats).lines(now: .zero).map { $0.text.text }
        #expect(
            lines == [
                "remove n3, 1 of 2 groups done, 0 ms", "  g1   done",
                "  g20  removing the member, 0 ms",
            ])
    }
}
