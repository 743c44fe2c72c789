internal import MusterCommandLine
package import MusterCore
internal import MusterFindings
internal import MusterJournal
package import MusterModel
package import MusterState
internal import MusterVerdicts

/// A cluster at one point in time, with the evidence for its health.
package struct ClusterSnapshot {
    package var state: ClusterState
    /// Recent heartbeats and observations; nil for a past state, whose evidence is not stored.
    package let evidence: Evidence?
    package let now: Timestamp
    /// The time at which the health of nodes is evaluated: that of the newest evidence.
    ///
    /// A reader is always slightly late. With short leases it would otherwise see all nodes as
    /// unhealthy. If no heartbeat arrived for three leases, the time is `now`.
    package let healthTime: Timestamp
    /// The finding of the log that no manager works; nil if one does, or if the reader has not asked.
    package var missingManager: Problem?

    package init(_ state: ClusterState, _ evidence: Evidence? = nil, now: Timestamp? = nil) {
        let now = now ?? state.at
        self.state = state
        self.evidence = evidence
        self.now = now
        guard let evidence, let newest = evidence.newest?.appended,
            now - newest <= state.lease * Policy.downLeases
        else {
            healthTime = now
            return
        }
        let views = evidence.groups.values.compactMap { $0.view?.heard.appended }
        healthTime = min(now, max(newest, views.max() ?? newest))
    }

    /// The health of a group that works, as a person sees it: a voter counts also if its agent is
    /// silent. Nil for any other group; `ClusterProblems` describes it.
    package func health(of group: GroupID) -> GroupHealth? {
        provable(of: group)?.countingParticipatingVoters
    }

    /// What the rules say about each matter. It is computed with every call.
    package var verdicts: ClusterVerdicts {
        ClusterVerdicts(state, evidence ?? Evidence(), at: healthTime)
    }

    /// The health of a group as proofs count it. Nil for a past state.
    package func provable(of group: GroupID) -> GroupHealth? {
        evidence.map {
            state.inspection(evidence: $0, at: healthTime)
                .health(of: group)
        }
    }

    /// Whether the group's leader has a usable view, and every voter is healthy.
    package func isHealthy(_ group: GroupID) -> Bool {
        guard let health = provable(of: group) else { return false }
        return health.refusalIfReportIsUnusable == nil
            && health.healthy.count == health.voters.count
    }
}
