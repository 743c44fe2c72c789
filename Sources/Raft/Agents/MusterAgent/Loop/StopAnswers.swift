package import MusterModel

/// Answers the `StopQuestion` in the node's record of the members view (rule 7.11).
///
/// An answer has two parts. First comes an observation that began after the question was read. Then
/// the driver looks at the machine, and asks the engine's own check if the question needs it. Both
/// are repeated while the question stands, and each heartbeat carries the newest complete answer.
package struct StopAnswers: Sendable {
    /// The question that was open when the running observation began, and the time of that
    /// beginning.
    private var observing: (question: StopQuestion, began: Duration)?
    /// The answer whose second part is under way.
    private var unfinished: (answer: StopAnswer, began: Duration)?
    private var newest: (answer: StopAnswer, began: Duration)?

    package init() {}

    /// Notes that an observation begins.
    package mutating func beginObservation(for question: StopQuestion?, now: Duration) {
        observing = question.map { ($0, now) }
        if question == nil { newest = nil }
    }

    /// Takes the result of the running observation; nil if the servers could not be observed.
    ///
    /// - Returns: the question for which the second part has to begin; nil if there is none.
    package mutating func observed(_ seen: NodeObservation?) -> StopQuestion? {
        guard let (question, began) = observing, unfinished == nil else { return nil }
        observing = nil
        var answer = StopAnswer(to: question.asked, server: seen?.server ?? .unknown)
        answer.serverStart = seen?.serverStart
        unfinished = (answer, began)
        return question
    }

    /// Completes the answer with the state of the machine and the engine's check.
    ///
    /// - Returns: whether the answer differs from the previous answer.
    package mutating func complete(_ machine: StopAnswer.Machine, _ check: EngineCheck?) -> Bool {
        guard var done = unfinished else { return false }
        (done.answer.machine, done.answer.check) = (machine, check)
        defer { (newest, unfinished) = (done, nil) }
        return done.answer != newest?.answer
    }

    /// The answer for a heartbeat; nil if there is none.
    package func answer(now: Duration) -> StopAnswer? {
        guard let newest else { return nil }
        var answer = newest.answer
        answer.age = .milliseconds((now - newest.began).milliseconds)
        return answer
    }
}

extension NodeObservation {
    /// Whether any server of the node runs.
    fileprivate var server: StopAnswer.Server {
        let isDown = problems.contains {
            $0.code == .serverDown && ($0.group == nil || list.count <= 1)
        }
        if isDown || !groups.isEmpty && groups.allSatisfy({ $0.state == .stopped }) {
            return .stopped
        }
        if problems.contains(where: { $0.code == .serverSilent && $0.group == nil }) {
            return .unknown
        }
        return blank && groups.isEmpty && serverStart == nil ? .stopped : .running
    }
}
