package import MusterLog
package import MusterRuntime
import MusterValues

/// Tells a follower's user when the list may be out of date. A list that does not change looks the same otherwise.
package struct LogWatch: Sendable {
    private let log: any EventLog
    private let say: @Sendable (EscapedText) -> Void

    private static let interval = Duration.seconds(5)
    /// Each manager writes to the first partition of `snapshots` every ten seconds.
    private static let managerSilenceMax = Duration.seconds(25)

    package init(_ log: any EventLog, say: @escaping @Sendable (EscapedText) -> Void) {
        self.log = log
        self.say = say
    }

    /// Works until the task is cancelled.
    package func run() async throws {
        var (ofLog, ofManagers) = (Notices(say), Notices(say))
        var last: (end: Offset?, at: ContinuousClock.Instant) = (nil, .now)
        while true {
            try await Task.sleep(for: Self.interval)
            do throws(LogError) {
                _ = try await log.range(of: TopicPartition(.members, 0))
                ofLog.update([], end: "the log answers again")
            } catch {
                ofLog.update(["the log does not answer, so the last list stays"])
                last.at = .now
                continue
            }
            let end: Offset
            do throws(LogError) {
                end = try await log.range(of: TopicPartition(.snapshots, 0)).upperBound
            } catch {
                if error.isTransient { continue }
                ofManagers.update(["it is unknown whether a manager runs: \("\(error)")"])
                continue
            }
            if end != last.end { last = (end, .now) }
            let isAway = .now - last.at > Self.managerSilenceMax
            ofManagers.update(
                isAway ? ["no manager runs, so the last list stays"] : [],
                end: "a manager runs again")
        }
    }
}
