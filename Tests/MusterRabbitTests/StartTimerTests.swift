import MusterRabbit
import Testing

@Suite struct StartTimerTests {
    @Test func `a start is slow after two minutes, and the next start begins anew`() {
        let timer = StartTimer()
        let answers = [10, 100, 131].map { timer.noteStart(at: .seconds($0)) }
        #expect(answers == [false, false, true])

        timer.reset()
        #expect(!timer.noteStart(at: .seconds(140)))
    }
}
