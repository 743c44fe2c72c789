package import MusterAllocator
package import MusterModel
internal import MusterReports
package import MusterSafety
package import MusterState
internal import MusterVerdicts

/// Answers questions about the groups of a cluster for commands such as `muster status`. It uses
/// the same rules as a manager, but decides nothing.
package struct ClusterInspection {
    fileprivate let situation: Situation

    /// Whether the group has a working majority, and which of its voters are healthy.
    package func health(of id: GroupID) -> GroupHealth {
        situation.evidence.withoutRecordingReads {
            let group = ObservedGroup(situation, id)
            let availability = GroupAvailability(group)
            let unusable = group.refusalIfQuorumIsLost ?? group.refusalIfViewIsUnusable
            let assessment = GroupAssessment(group)
            var health = GroupHealth(
                voters: group.voters, healthy: group.healthyVoters,
                majoritySize: Proof.quorum(of: group.voters.count),
                lastReportTime: group.latestLeaderReport?.heard.appended,
                refusalIfReportIsUnusable: unusable,
                condition: assessment.condition,
                participatingVoters: availability.workingVoters,
                runningVoters: availability.votersSeenRunning,
                recoveredVoters: unusable?.code == .quorumLost
                    ? group.voters.filter(AdoptRequests(situation).mayAcceptShorterLog) : [])
            health.hasFailedMajority = health.condition == .lost && assessment.hasFailedMajority
            health.isMajoritySilent = health.condition == .unknown && assessment.isMajoritySilent
            return health
        }
    }

    /// Whether the node is a healthy member of the group. A maintenance hold of the node is
    /// ignored.
    package func isHealthyMember(_ node: NodeID, in id: GroupID) -> Bool {
        situation.evidence.withoutRecordingReads {
            let group = ObservedGroup(situation, id, nodeBeingChanged: node)
            guard group.refusalIfViewIsUnusable?.code.isCausedByChangeInFlight ?? true,
                let view = group.view(of: node)
            else { return false }
            return group.isHealthy(view)
        }
    }

    /// What is known about the node's agent, server and disk.
    package func assessment(of nodeState: NodeState) -> NodeAssessment {
        NodeAssessment(nodeState, in: situation)
    }

    /// Who has contact with the server of a member, whatever its own agent says. It may have no agent.
    package func witness(for node: NodeID) -> ServerCondition.Witness? {
        ServerLiveness(situation).witness(for: node)
    }

    /// What the group's engine has against a new learner, beside these learners and without these voters.
    package func refusalToAddLearner(
        _ node: NodeID, to id: GroupID, beside learners: [NodeID], without voters: [NodeID]
    ) -> Refusal? {
        LearnerConditions(situation, id).refusalToAdd(node, beside: learners, without: voters)
    }

    /// Rule 1.14: the refusal if the node's present settings do not fit those of the members.
    package func refusalIfSettingsAreUnfit(_ nodeState: NodeState) -> Refusal? {
        NewcomerFitness(situation).refusal(of: nodeState)
    }

    /// Whether the member's server runs, but has no contact with the leader of the group.
    package func isCutOff(_ node: NodeID, in id: GroupID) -> Bool {
        let group = ObservedGroup(situation, id)
        guard let view = group.view(of: node), let state = group.selfReportedState(node),
            state != .stopped,
            // A server that tells its own agent no position may hang.
            group.recentSelfReport(of: node)?.applied != nil
        else { return false }
        return view.contactAge.map { $0 > situation.cluster.lease } ?? (state == .candidate)
    }

    /// Checks whether a change of a group would be allowed. `QuorumProver` explains the parameters.
    package func prove(
        _ change: Proof.Change, of node: NodeID, in group: GroupID, askedBy requestingNode: NodeID,
        overrides: [Request.Override] = []
    ) -> Proof {
        QuorumProver(situation)
            .prove(change, of: node, in: group, askedBy: requestingNode, overrides: overrides)
    }
}

extension ClusterState {
    /// An inspection of the groups, as the evidence shows them at `moment`.
    package func inspection(evidence: Evidence, at moment: Timestamp) -> ClusterInspection {
        ClusterInspection(situation: decider(evidence, at: moment).situation)
    }

    /// Whether a request with this refusal would wait for fresh reports, instead of being rejected.
    package func wouldWaitForReports(
        after refusal: Refusal, evidence: Evidence, at moment: Timestamp
    ) -> Bool {
        PendingEvidence(decider(evidence, at: max(at, moment)).situation).expectsReportsSoon(
            after: refusal)
    }

    /// Rule 4.12: the refusal to change the node while a former disk of it has the last copy of
    /// some group.
    package func refusalIfLastCopiesAreMissing(on node: NodeID) -> Refusal? {
        ProtectedCopies(decider(Evidence(), at: at).situation).refusalIfLastCopiesAreMissing(
            on: node)
    }

    /// The nodes with their loads at `moment`, as if all running moves had finished.
    package func placement(at moment: Timestamp) -> Placement {
        Placement(of: withLegacyStepsMigrated, at: moment)
    }
}
