import MusterModel
import MusterState

// Several managers with one journal. Each manager has heard the messages of its own time, and reads
// older messages again at a takeover.

extension ScriptWorld {
    /// A message that a manager uses as evidence.
    enum Message {
        case heartbeat(Heartbeat)
        case report(GroupsReport)
        case fact(GroupsReport)
        case up(NodeUp)
    }

    mutating func say(_ message: Message, at appended: Timestamp? = nil) {
        let moment = heard(at: appended)
        messages.append((moment, message))
        ingest(message, moment)
    }

    private mutating func ingest(_ message: Message, _ moment: Evidence.Heard) {
        switch message {
        case .heartbeat(let heartbeat):
            let isCurrent = state.nodes.isCurrent(heartbeat.identity)
            evidence.ingest(heartbeat, moment, lease: policy.lease, isCurrent: isCurrent)
        case .report(let report), .fact(let report):
            // What is said just now follows the last decision, even within the same second.
            let said = moment.appended < now ? moment.appended : nil
            let isFact = if case .fact = message { true } else { false }
            state.ingest(report, moment, said: said, isFact: isFact, into: &evidence)
        case .up(let up):
            let isCurrent = state.nodes.isCurrent(up.identity)
            evidence.ingest(up, moment, lease: policy.lease, isCurrent: isCurrent)
        }
    }

    /// Another manager takes over. It has not read the messages of the given last period.
    mutating func fallBehind(by duration: Duration) {
        evidence = Evidence()
        for (moment, message) in messages where moment.appended <= now - duration {
            ingest(message, moment)
        }
        wake()
    }

    /// Another manager takes over. It reads the messages since the start of the oldest running
    /// deadline, and at least those that show whether a node is down.
    mutating func takeOver() {
        var from = now - policy.lease * (Policy.downLeases + 1)
        for known in state.nodes.values {
            guard let removal = known.removal else { continue }
            from = min(from, removal.since - policy.lease * (Policy.downLeases + 1))
        }
        evidence = Evidence()
        for (moment, message) in messages where moment.appended >= from { ingest(message, moment) }
        if !mischief.isAway { return }
        // The waiting inputs are considered before any timer.
        mischief.isAway = false
        for (content, appended) in mischief.waiting { consider(content, appended) }
        mischief.waiting = []
        wake()
    }
}
