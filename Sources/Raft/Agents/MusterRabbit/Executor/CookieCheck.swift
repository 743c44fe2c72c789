internal import MusterModel
internal import MusterWire
internal import Synchronization

/// Do the other brokers accept the agent's cookie?
///
/// If they do, and the agent's own broker refuses it, that broker has the wrong cookie. If only the own broker
/// accepts it, both have the wrong one, and RabbitMQ cannot start.
final class CookieCheck: Sendable {
    enum Answer: Sendable {
        case accepted(by: NodeID)
        /// No other broker accepts it.
        case refused(by: NodeID)
        /// No other broker has answered yet.
        case unknown
    }

    private struct State {
        /// The cookie that the answer is about; nil if no answer is wanted.
        var cookie: String?
        var answer = Answer.unknown
        var isAsking = false
        var due = ContinuousClock.now
    }

    private let options: RabbitOptions
    private let state = Mutex(State())

    /// The time between two checks. A broker logs each refusal as an error.
    private static let pause = Duration.seconds(30)

    init(options: RabbitOptions) { self.options = options }

    /// Returns the last answer, and asks again beside the observations, which a frozen broker would delay.
    func lastAnswer(about cookie: String) -> Answer {
        let (answer, isDue) = state.withLock { state in
            if state.cookie != cookie { state = State(cookie: cookie, isAsking: state.isAsking) }
            let isDue = !state.isAsking && ContinuousClock.now >= state.due
            if isDue { state.isAsking = true }
            return (state.answer, isDue)
        }
        guard isDue else { return answer }
        Task {
            let new = await ask(with: cookie)
            state.withLock { state in
                state.isAsking = false
                if state.cookie == cookie { (state.answer, state.due) = (new, .now + Self.pause) }
            }
        }
        return answer
    }

    /// Forgets the answer, because the broker runs.
    func reset() { state.withLock { $0.cookie = nil } }

    private func ask(with cookie: String) async -> Answer {
        // Without the log, the general advice is still right.
        let others = (try? await options.roster())?.others(than: options.node) ?? []
        // The agent's usual Erlang may have connections that it has made with an earlier cookie.
        let runtime = ErlangRuntime(
            node: options.node.text, port: options.port, security: options.security)
        var refusing: [NodeID] = []
        // A broker that is being started may refuse once.
        for node in others.map(\.node) {
            for isLast in [false, true] {
                do throws(ErlangProblem) {
                    _ = try await runtime.call(
                        "module", of: BrokerModule.text, .list([]), on: node.text, cookie: cookie,
                        limit: .seconds(5))
                    return .accepted(by: node)
                } catch {
                    guard case .refused = error else { break }
                    if isLast {
                        refusing.append(node)
                    } else {
                        // Nothing cancels this task.
                        try? await Task.sleep(for: .seconds(1))
                    }
                }
            }
        }
        return refusing.first.map { .refused(by: $0) } ?? .unknown
    }
}
