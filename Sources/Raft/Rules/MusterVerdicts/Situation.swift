package import MusterModel
package import MusterState

/// Everything that a rule may look at: the state of a cluster, the evidence (recent heartbeats and
/// reports of agents) and the time.
///
/// Rules are functions of a situation. They change neither the state nor the evidence, so the same
/// situation gives the same decision in every process. That lets `muster verify` repeat each
/// decision.
///
/// Rules answer with a `Verdict`, whose type enforces two more invariants: a verdict that acts has
/// at least one event, and a verdict that waits names its reason and what ends the wait.
///
/// A situation remembers two things about the rules that use it:
///
/// - The part of the evidence that they have read. A decision stores that part.
/// - The earliest future moment that they have asked about. The manager evaluates the cluster again
///   at that moment, so no rule sets a timer.
///
/// For example, a rule asks at 10:00:07 whether a lease is over that ends at 10:00:10. The answer
/// is no, and `nextWakeUp` becomes 10:00:10.
package final class Situation {
    package let cluster: ClusterState
    package let evidence: EvidenceReader
    /// Whether the cluster has a policy. Without one, Muster only observes it.
    package let hasPolicy: Bool
    /// The policy of the cluster, or the default policy if it has none.
    package let policy: Policy
    /// The time of the decision, by the clock of the event log.
    package let now: Timestamp
    /// The correlation id of the request that is being decided; empty for other inputs.
    package private(set) var correlation = ""
    /// Whether the current request is a dry run. Agents never see a dry run, so the rules cannot
    /// wait for their answers.
    package private(set) var isDryRun = false
    /// The earliest future time at which a rule wants to be evaluated again; nil if no rule has
    /// named one.
    package private(set) var nextWakeUp: Timestamp?
    /// The seats for which a command to copy a group's data is in progress.
    package private(set) lazy var seatsCopyingData = cluster.seats.all.filter {
        if case .syncGroup? = $0.step.outstanding?.command.action { true } else { false }
    }

    package init(_ cluster: consuming ClusterState, evidence: Evidence, at now: Timestamp) {
        if let configured = cluster.policy {
            (hasPolicy, policy) = (true, configured)
        } else {
            (hasPolicy, policy) = (false, Policy())
        }
        self.cluster = cluster
        self.evidence = EvidenceReader(evidence)
        self.now = now
    }

    // MARK: The clock

    /// Whether the current time is at or after `moment`. If not, this schedules a wake-up for
    /// `moment`.
    package func hasReached(_ moment: Timestamp) -> Bool {
        scheduleWakeUp(at: moment)
        return now >= moment
    }

    /// Whether the current time is after `moment`. If not, this schedules a wake-up just after
    /// `moment`.
    package func hasPassed(_ moment: Timestamp) -> Bool { hasReached(moment + .milliseconds(1)) }

    /// Makes the manager evaluate the cluster again at a future moment.
    package func scheduleWakeUp(at moment: Timestamp) {
        if moment > now { nextWakeUp = min(nextWakeUp ?? moment, moment) }
    }

    // MARK: Requests

    /// Runs `body` with the correlation id and the dry-run flag of one request, and then restores
    /// their previous values.
    ///
    /// - Parameter correlation: the id to store in changes that the request starts; nil keeps the
    ///   current id.
    package func withRequestContext<Result, Failure>(
        correlation: String? = nil, isDryRun: Bool = false, _ body: () throws(Failure) -> Result
    ) throws(Failure) -> Result {
        let before = (self.correlation, self.isDryRun)
        (self.correlation, self.isDryRun) = (correlation ?? self.correlation, isDryRun)
        defer { (self.correlation, self.isDryRun) = before }
        return try body()
    }

    // MARK: Engines and agents

    /// What the group's Raft engine supports. The value comes from the leader's agent if that has
    /// reported it, otherwise from another member's agent, and otherwise from the agent of
    /// `newcomer`.
    package func capabilities(of group: GroupID, for newcomer: NodeID? = nil) -> Capabilities {
        func reportedCapabilities(by node: NodeID) -> Capabilities? {
            cluster.nodes.look(node) { $0.groups }?.entry(group)?.capabilities
        }
        let groupState = cluster.groups[group]
        if let leader = groupState?.leader, let capabilities = reportedCapabilities(by: leader) {
            return capabilities
        }
        for member in groupState?.configuration?.members ?? [] {
            if let capabilities = reportedCapabilities(by: member.node) { return capabilities }
        }
        return newcomer.flatMap(reportedCapabilities) ?? Capabilities()
    }

    /// How many learners the group may have: the engine's limit or the policy's limit, whichever is
    /// lower.
    package func maximumLearners(of group: GroupID, for newcomer: NodeID?) -> Int {
        Int(min(policy.learnersMax, capabilities(of: group, for: newcomer).learnersMax))
    }

    /// Whether the node's current process has sent a heartbeat within the last lease period.
    package func hasRecentHeartbeat(_ node: NodeID) -> Bool {
        guard let identity = cluster.nodes.look(node, { $0.identity }) else { return false }
        return evidence.withNodeEvidence(node) {
            $0.identity.store == identity.store && $0.identity.start >= identity.start
                && now - $0.heard.appended <= policy.lease
        } ?? false
    }

    /// Whether the agent of the node can receive the command to stop the servers on this disk.
    package func canReceiveStopCommand(_ disk: Change.NodeOnDisk) -> Bool {
        guard let nodeState = cluster.nodes[disk.node], nodeState.identity.store == disk.store,
            let heard = evidence.node(disk.node), heard.identity == nodeState.identity,
            !nodeState.stopAnnounced
        else { return false }
        return now - heard.heard.appended <= (hasPolicy ? policy.lease : .zero)
    }
}
