import MusterFleet
import MusterModel
import Testing

@Suite struct StoryLineTests {
    private func line(_ kind: Change.Kind, in groups: [String]) -> String? {
        let change = Change(
            kind: kind, node: NodeID(unchecked: "n3"), store: Identifier(high: 0, low: 3),
            reason: .request, principal: nil, requests: [], role: .voter, groups: .all,
            overrides: [], began: .zero, correlation: "")
        var state = ClusterState(id: ClusterID(unchecked: "kv"), genesis: .zero)
        for group in groups.map(GroupID.init(unchecked:)) {
            state.seats[change.node, group] = Seat(
                change.own, in: group, .voter, owner: .change(change.node),
                step: Step(name: .start, since: .zero))
        }
        return StoryLine(.change(.started(change, proofs: [])), at: .zero, state)?.text
    }

    @Test(arguments: [
        (Change.Kind.join, "starts to join g1 g2", "starts to join"),
        (.remove, "its removal starts from g1 g2", "its removal starts"),
        (.leave, "its removal starts from g1 g2", "its removal starts"),
        (.replace, "its replacement starts in g1 g2", "its replacement starts"),
        (.promote, "its promotion starts in g1 g2", "its promotion starts"),
        (.demote, "its demotion starts in g1 g2", "its demotion starts"),
        (.transfer, "is becoming the leader of g1 g2", "is becoming the leader"),
    ])
    func `a story line names the kind of change, and the groups if there are any`(
        _ kind: Change.Kind, _ text: String, _ textWithoutGroups: String
    ) {
        #expect(line(kind, in: ["g1", "g2"]) == text)
        #expect(line(kind, in: []) == textWithoutGroups)
    }
}
