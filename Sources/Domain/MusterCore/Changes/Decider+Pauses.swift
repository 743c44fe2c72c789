internal import MusterModel

// Rules 6.6, 8.5 and 9.3: how long automation waits before it tries an intent again.

extension Decider {
    /// The pause after the owner's last attempt has failed; nil if there is none.
    func pause(afterFailureOf owner: Seat.Owner) -> Wait? {
        let policy = limits
        switch owner {
        case .change(let node):
            guard let change = changes[node],
                case .stalled(let refusal, let retryAt) = change.phase,
                now < retryAt, !hasNewJoiner(change, since: retryAt - policy.stallRetry)
            else { return nil }
            return Wait(.stalled(refusal), until: .time(retryAt))
        case .move(let group):
            guard let setback = groups[group]?.setback, setback.pauses(at: now, policy) else {
                return nil
            }
            return Wait(.setback(setback), until: .time(setback.again(policy)))
        }
    }

    /// The pause before an intent that has begun again and again; nil if there is none.
    func pauseInSeries(before intent: Intent) -> Wait? {
        let (series, aim): (Repetition?, Repetition.Aim) =
            switch intent {
            case .ofNode(let change): (nodes[change.node]?.repetition, .init(change))
            case .move(let move, let group): (groups[group]?.repetition, .init(move))
            }
        guard var series, series.aim == aim, let policy,
            !hasNewJoiner(intent.change, since: series.last)
        else { return nil }
        // The failures of other targets say nothing about a new one.
        if !series.tried.contains(intent.change.joiner.node) {
            series.count -= min(series.count, UInt32(series.tried.count))
        }
        let again = series.last + series.pause(policy)
        return now < again ? Wait(.repeated(series), until: .time(again)) : nil
    }

    /// Whether the node that is to come in has started since. It may do better, so it is tried at once.
    private func hasNewJoiner(_ change: Change, since: Timestamp) -> Bool {
        nodes[change.joiner.node]?.started ?? .zero > since
    }
}
