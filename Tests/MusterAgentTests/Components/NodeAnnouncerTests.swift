import MusterAgent
import MusterModel
import MusterWire
import Testing

struct NodeAnnouncerTests {
    private var announcer = NodeAnnouncer(
        settings: AgentSettings(cluster: AgentWorld.cluster), boot: ComponentSamples.boot)
    private var outbox = FactOutbox()

    private func list(of count: Int) -> [NodeGroup] {
        (0..<count).map {
            NodeGroup(group: GroupID(unchecked: "q\(100 + $0)"), capabilities: .zero, applied: nil)
        }
    }

    private mutating func changeGroupCount(from old: Int, to new: Int) {
        announcer.announceChange(
            from: list(of: old), to: NodeObservation(blank: false, list: list(of: new)),
            of: ComponentSamples.identity, managerReadsDifferences: true, &outbox)
    }

    @Test mutating func `differences about different groups are sent as differences`() {
        changeGroupCount(from: 40, to: 39)
        changeGroupCount(from: 39, to: 38)
        #expect(outbox.entries.map(\.kind) == [.groupList, .groupList])
    }

    @Test
    mutating func `a difference that could overtake another becomes a list with the next version`()
    {
        changeGroupCount(from: 40, to: 41)
        changeGroupCount(from: 41, to: 40)
        guard case .nodeUp(let up)? = outbox.entries.last?.fact else {
            Issue.record("the node is not announced again")
            return
        }
        #expect(up.groupsVersion == 2)
    }
}
