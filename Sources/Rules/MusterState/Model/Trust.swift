package import MusterModel

/// Rule 8.7: how far placement relies on a node that has failed to take replicas or to keep leaderships.
package enum Trust: Hashable, Sendable {
    case full
    /// It has failed, and its pause runs.
    case paused
    /// Its pause is over, so it gets one trial.
    case trial
    /// Its trial is in progress.
    case onTrial

    package var allowsAttempt: Bool { self == .full || self == .trial }
}

extension Distrust {
    /// How far the node is trusted at a moment, without the copies that are on their way to it.
    package func trust(at moment: Timestamp, _ policy: Policy) -> Trust {
        if let end = endOfTrial(policy) { return moment < end ? .onTrial : .full }
        return moment < until ? .paused : .trial
    }
}
