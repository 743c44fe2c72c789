import Dispatch
import MusterLog
import Synchronization

/// Passes heartbeats to the log in turns, so that many of them share one commit.
///
/// A turn has a fixed cost in every reader of the log, so the pause grows with the number of clients.
final class HeartbeatPacer: Sendable {
    private let log: any EventLog
    private let queue = DispatchQueue(label: "muster.gateway.heartbeats")
    private let state = Mutex(State())

    private static let pauseMilliseconds = (least: 20, perRequest: 2, most: 150)

    private struct State {
        var waiting: [Submission] = []
        var requests = 0
        var earliest = DispatchTime.now()
    }

    init(_ log: any EventLog) { self.log = log }

    func submit(_ submissions: [Submission]) {
        state.withLock { state in
            if state.waiting.isEmpty { queue.asyncAfter(deadline: state.earliest) { self.pass() } }
            state.waiting += submissions
            state.requests += 1
        }
    }

    private func pass() {
        let all = state.withLock { state in
            let pause = Self.pauseMilliseconds
            let wanted = exchange(&state.requests, with: 0) * pause.perRequest
            state.earliest = .now() + .milliseconds(min(max(pause.least, wanted), pause.most))
            return exchange(&state.waiting, with: [])
        }
        for (record, completion) in all { log.submit(record, completion: completion) }
    }
}
