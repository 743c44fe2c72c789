package import MusterModel

/// What has really happened in a cluster, and what Muster has published about it. The judges compare the two.
///
/// No judge sees when a decision was made. But it was made after the last moment at which everything was
/// settled, and before its command appeared. A decision is right if it is right at some moment of this
/// *window*. A window lasts about a second, or as long as a fault keeps the managers from working.
package struct ClusterHistory: Sendable {
    package let plan: ClusterPlan
    package var nodes: [String: NodeHistory] = [:]
    package var requests: [SentRequest] = []
    package var published = PublishedList()
    /// The moments at which all events were on the log and decided, and all results were published.
    var settled: [Timestamp] = []
    /// The end of the history so far.
    package internal(set) var end = Timestamp.zero

    /// The history of a node; empty if it has never run.
    package subscript(node: String) -> NodeHistory {
        get { nodes[node] ?? NodeHistory() }
        _modify { yield &nodes[node, default: NodeHistory()] }
    }

    /// Applies all judges to a finished run.
    package func judge() throws(ListBreach) {
        try VersionJudge.judgeCommands(published)
        try VersionJudge.judgeMembers(published)
        try DataJudge(self).judge()
        try RemovalJudge(history: self).judge()
        try ConvergenceJudge(history: self).judge()
    }

    func window(of command: PublishedCommand) -> ClosedRange<Timestamp> {
        (settled.last { $0 < command.appended } ?? .zero)...command.appended
    }

    func window(of request: SentRequest) -> ClosedRange<Timestamp> {
        let first = settled.last { $0 <= request.sent } ?? .zero
        return first...(settled.first { $0 > request.sent } ?? end)
    }

    func requests(_ actions: String..., in window: ClosedRange<Timestamp>) -> [SentRequest] {
        requests.filter { actions.contains($0.action) && window.contains($0.sent) }
    }

    /// The shortest delay that may have applied up to that time.
    func removalDelay(at moment: Timestamp) -> Duration {
        requests("configure", in: .zero...moment).isEmpty
            ? ClusterPlan.defaultRemovalDelay : plan.removalDelay
    }

    /// Rule 10.5: the times in which the log shows the node as down.
    func absences(of node: String) -> [ClosedRange<Timestamp>] {
        var absences: [ClosedRange<Timestamp>] = []
        var (downSince, lastHeard): (Timestamp?, Timestamp?) = (nil, nil)
        for (at, kind) in self[node].signals + [(end + .milliseconds(1), .up)] {
            if plan.sendsHeartbeats, let silent = lastHeard.map({ $0 + plan.lease * 3 }),
                silent < at
            {
                downSince = downSince ?? silent
            }
            switch kind {
            case .leaving: break
            case .down: downSince = downSince ?? at
            case .heartbeat where at - (downSince ?? .zero) < plan.heartbeatInterval: break
            case .up, .heartbeat:
                if let downSince { absences.append(downSince...at) }
                (downSince, lastHeard) = (nil, at)
            }
        }
        return absences
    }

    func breach(_ promise: ListBreach.Promise, _ command: PublishedCommand, _ text: String)
        -> ListBreach
    {
        let time = (command.appended - ListStage.dawn).milliseconds
        return ListBreach(promise, "\(command.meaning) in \(plan.name) at \(time) ms: \(text)")
    }
}
