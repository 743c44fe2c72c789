package import MusterModel

/// Rule 7.12: does a refused request only lack evidence that is about to come?
///
/// After a manager's start, an election or the creation of a group, the next reports settle the matter
/// within seconds. A request waits for them, and is decided again with each one. It never waits for
/// something that has to be repaired, such as a group whose majority is stopped.
struct PendingEvidence {
    private let decider: Decider

    init(_ decider: Decider) { self.decider = decider }

    private var cluster: ClusterState { decider.cluster }

    /// Whether reports are expected that end the refusal, or replace it with a lasting one.
    func isAboutToCome(after refusal: Refusal) -> Bool {
        switch refusal.code {
        case .notReported: true
        case .changeNotPermitted where refusal.isOfReconciliation: false
        case .stale, .unconfirmed, .noLeader, .newTerm, .changeNotPermitted, .closed,
            .changeInFlight, .inDoubt:
            mayReport(refusal.group)
        case .quorumNow, .quorumAfter, .criticalNewcomer, .allVotersNeeded, .notHealthy,
            .noTransferTarget, .othersUnhealthy:
            refusal.group.map(hasUnjudgedVoter) ?? false
        default: false
        }
    }

    /// Whether enough servers run, and enough agents are up, for a leader to report.
    ///
    /// - Parameter group: nil: any group.
    private func mayReport(_ group: GroupID?) -> Bool {
        guard let group, let voters = cluster.groups[group]?.configuration?.members else {
            // The last reports about a deleted group age, or its leader reports it again.
            if cluster.breaks.contains(where: { $0.group == group }) { return true }
            return cluster.nodes.hasValue { known in
                isReporting(known) && known.groups.contains { $0.group == group ?? $0.group }
            }
        }
        let context = GroupContext(decider, group, mover: nil)
        let reporting = voters.count { member in
            member.role == .voter && cluster.nodes[member.node].map(isReporting) == true
                && context.ownState(member.node) != .stopped
        }
        return reporting >= Proof.quorum(of: voters.count { $0.role == .voter })
    }

    private func isReporting(_ known: borrowing NodeState) -> Bool {
        known.liveness == .up && !known.stopAnnounced
            && !known.problems.contains { $0.code.isAgainstServer && $0.group == nil }
    }

    /// Whether a voter is up, and counts as unhealthy only because too little was heard of it so far.
    private func hasUnjudgedVoter(in group: GroupID) -> Bool {
        let context = GroupContext(decider, group, mover: nil)
        return context.voters.contains { voter in
            guard !context.healthyVoters.contains(voter), let known = cluster.nodes[voter],
                isReporting(known), !known.isHeld(at: decider.now),
                context.ownState(voter) != .stopped
            else { return false }
            // Its leader may not have reported since it came back.
            let hasReturned = known.returned != nil || known.livenessSince > known.started
            return context.observation?.commitBefore == nil || decider.evidence.node(voter) == nil
                || hasReturned && !decider.isOver(known.livenessSince + decider.limits.lease)
        }
    }

    /// The event that lets a new request wait; nil if it is refused at once.
    ///
    /// - Parameter end: the end of its validity.
    func wait(_ request: Request, for refusal: Refusal, until end: Timestamp) -> Event? {
        guard end > decider.now, cluster.waiting.count < WaitingRequest.countMax,
            isAboutToCome(after: refusal)
        else { return nil }
        var waiting = WaitingRequest(
            request, correlation: decider.correlation, since: decider.now, until: end,
            refusal: refusal)
        // No request that can wait is about a permit.
        waiting.request.permit = nil
        waiting.sequence = cluster.head.sequence.next
        if request.action.holdsNode, let node = request.action.node {
            let unreported = cluster.unreportedGroups(of: node)
            let hasGroups = !unreported.isEmpty || !cluster.groups(of: node).isEmpty
            waiting.unreported = hasGroups ? unreported : nil
        }
        return .request(.waits(waiting))
    }
}

extension WaitingRequest {
    /// Whether the group was created after the request. Such a group is to a permit what one is that
    /// is created after the grant.
    func isOlder(than group: GroupID, in cluster: ClusterState) -> Bool {
        guard let unreported, !unreported.contains(group) else { return false }
        return cluster.groups[group]?.hasBegun(after: sequence) ?? true
    }

    /// The events that end the wait with a refusal.
    func refused(_ refusal: Refusal, proofs: [Proof] = []) -> Events {
        Events(ended).then([.request(.rejected(request.id, refusal, proofs: proofs))])
    }

    var ended: Event { .request(.waitEnded(request.id, request.action.node)) }
}

extension GroupState {
    /// Whether the first decision about the group came after that one.
    func hasBegun(after decision: SequenceNumber) -> Bool {
        let all = trail.sequences
        return all.count < Trail.countMax && all.first.map { $0 > decision } == true
    }
}

extension ClusterState {
    /// The request with this id, if it waits for evidence.
    package func waiting(_ id: RequestID) -> WaitingRequest? {
        waiting.first { $0.request.id == id }
    }

    /// Whether a request with this refusal would wait for evidence now.
    package func waits(after refusal: Refusal, evidence: Evidence, at moment: Timestamp) -> Bool {
        PendingEvidence(decider(evidence, at: max(at, moment))).isAboutToCome(after: refusal)
    }
}
