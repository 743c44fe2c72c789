package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 6.16: when is the address of a node corrected in the member list of its engine?
///
/// An agent only reports that the list does not lead to its server. If the server has moved, automation sends the
/// command. If somebody may have changed the list, only a request does.
///
/// A correction is no change of members. It goes on beside the change of the node, which may need the node healthy.
package struct AddressRepair: RuleComponent {
    package let situation: Situation
    private let known: NodeState

    package init(_ situation: Situation, _ known: NodeState) {
        self.situation = situation
        self.known = known
    }

    private var node: NodeID { known.identity.node }

    /// The event with which automation begins a correction, or those that end one without an answer.
    package var events: [Event] {
        if let command = known.addressCorrection?.outstanding?.command {
            let isLost =
                command.executor != known.identity
                || situation.hasPassed(command.notAfter + policy.lease)
            return isLost ? end(.attemptsUsedUp(node, 1, command.action.name)) : []
        }
        // A permit is no obstacle: it lasts until the node is healthy.
        guard known.addressChange == .server, situation.isManaged, policy.mode(.join) == .act,
            !cluster.isPaused(at: now), known.ordinaryHold == nil, refusalToCorrect == nil,
            situation.hasCome(nextAttempt)
        else { return [] }
        return [ask(for: nil)]
    }

    /// The events of a request.
    package func events(for request: Request) throws(Obstacle) -> Events {
        try refuse(refusalToCorrect)
        return request.accepted.then([ask(for: request.id)])
    }

    /// The events of an agent's report; nil if it is about another command.
    ///
    /// - Parameter hasFailed: whether the command has failed, or its outcome is unknown.
    package func events(after report: CommandReport, hasFailed: Bool) -> [Event]? {
        guard let outstanding = known.addressCorrection?.outstanding,
            outstanding.id == report.command,
            outstanding.command.executor == report.executor
        else { return nil }
        var refusal = Refusal.attemptsUsedUp(node, 1, outstanding.command.action.name)
        refusal.said = report.detail.cut(toBytes: 300)
        return end(hasFailed ? refusal : nil)
    }

    /// The events that end the correction in progress and answer its requests; empty if there is none.
    package func end(_ refusal: Refusal?) -> [Event] {
        guard let correction = known.addressCorrection, correction.outstanding != nil else {
            return []
        }
        return [.command(.addressSettled(node, refusal))]
            + correction.requests.map { .request(.completed($0, refusal)) }
    }

    private var refusalToCorrect: Refusal? {
        if !cluster.isMemberOnItsDisk(known.identity) { return .notMember(node) }
        if known.liveness != .up || known.stopAnnounced { return .nodeDown(node) }
        if let refusal = known.conflict ?? cluster.refusalIfForeignData(known) { return refusal }
        let reason = "its agent reports no wrong address that it could correct"
        return known.addressChange == nil ? .unsupported(node, reason) : nil
    }

    /// After a success, the agent needs a while to withdraw its problem, so only a new one counts.
    /// After failures the pause doubles.
    private var nextAttempt: Timestamp {
        guard let last = known.addressCorrection else { return .zero }
        if last.failures == 0 {
            let reported = known.problems.first { $0.addressChange != nil }?.since ?? .zero
            return max(reported, known.started) > last.since
                ? .zero : last.since + policy.stallRetry
        }
        return last.since + min(policy.stallRetry, policy.lease * (1 << min(last.failures - 1, 10)))
    }

    private func ask(for request: RequestID?) -> Event {
        let command = Command(
            action: .updateAddress(overwrites: request != nil),
            group: known.problems.first { $0.addressChange != nil }?.group, node: node,
            store: known.identity.store, executor: known.identity, require: nil,
            notAfter: now + policy.changeLimit,
            attempt: (known.addressCorrection?.failures ?? 0) &+ 1)
        return .command(.addressAsked(command, request))
    }
}
