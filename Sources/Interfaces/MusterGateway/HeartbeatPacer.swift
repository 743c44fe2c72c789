import Dispatch
import MusterLog
import Synchronization

/// Passes heartbeats to the log at most 50 times a second, so that many of them share one commit.
final class HeartbeatPacer: Sendable {
    private let log: any EventLog
    private let queue = DispatchQueue(label: "muster.gateway.heartbeats")
    private let state = Mutex(State())

    private struct State {
        var waiting: [Submission] = []
        var earliest = DispatchTime.now()
    }

    init(_ log: any EventLog) { self.log = log }

    func submit(_ submissions: [Submission]) {
        state.withLock { state in
            if state.waiting.isEmpty { queue.asyncAfter(deadline: state.earliest) { self.pass() } }
            state.waiting += submissions
        }
    }

    private func pass() {
        let all = state.withLock { state in
            state.earliest = .now() + .milliseconds(20)
            return exchange(&state.waiting, with: [])
        }
        for (record, completion) in all { log.submit(record, completion: completion) }
    }
}
