import MusterJournal
import MusterManager
import MusterModel
import Testing

struct ReadingPaceTests {
    @Test func `a cluster with short time limits is read at once`() {
        var state = ComponentSamples.state
        state.policy = Policy()
        #expect(state.limits.map(ReadingPace.suits) == true)
        state.policy?.lease = .seconds(2)
        #expect(state.limits.map(ReadingPace.suits) == false)
    }

    @Test(arguments: [(10, true), (100, false)])
    func `only frequent heartbeats are collected, and no backlog`(
        _ step: Int, _ collects: Bool
    ) {
        var pace = ReadingPace()
        for time in stride(from: 0, to: 2500, by: step) {
            pace.note(heartbeats: 1, at: .milliseconds(time))
            #expect(pace.isCollecting == (collects && time >= 1000))
        }
        pace.note(heartbeats: 30_000, at: .milliseconds(2500))
        #expect(!pace.isCollecting)
    }
}
