package import MusterModel
package import MusterVerdicts

/// A work item that will not finish unless an operator acts.
package struct StuckWork: Sendable {
    package let workItem: WorkItem
    /// What the work item waits for; nil if a manager is acting on it right now.
    package let wait: Wait?
    package let kind: Kind

    /// Why the work item needs an operator.
    package enum Kind: Sendable {
        /// Only an operator can remove the cause of the wait.
        case needsPerson
        /// The report that the work item waits for is overdue.
        case overdue(since: Timestamp)
        /// The work item waits in a cycle with other items, or for an item that nothing is working
        /// on.
        case stuck
        /// The change or move has started repeatedly without success.
        case repeats(AttemptSeries)
        /// A command or a replica copy has failed this many times.
        case fails(times: UInt32)
    }
}

extension StuckWork {
    /// The key for grouping stuck work. Items with the same cause are shown as one problem, because
    /// one remedy solves them all.
    struct Cause: Hashable {
        /// The work item, with its group left out.
        let workItem: WorkItem
        /// The node that a replica should move away from; nil if there is none.
        let sourceNode: NodeID?
        let code: Refusal.Code?
    }

    var cause: Cause {
        let anyGroup = GroupID(unchecked: "")
        var sourceNode: NodeID?
        if case .repeats(let series) = kind { sourceNode = series.aim.node }
        switch workItem {
        case .seat(let node, _):
            // Use a fixed code for a failing step, so that the key is the same during a command and
            // between retries.
            let code: Refusal.Code? =
                if case .fails = kind { .commandRejected } else { wait?.refusal?.code }
            return Cause(workItem: .seat(node, nil), sourceNode: nil, code: code)
        case .dispute: return Cause(workItem: .dispute(anyGroup), sourceNode: nil, code: nil)
        // Treat both kinds of item alike, so that the key is the same during a failing move and
        // between its attempts.
        case .move, .replicas:
            return Cause(workItem: .replicas(anyGroup), sourceNode: sourceNode, code: nil)
        case .liveness, .removal, .proposals, .change, .placement, .drain, .hold, .request:
            return Cause(workItem: workItem, sourceNode: nil, code: nil)
        }
    }
}
