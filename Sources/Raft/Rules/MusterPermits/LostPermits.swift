package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.14: does an agent remember a permit that the journal has lost?
///
/// The owner of such a permit may still stop the node, so the permit is recorded again. That answers no
/// request, and so tells nobody else that a stop is safe.
///
/// For example, Ann gets a permit for n2, and then the log is restored from last night's backup. Each agent
/// reports the permit before it announces its node. So Bob gets no permit for n3 until Ann has finished.
package struct LostPermits: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    private static let reasonPrefix = "the journal had lost this permit"

    /// The events that record the lost permits and extensions in a report.
    package func events(for report: GroupsReport) -> [Event] {
        var permitsByNode = SortedMap<NodeID, SortedMap<RequestID, KnownPermit>>()
        for known in report.permits where isCredible(known, from: report.observer.node) {
            permitsByNode.update(known.node, default: SortedMap()) { $0[known.id] = known }
        }
        return permitsByNode.flatMap { node, permits -> [Event] in
            guard let nodeState = nodes[node] else { return [] }
            let room = max(0, Permits.countMax - (nodeState.permits?.all.count ?? 0))
            return permits.values.compactMap { eventRecording($0, of: nodeState, in: report) }
                .prefix(room).map(Event.node)
        }
    }

    /// Every member is believed, because the node's own agent may have been down at the grant. An invented
    /// permit can only hold up other work.
    private func isCredible(_ known: KnownPermit, from reporter: NodeID) -> Bool {
        guard now < known.until, known.until <= min(known.since, now) + Claim.lengthMax
        else { return false }
        return known.node == reporter || cluster.isMember(reporter)
    }

    /// Nil if the journal has the permit, or its end.
    private func eventRecording(
        _ known: KnownPermit, of nodeState: NodeState, in report: GroupsReport
    )
        -> NodeEvent?
    {
        if var permit = nodeState.permits?[known.id] {
            let until = min(known.until, permit.claim.since + Claim.lengthMax)
            guard permit.claim.until < until else { return nil }
            permit.claim.until = until
            return .permitChanged(known.node, permit, why: .extended)
        }
        if hasEnded(known, of: nodeState) { return nil }
        let reason =
            "\(Self.reasonPrefix), and the agent of \(report.observer.node) remembers it"
        let claim = Claim(
            since: now, until: known.until, principal: known.owner, reason: reason)
        var permit = Permit(id: known.id, claim: claim)
        permit.granted = cluster.head.sequence.next
        (permit.claim.name, permit.claim.sudoUser) = (known.name, known.sudoUser)
        var grant = PermitGrant(permit, run: nil)
        grant.unchecked = PermitGrant.recordedAgain
        return .stopAllowed(known.node, grant: grant)
    }

    /// Whether the journal has the end of the permit. An expiry before `known.until` is no end: it shows
    /// that an extension was lost.
    private func hasEnded(_ known: KnownPermit, of nodeState: NodeState) -> Bool {
        if let ended = nodeState.endedHolds.all.last(where: { $0.permit == known.id }) {
            return ended.end.why != .expired
        }
        return cluster.requests.contains(RequestRecord(id: known.id, outcome: .completed))
    }
}
