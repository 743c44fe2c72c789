import MusterHTTP
import MusterLog
import MusterLogChoice
import MusterManager
import MusterModel
import MusterRuntime
import Synchronization

/// Follows the judgement of the log for the `/readyz` of a console.
final class SuspensionWatch: Sendable {
    private let latest = Mutex<LogJudgement?>(nil)

    /// Works until the task is cancelled.
    func run(on shared: SharedLog) async {
        await LogJudgement.follow({ try? shared.log(for: .read) }) {
            Timestamp(milliseconds: SystemClock.wallMilliseconds())
        } _: { judgement in
            latest.withLock { $0 = judgement }
        }
    }

    /// Only a broken journal makes the server unready. While inputs are hidden or partitions have no
    /// manager, people need the console and agents need the log. Everybody may ask, so the answer has no names.
    func readiness(isVerbose: Bool, _ faults: [BrokerFault]) -> HTTPResponse {
        guard let first = latest.withLock({ $0?.suspensions.first }) else {
            let facts = ["the projection is up to date"] + faults.map(\.cause.summary)
            return .readiness(true, isVerbose, facts.joined(separator: "; "))
        }
        return .readiness(
            first.aspect != .journal, isVerbose,
            "decisions are suspended (\(first.fault?.summary ?? first.aspect.rawValue)); `muster status` says why"
        )
    }
}
