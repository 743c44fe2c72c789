package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.14: does an agent remember a permit that the journal has lost?
///
/// The owner of such a permit may still stop the node, so the node is held until the permit would have
/// expired. It gets no new permit, because an agent must not be able to grant one.
///
/// For example, Ann gets a permit for n2, and then the log is restored from last night's backup. The agent
/// of n2 reports the permit before it announces its node. So Bob gets no permit for n3.
package struct LostPermits: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// The event that holds the reporting node; empty if the journal knows its permits, or their end.
    package func events(for report: GroupsReport) -> [Event] {
        guard let remembered = report.permits, now < remembered.until,
            let nodeState = nodes[report.observer.node],
            !isRecorded(remembered, in: nodeState), !hasEnded(remembered, in: nodeState)
        else { return [] }
        let expiry = min(remembered.until, now + Interval.lengthMax)
        let span = PermitSpan(since: now, until: max(expiry, nodeState.ordinaryHold?.until ?? now))
        return [.node(.held(report.observer.node, span.substituteHold))]
    }

    private func isRecorded(_ remembered: PermitSpan, in nodeState: NodeState) -> Bool {
        guard let recorded = nodeState.permitSpan else { return false }
        return recorded.since >= remembered.since && recorded.until >= remembered.until
    }

    /// A journal that has recorded the end of a permit knows all earlier grants, unless it was restored in
    /// between. Then the permit that has ended may be an older one from the backup.
    private func hasEnded(_ remembered: PermitSpan, in nodeState: NodeState) -> Bool {
        guard let end = nodeState.lastPermitEnd?.at, end >= remembered.since else { return false }
        guard let restore = cluster.restoredAt else { return true }
        return restore < remembered.since || end < restore
    }
}
