package import MusterModel
internal import MusterState
package import MusterVerdicts

/// An unresolved problem, with a request by which an operator can solve it now. `muster status`
/// prints this advice.
package struct ProblemAdvice: Hashable, Sendable {
    /// The problem that the request solves.
    package enum Subject: Hashable, Sendable {
        /// The node is refused as a member.
        case node(NodeID)
        /// The removal of the node is blocked.
        case removal(NodeID)
        /// The change of the node is stalled.
        case change(NodeID)
        /// The work item is stuck until an operator acts.
        case stuckItem(WorkItem)
        /// The server of the node does not work, but its agent sends heartbeats. Only an operator
        /// knows whether the server can return.
        case server(NodeID)
        /// The node is listed as a member, but its disk may lack the data.
        case disk(NodeID)
        /// The node's server leads a separate group with the name of a recorded group. An operator
        /// has to decide which of the two is right.
        case stray(NodeID)
        /// The node had lost entries, and has caught up. Only an operator knows whether writes are
        /// lost.
        case shortLog(NodeID)
        /// An earlier disk of the node has last copies. Only an operator knows whether that disk
        /// can return.
        case lastCopies(NodeID)
    }

    package var subject: Subject
    package var refusal: Refusal?
    package var advice: Advice
}

extension ClusterState {
    /// All advice about the nodes and their changes. For each subject, the best advice comes first.
    ///
    /// - Parameter verdicts: the verdicts at `moment`. They are computed if this is nil.
    package func problemAdvice(
        evidence: Evidence, at moment: Timestamp, _ verdicts: ClusterVerdicts? = nil
    )
        -> [ProblemAdvice]
    {
        if hasMemberList { return [] }
        return ProblemAdviceSearch(self, evidence, at: moment)
            .allAdvice(given: verdicts ?? ClusterVerdicts(self, evidence, at: moment))
    }

    /// The first group that lists the node without naming its disk, if the node is up with an empty
    /// disk and takes part in no change; otherwise nil. Muster cannot tell whether such a member
    /// has lost its data.
    package func groupWithUnknownMemberDisk(of node: NodeID) -> GroupID? {
        guard let nodeState = nodes[node], nodeState.content == .nothing,
            nodeState.agent.isHeard,
            nodeWithChange(blocking: node) == nil,
            !seats.all.contains(where: { $0.node == node && $0.step.added })
        else { return nil }
        return groups.first { $0.value.member(node).map { $0.store == nil } ?? false }?.key
    }

    /// Whether a member has started with an empty disk, and the policy leaves its replacement to an
    /// operator.
    package func awaitsReplacementByRequest(_ node: NodeID) -> Bool {
        guard let nodeState = nodes[node], nodeState.agent.isHeard, case .lost = disk(of: nodeState)
        else { return false }
        return !isPlaced && policy?.replacement == .observe && nodeWithChange(blocking: node) == nil
    }
}
