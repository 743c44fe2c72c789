package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 6.16: when does Muster correct a node's address in the engine's member list?
///
/// The agent reports that the listed address is not that of its server. If the server has moved,
/// automation corrects the list. If somebody may have edited the list on purpose, an operator has
/// to request the correction.
///
/// A correction can run during another change of the node, because that change may need the node to
/// be reachable.
package struct AddressRepair: RuleComponent {
    package let situation: Situation
    private let nodeState: NodeState

    package init(_ situation: Situation, _ nodeState: NodeState) {
        self.situation = situation
        self.nodeState = nodeState
    }

    private var node: NodeID { nodeState.identity.node }

    /// The events that start an automatic correction, or end a correction whose agent has not
    /// answered in time.
    package var eventsOfAutomaticRepair: [Event] {
        if let command = nodeState.addressCorrection?.outstanding?.command {
            let isLost =
                command.executor != nodeState.identity
                || situation.hasPassed(command.notAfter + policy.lease)
            return isLost ? eventsToEnd(.attemptsUsedUp(node, 1, command.action.name)) : []
        }
        // A permit to stop the node does not block the correction. The permit ends only when the
        // node is healthy, which needs the right address.
        guard nodeState.addressChange == .server, situation.hasPolicy, policy.mode(.join) == .act,
            !cluster.isPaused(at: now), nodeState.ordinaryHold == nil,
            refusalToCorrectAddress == nil,
            situation.hasReached(nextAttemptTime)
        else { return [] }
        return [eventIssuingCorrection(for: nil)]
    }

    /// The events that start a correction at an operator's request.
    package func events(for request: Request) throws(RefusalError) -> NonEmptyEvents {
        try throwIfRefused(refusalToCorrectAddress)
        return request.acceptanceEvents.appending([eventIssuingCorrection(for: request.id)])
    }

    /// The events that end the correction when its agent reports the outcome; nil if the report is
    /// about another command.
    ///
    /// - Parameter hasFailed: whether the command has failed, or its outcome is unknown.
    package func events(after report: CommandReport, hasFailed: Bool) -> [Event]? {
        guard let outstanding = nodeState.addressCorrection?.outstanding,
            outstanding.id == report.command,
            outstanding.command.executor == report.executor
        else { return nil }
        var refusal = Refusal.attemptsUsedUp(node, 1, outstanding.command.action.name)
        refusal.said = report.detail.cut(toBytes: 300)
        return eventsToEnd(hasFailed ? refusal : nil)
    }

    /// The events that end the correction in progress and answer its requests; empty if there is
    /// none.
    package func eventsToEnd(_ refusal: Refusal?) -> [Event] {
        guard let correction = nodeState.addressCorrection, correction.outstanding != nil else {
            return []
        }
        return [.command(.addressSettled(node, refusal))]
            + correction.requests.map { .request(.completed($0, refusal)) }
    }

    /// Why the address cannot be corrected now, even by request; nil if it can.
    private var refusalToCorrectAddress: Refusal? {
        if !cluster.isMemberWithCurrentDisk(nodeState.identity) { return .notMember(node) }
        if nodeState.agent != .works { return .nodeDown(node) }
        if let refusal = nodeState.conflict ?? cluster.refusalIfForeignData(nodeState) {
            return refusal
        }
        let reason = "its agent reports no wrong address that it could correct"
        return nodeState.addressChange == nil ? .unsupported(node, reason) : nil
    }

    /// When automation may try the next correction. After each failure the delay doubles.
    ///
    /// There is also a delay after a success, because the state may still have the agent's old
    /// report of the wrong address. A new report, or a restart of the agent, ends that delay.
    private var nextAttemptTime: Timestamp {
        guard let last = nodeState.addressCorrection else { return .zero }
        if last.failures == 0 {
            let reported = nodeState.problems.first { $0.addressChange != nil }?.since ?? .zero
            return max(reported, nodeState.started) > last.since
                ? .zero : last.since + policy.stallRetry
        }
        return last.since + min(policy.stallRetry, policy.lease * (1 << min(last.failures - 1, 10)))
    }

    private func eventIssuingCorrection(for request: RequestID?) -> Event {
        let command = Command(
            action: .updateAddress(overwrites: request != nil),
            group: nodeState.problems.first { $0.addressChange != nil }?.group, node: node,
            store: nodeState.identity.store, executor: nodeState.identity, require: nil,
            notAfter: now + policy.changeLimit,
            attempt: (nodeState.addressCorrection?.failures ?? 0) &+ 1)
        return .command(.addressAsked(command, request))
    }
}
