import MusterModel
import Testing

struct CopyOnWriteTests {
    @Test func `a change deep in a state does not reach its copy`() {
        let group = GroupID(unchecked: "g1")
        var state = ClusterState(id: ClusterID(unchecked: "orders"), genesis: .zero)
        state.groups[group] = GroupState()
        let copy = state
        state.groups.update(group) { $0.desired = 5 }
        #expect(copy.groups[group]?.desired == 0 && state.groups[group]?.desired == 5)
        #expect(copy != state)
        state.groups.update(group) { $0.desired = 0 }
        #expect(copy == state && copy.groups.hashValue == state.groups.hashValue)
    }
}
