internal import MusterModel

/// Decides which problems of the node are published.
///
/// A problem counts when it has lasted for a while, and it ends when it was absent for as long.
/// Otherwise every restart of a server would be published. What the log has is read from the
/// members view, so a lost message is repeated.
///
/// A change may wait for a problem that prevents the start of the server. So such a problem ends at
/// once, and one that takes its place counts at once.
struct ProblemWatch: Sendable {
    private var entries: [Entry] = []
    private var began: Duration?
    private var told: [NodeProblem] = []
    private var toldAt: Duration = .zero
    /// Why the node is not announced, in the words that are kept for a while.
    private var obstacle: (problem: NodeProblem, began: Duration)?

    private struct Entry: Sendable {
        var problem: NodeProblem
        var began: Duration
        var seen: Duration
    }

    /// How long a problem must last, and must be absent.
    static let delay: Duration = .seconds(5)
    /// How long to wait for the members view before the same list is published again.
    static let patience: Duration = .seconds(60)

    /// The reason why the node cannot be announced, in words that last long enough to be published.
    ///
    /// The text may differ in each observation, for example if it quotes a hook. No text would then
    /// last, and nothing else shows that the agent runs.
    mutating func steady(_ problem: NodeProblem, now: Duration) -> NodeProblem {
        if let obstacle, obstacle.problem.code == problem.code,
            now - obstacle.began < Self.delay * 3
        {
            return obstacle.problem
        }
        obstacle = (problem, now)
        return problem
    }

    /// Notes everything that is wrong now.
    mutating func note(_ problems: [NodeProblem], now: Duration) {
        began = began ?? now
        let prevented = entries.first(where: \.problem.preventsStart)?.began ?? now
        for problem in problems {
            if let place = entries.firstIndex(where: { $0.problem.isSame(as: problem) }) {
                entries[place].problem = problem
                entries[place].seen = now
            } else {
                let since = problem.preventsStart ? prevented : now
                entries.append(Entry(problem: problem, began: since, seen: now))
            }
        }
        entries.removeAll {
            $0.seen < now && ($0.problem.preventsStart || now - $0.seen >= Self.delay)
        }
    }

    /// The list to publish; nil if there is no news.
    ///
    /// - Parameter known: the list in the members view.
    mutating func news(after known: [NodeProblem], now: Duration) -> [NodeProblem]? {
        guard let began, now - began >= Self.delay else { return nil }
        let lasting = entries.filter { now - $0.began >= Self.delay }.map(\.problem).limited
        if lasting.areSame(as: known) { return nil }
        if lasting.areSame(as: told), toldAt > .zero, now - toldAt < Self.patience { return nil }
        (told, toldAt) = (lasting, now)
        return lasting
    }
}
