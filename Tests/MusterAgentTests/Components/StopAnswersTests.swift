import MusterAgent
import MusterModel
import Testing

struct StopAnswersTests {
    private var answers = StopAnswers()
    private let question = StopQuestion(asked: .zero, needsCheck: false)

    @Test
    mutating func `an answer needs both parts, is as old as the first, and ends with the question`()
    {
        answers.beginObservation(for: question, now: .seconds(1))
        #expect(answers.observed(NodeObservation(blank: false)) == question)
        #expect(answers.answer(now: .seconds(2)) == nil)
        #expect(answers.complete(StopAnswer.Machine(), nil) == true)
        #expect(answers.answer(now: .seconds(4))?.age == .seconds(3))
        answers.beginObservation(for: nil, now: .seconds(5))
        #expect(answers.answer(now: .seconds(5)) == nil)
    }
}
