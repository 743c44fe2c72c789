import MusterManager
import MusterModel
import Testing

struct InputBarrierTests {
    private var barrier = InputBarrier()

    @Test mutating func `the barrier opens at the end of the inputs, and only for a moment`() {
        #expect(barrier.ask() == true)
        #expect(barrier.ask() == false)
        barrier.expect([(ComponentSamples.requests, Offset(13))], isAnswer: true)
        #expect(barrier.advance(to: ComponentSamples.requests(upTo: 12), now: .zero) == false)
        #expect(!barrier.wasJustReached(now: .zero))
        #expect(barrier.advance(to: ComponentSamples.requests(upTo: 13), now: .zero) == true)
        #expect(barrier.wasJustReached(now: .seconds(1)))
        #expect(!barrier.wasJustReached(now: .seconds(2)))
    }

    @Test mutating func `ends that arrive unasked do not answer the request`() {
        _ = barrier.ask()
        barrier.expect([(ComponentSamples.requests, Offset(13))], isAnswer: false)
        _ = barrier.advance(to: ComponentSamples.requests(upTo: 13), now: .zero)
        #expect(!barrier.wasJustReached(now: .zero))
    }
}
