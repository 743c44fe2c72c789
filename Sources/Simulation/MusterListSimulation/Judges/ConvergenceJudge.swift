/// Has each node that runs and wants to stay become a member with the data?
struct ConvergenceJudge {
    let history: ClusterHistory

    /// Whether the list is that of the running nodes.
    var hasConverged: Bool {
        difference == nil && SilenceJudge(history: history).deadMember == nil && !isNoticingDeath
    }

    /// A request for a dead newcomer is answered only when its silence has made it down.
    private var isNoticingDeath: Bool {
        history.nodes.values.contains { record in
            guard record.liveness != "down", history.wasAsked("add", about: record.node),
                let holder = history.holder(of: record.node)
            else { return false }
            return !holder.isRunning && history.plan.isWatched(record.node)
                && !holder.heartbeats.isEmpty
        }
    }

    func judge() throws(ListBreach) {
        if let difference { throw history.breach(.convergence, at: history.end, difference) }
        if let open = history.requests.first(where: { $0.outcome ?? .accepted == .accepted }) {
            throw ListBreach(.convergence, "the request \(open.id) has no final answer")
        }
    }

    /// The first running process that is not where it should be; nil if there is none.
    private var difference: String? {
        let members = history.members
        for process in history.running {
            let name = process.name
            guard let member = members.first(where: { $0.node == name }) else {
                if process.isLeaving { continue }
                return "\(name) runs, and is no member"
            }
            if history.holder(of: name)?.number != process.number {
                return "\(process.id) runs as \(name), and does not have that name"
            }
            if process.isLeaving {
                let isLastCopy = history.plan.hasData && members.count == 1
                if isLastCopy { continue }
                return "\(name) wants to leave, and is a member"
            }
            if history.plan.hasData && !member.isSynced { return "\(name) is not synced" }
            if !member.isUp { return "\(name) runs, and does not count as up" }
            // `IdentityJudge` compares these two reasons with the truth.
            if let reason = member.notReady, !["drained", "unready"].contains(reason) {
                return "\(name) is not ready: \(reason)"
            }
        }
        return nil
    }
}
