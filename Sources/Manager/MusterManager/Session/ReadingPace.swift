package import MusterModel

/// When a manager reads next.
///
/// Waking up for a heartbeat costs more than considering it. So while many of them arrive and nothing
/// else does, they are collected for a moment. The first other record ends that, and only it is delayed.
package struct ReadingPace {
    package static let pause = Duration.milliseconds(200)
    /// From so many heartbeats in a second on, they are collected.
    private static let rateMin = 50

    private var second: (start: Duration, heartbeats: Int)?
    /// Whether the reader takes what is there, and then pauses instead of waiting for a record.
    package private(set) var isCollecting = false

    package init() {}

    /// Whether a pause is negligible beside the time limits of a cluster.
    package static func suits(_ policy: Policy) -> Bool {
        min(policy.lease, policy.observationAgeMax) >= pause * 25
    }

    /// Notes what one read has returned.
    package mutating func note(heartbeats: Int, hasOthers: Bool, at now: Duration) {
        guard !hasOthers, let (start, before) = second else {
            (second, isCollecting) = ((now, 0), false)
            return
        }
        second = (start, before + heartbeats)
        let seconds = (now - start) / .seconds(1)
        guard seconds >= 1 else { return }
        isCollecting = Double(before + heartbeats) / seconds >= Double(Self.rateMin)
        second = (now, 0)
    }
}
