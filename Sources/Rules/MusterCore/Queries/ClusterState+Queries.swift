package import MusterAllocator
package import MusterModel
internal import MusterReports
internal import MusterSafety
package import MusterState
internal import MusterVerdicts

// Questions of readers that the rules answer. They change nothing, and no decision stores what they read.

extension ClusterState {
    /// The health of a group at a moment.
    package func health(of id: GroupID, evidence: Evidence, at moment: Timestamp) -> GroupHealth {
        let situation = decider(evidence, at: moment).situation
        return situation.evidence.searching {
            let group = ObservedGroup(situation, id)
            let operation = GroupOperation(group)
            let unusable = group.refusalIfQuorumIsLost ?? group.refusalIfViewIsUnusable
            return GroupHealth(
                voters: group.voters, healthy: group.healthyVoters,
                needed: Proof.quorum(of: group.voters.count),
                observed: group.observation?.heard.appended, unusable: unusable,
                condition: operation.condition, working: operation.workingVoters,
                running: operation.votersSeenRunning,
                acceptable: unusable?.code == .quorumLost
                    ? group.voters.filter(Adoption(situation).mayAcceptShorterLog) : [])
        }
    }

    /// Whether the node is a member of the group on its present disk, and keeps up with the leader. A hold
    /// makes no difference.
    package func hasCaughtUp(
        _ node: NodeID, in id: GroupID, evidence: Evidence, at moment: Timestamp
    ) -> Bool {
        let situation = decider(evidence, at: moment).situation
        return situation.evidence.searching {
            let group = ObservedGroup(situation, id, subject: node)
            guard group.refusalIfViewIsUnusable?.code.isOnlyChangeInFlight ?? true,
                let view = group.view(of: node)
            else { return false }
            return group.isHealthy(view)
        }
    }

    /// Whether a change of a group is allowed now, with the numbers that prove it.
    ///
    /// - Parameters:
    ///   - asker: the node whose change asks. Its own command does not stand in its way.
    ///   - overrides: the policies that a request knowingly sets aside.
    package func prove(
        _ change: Proof.Change, of node: NodeID, in group: GroupID, askedBy asker: NodeID,
        evidence: Evidence, at moment: Timestamp, overrides: [Request.Override] = []
    ) -> Proof {
        QuorumProver(decider(evidence, at: moment).situation)
            .prove(change, of: node, in: group, askedBy: asker, overrides: overrides)
    }

    /// Whether a request with this refusal would wait for evidence now.
    package func waits(after refusal: Refusal, evidence: Evidence, at moment: Timestamp) -> Bool {
        PendingEvidence(decider(evidence, at: max(at, moment)).situation).isAboutToCome(
            after: refusal)
    }

    /// Rule 4.12: why nothing is done with the node; nil if none of its last copies is missing.
    package func refusalIfLastCopiesAreMissing(on node: NodeID) -> Refusal? {
        ProtectedCopies(decider(Evidence(), at: at).situation).refusalIfLastCopiesAreMissing(
            on: node)
    }

    /// The nodes with the replicas that their groups want, at a moment.
    package func placement(at moment: Timestamp) -> Placement {
        Placement(of: withDerivedSeats, at: moment)
    }

    /// All commands without an outcome, in id order.
    package var outstandingCommands: [(id: CommandID, command: Command)] {
        outstanding.map { (id: $0.id, command: $0.command) }
    }

    /// The commands that a manager publishes again when it takes over. A command from before a restore may
    /// have been carried out long ago. It is left to expire, and then its group is observed.
    package var commandsToRepeat: [(id: CommandID, command: Command)] {
        (outstanding + nodes.values.compactMap { $0.addressCorrection?.outstanding })
            .filter { command in restoredAt.map { command.issued > $0 } ?? true }
            .map { (id: $0.id, command: $0.command) }
    }

    var outstanding: [Outstanding] {
        withDerivedSeats.seats.all.compactMap(\.step.outstanding).sorted { $0.id < $1.id }
    }
}
