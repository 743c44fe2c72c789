import MusterManager
import Testing

struct ClusterAgendaTests {
    private var agenda = ClusterAgenda()

    @Test mutating func `a cluster is queued at most once`() {
        for index in [2, 0, 2] { agenda.add(index) }
        #expect(agenda.queue == [2, 0])
    }

    @Test mutating func `a cluster that queues up again waits for the next round`() {
        for index in 0..<3 { agenda.add(index) }
        agenda.beginRound()
        #expect(agenda.takeTurns(atMost: 2) == [0, 1])
        agenda.add(0)
        #expect(agenda.takeTurns(atMost: 2) == [2])
        agenda.beginRound()
        #expect(agenda.takeTurns(atMost: 2) == [0])
    }
}
