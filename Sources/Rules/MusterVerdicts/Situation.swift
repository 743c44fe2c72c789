package import MusterModel
package import MusterState

/// Everything that a rule may look at: the state of a cluster, the evidence and the time.
///
/// Rules are functions of a situation. They change neither the state nor the evidence, so the same
/// situation gives the same decision in every process. That lets `muster verify` repeat each decision.
///
/// A situation remembers two things about the rules that use it:
///
/// - The part of the evidence that they have read. A decision stores that part.
/// - The earliest future moment that they have asked about. The manager evaluates the cluster again at
///   that moment, so no rule sets a timer.
///
/// For example, a rule asks at 10:00:07 whether a lease is over that ends at 10:00:10. The answer is
/// no, and `due` becomes 10:00:10.
package final class Situation {
    package let cluster: ClusterState
    package let evidence: EvidenceReader
    /// Whether the cluster has a policy. Without one, Muster only observes it.
    package let isManaged: Bool
    /// The policy of the cluster, or the default policy if it has none.
    package let policy: Policy
    /// The time of the decision, in the log's time.
    package let now: Timestamp
    /// The correlation of the request that is being decided; empty for other inputs.
    package private(set) var correlation = ""
    /// Whether the request that is being decided was not sent, so that no agent can be asked about it.
    package private(set) var isDryRun = false
    /// The earliest moment that the rules have waited for so far; nil if there is none.
    package private(set) var due: Timestamp?
    /// The seats that have a command to copy the data of a group.
    package private(set) lazy var copyingSeats = cluster.seats.all.filter {
        if case .syncGroup? = $0.step.outstanding?.command.action { true } else { false }
    }

    package init(_ cluster: consuming ClusterState, evidence: Evidence, at now: Timestamp) {
        if let own = cluster.policy {
            (isManaged, policy) = (true, own)
        } else {
            (isManaged, policy) = (false, Policy())
        }
        self.cluster = cluster
        self.evidence = EvidenceReader(evidence)
        self.now = now
    }

    // MARK: The clock

    /// Whether the moment has come. If it has not, the manager evaluates the cluster again then.
    package func hasCome(_ moment: Timestamp) -> Bool {
        wake(at: moment)
        return now >= moment
    }

    /// Whether the moment has passed. If it has not, the manager evaluates the cluster again just after it.
    package func hasPassed(_ moment: Timestamp) -> Bool { hasCome(moment + .milliseconds(1)) }

    /// Makes the manager evaluate the cluster again at a future moment.
    package func wake(at moment: Timestamp) {
        if moment > now { due = min(due ?? moment, moment) }
    }

    // MARK: Requests

    /// Runs the rules for one request. Other matters may be judged in the same situation before and after.
    ///
    /// - Parameter correlation: what the changes that it starts record; nil keeps the present value.
    package func decidingRequest<Result, Failure>(
        correlation: String? = nil, isDryRun: Bool = false, _ body: () throws(Failure) -> Result
    ) throws(Failure) -> Result {
        let before = (self.correlation, self.isDryRun)
        (self.correlation, self.isDryRun) = (correlation ?? self.correlation, isDryRun)
        defer { (self.correlation, self.isDryRun) = before }
        return try body()
    }

    // MARK: Engines and agents

    /// The capabilities of the group's engine. The leader's agent is asked first, then those of the
    /// members, and then that of the newcomer.
    package func capabilities(of group: GroupID, for newcomer: NodeID? = nil) -> Capabilities {
        func reported(by node: NodeID) -> Capabilities? {
            cluster.nodes.look(node) { $0.groups }?.entry(group)?.capabilities
        }
        let known = cluster.groups[group]
        if let leader = known?.leader, let found = reported(by: leader) { return found }
        for member in known?.configuration?.members ?? [] {
            if let found = reported(by: member.node) { return found }
        }
        return newcomer.flatMap(reported) ?? Capabilities()
    }

    /// The maximum number of learners of the group: the lower limit of engine and policy.
    package func learnerSlots(of group: GroupID, for newcomer: NodeID?) -> Int {
        Int(min(policy.learnersMax, capabilities(of: group, for: newcomer).learnersMax))
    }

    /// Whether the current start of the node was heard within the lease.
    package func isHeard(_ node: NodeID) -> Bool {
        guard let known = cluster.nodes.look(node, { $0.identity }) else { return false }
        return evidence.look(node) {
            $0.identity.store == known.store && $0.identity.start >= known.start
                && now - $0.heard.appended <= policy.lease
        } ?? false
    }

    /// Whether the agent of the node can receive the command to stop the servers on this disk.
    package func canReceiveStop(_ who: Change.Newcomer) -> Bool {
        guard let known = cluster.nodes[who.node], known.identity.store == who.store,
            let heard = evidence.node(who.node), heard.identity == known.identity,
            !known.stopAnnounced
        else { return false }
        return now - heard.heard.appended <= (isManaged ? policy.lease : .zero)
    }
}
