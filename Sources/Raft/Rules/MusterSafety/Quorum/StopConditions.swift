package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.11: can a group keep its majority while one voter is stopped, and is that voter healthy
/// again afterwards?
///
/// A stop changes no members, so the majority stays the same size. The other voters must be a
/// healthy majority by themselves. For example, in a group of five with one voter down, one more
/// may stop, because three remain. After that, none may.
package struct StopConditions: RuleComponent {
    package let group: ObservedGroup

    package init(_ group: ObservedGroup) { self.group = group }

    package var situation: Situation { group.situation }

    /// Why the node's server may not stop now; nil if it may. A membership change in flight
    /// prevents the stop, because it may remove another voter.
    ///
    /// - Parameter allowIfAlreadyDown: allows stopping a voter that is already unavailable, even if
    ///   the others are no healthy majority.
    package func refusalToStop(_ node: NodeID, allowIfAlreadyDown: Bool) -> Refusal? {
        // A node that is no voter yet may become one through a command in progress. That command
        // outlives a join that was cancelled, whose seat wants no voter any more.
        let isAboutToVote = group.wantedSeats.contains {
            $0.node == node && ($0.want == .voter || $0.step.name.isEntry)
                && ($0.step.hasCommand || group.mayAddItselfAsVoter($0))
        }
        if isAboutToVote, let refusal = ObservedGroup(situation, group.id).refusalIfChangeIsInFlight
        {
            return refusal
        }
        guard hasVote(node), !needsEveryVoter,
            let refusal = refusalIfHealthIsUnknown ?? refusalIfNoMajority(without: node)
        else { return nil }
        guard isProvedUnavailable(node) else { return refusal }
        if allowIfAlreadyDown { return nil }
        // The voter is unavailable now, but could recover before it is stopped. The majority would
        // then depend on it, so refuse.
        return PendingEvidence(situation).expectsReportsSoon(after: refusal)
            ? refusal : .neededWhenBack(in: group.id, node)
    }

    /// The refusal if the healthy voters other than `node` are not a majority, or are cut off from
    /// each other.
    package func refusalIfNoMajority(without node: NodeID) -> Refusal? {
        let remaining = group.healthyVoters.filter { $0 != node }
        let (voters, needed) = (group.voters.count, Proof.quorum(of: group.voters.count))
        return remaining.count < needed
            ? .quorumBesidesHeld(in: group.id, node, remaining, voters, remaining.count, needed)
            : VoterLinks(group).refusalIfNoLeaderCanBeElected(without: node, needed: needed)
    }

    /// Whether the group is configured in the engine with only one or two replicas, so that it can
    /// never spare a voter.
    package var needsEveryVoter: Bool {
        group.recordedState.ownReplicas.map { $0 <= 2 } == true && group.voters.count <= 2
    }

    /// Describes the outage that stopping the node causes in a group of one or two replicas; nil
    /// for other groups, or if the node is no voter.
    package func unavoidableOutage(without node: NodeID) -> Harm? {
        needsEveryVoter && hasVote(node) ? Harm(.pause, kind: "group", names: [group.id.text]) : nil
    }

    /// Whether the group was created after the request was made, and its leader has not yet
    /// reported enough to show which voters are healthy.
    package func isNewGroupWithUnknownHealth(for request: WaitingRequest?) -> Bool {
        guard let request, request.predatesCreation(of: group.id, in: cluster) else { return false }
        // A group that was created again may have existed for long under the record of its predecessor.
        return !cluster.breaks.contains { $0.group == group.id && $0.at >= request.since }
            && (refusalIfHealthIsUnknown?.code.mayClearWithNextReport == true
                || group.latestLeaderReport?.commitBefore == nil)
    }

    /// The refusal if the leader's report cannot show which voters are healthy. A report is also
    /// refused as unusable if the engine manages its own members, or if a partly failed leader cannot
    /// change them. Those refusals are ignored here, because a stop changes no members.
    private var refusalIfHealthIsUnknown: Refusal? {
        guard let refusal = group.refusalIfViewIsUnusable else { return nil }
        let isOfFailedLeader =
            refusal.code == .changeNotPermitted
            && group.leader.flatMap { nodes[$0.node] }?.serverFailure?.extent == .service
        return refusal.isOfReconciliation || isOfFailedLeader
            ? group.refusalIfTermIsTooNew : refusal
    }

    private func hasVote(_ node: NodeID) -> Bool {
        group.voters.contains(node) || group.recordedState.voters.contains(node)
    }

    /// Whether reports prove that the voter does not contribute to the majority now. Being
    /// unhealthy is no proof: a voter that lags, or whose agent is silent, may still be needed for
    /// commits.
    private func isProvedUnavailable(_ node: NodeID) -> Bool {
        let availability = GroupAvailability(group)
        guard let latest = availability.freshLeaderReport, latest.view.confirmed else {
            let isEmpty = nodes.look(node) { nodeState in
                nodeState.content == .nothing
                    && group.recordedState.member(node)?.isOn(nodeState.identity.store) == false
            }
            let hangs = nodes[node]?.serverFailure?.hangs == true
            return isEmpty == true || group.selfReportedState(node) == .stopped
                || hangs && availability.condition == .lost
        }
        let reached = group.voters.filter {
            lastContact(with: $0).map { latest.heard.appended - $0 <= policy.lease } ?? false
        }
        if reached.contains(node) { return false }
        // The leader does not reach the node, but the node may reconnect. So require a majority of
        // other voters that will stay up, or a report that the node's server is stopped.
        let staying = reached.count {
            nodes[$0]?.stopAnnounced != true && !cluster.isHeld($0, at: now)
        }
        return staying >= Proof.quorum(of: group.voters.count)
            || group.selfReportedState(node) == .stopped
    }

    // MARK: Split groups

    /// Rule 2.8: whether the node may be a voter in a second group that has split off from the
    /// recorded group. Clients may be using the second group, so stopping the node could cause an
    /// outage.
    ///
    /// - Parameter allowIfAlreadyDown: allows stopping an excluded server that has no leader now.
    package func mayVoteInSplitGroup(_ node: NodeID, allowIfAlreadyDown: Bool) -> Bool {
        let isInStrayView = nodes.hasValue { nodeState in
            let members =
                nodeState.strays.first { $0.group == group.id }?.configuration.members ?? []
            let voters = members.filter { $0.role == .voter }.map(\.node)
            return voters.count > 1 && voters.contains(node)
                && group.selfReportedState(nodeState.identity.node) == .leader
        }
        let hasLeader =
            group.selfReportedState(node) == .leader || group.selfReportedState(node) == .follower
        return isInStrayView
            || wasExcludedTogetherWithOthers(node) && (hasLeader || !allowIfAlreadyDown)
    }

    /// Whether a forced recovery or an adoption of other data has excluded this node together with
    /// other nodes. Those nodes can form a quorum of their own until Muster has stopped them.
    private func wasExcludedTogetherWithOthers(_ node: NodeID) -> Bool {
        guard !group.recordedState.has(node), let store = nodes[node]?.identity.store,
            let tombstone = tombstones[store], tombstone.reason == .external, !tombstone.stopped,
            cluster.breaks.contains(where: { $0.group == group.id && $0.at == tombstone.at })
                || cluster.engineSince == tombstone.at
        else { return false }
        return tombstones.values.contains { other in
            other.node != node && other.reason == .external && other.at == tombstone.at
                && !other.stopped
        }
    }

    // MARK: Reports after a moment

    /// The voters whose reports are still needed to show that a majority without `node` was healthy
    /// after `moment`. Empty if that is already shown, or if there is no such majority.
    package func votersYetToReport(after moment: Timestamp, beside node: NodeID) -> [NodeID] {
        guard hasVote(node), let latestLeaderReport = group.latestLeaderReport,
            refusalIfNoMajority(without: node) == nil
        else { return [] }
        if latestLeaderReport.heard.appended <= moment { return [latestLeaderReport.leader.node] }
        let remaining = group.healthyVoters.filter { $0 != node }
        let silent = remaining.filter { voter in
            let moment = nodes[voter]?.earliestUsableReportTime(after: moment) ?? moment
            let selfReport = group.recentSelfReport(of: voter)?.heard ?? evidence.node(voter)?.heard
            return selfReport?.appended ?? .zero <= moment
                || lastContact(with: voter) ?? .zero <= moment
        }
        return remaining.count - silent.count >= Proof.quorum(of: group.voters.count) ? [] : silent
    }

    /// Whether the voter is healthy, and the leader has had contact with it after `moment`.
    package func isHealthyAgain(_ node: NodeID, since moment: Timestamp) -> Bool {
        guard GroupAvailability(group).freshLeaderReport?.view.confirmed == true,
            group.healthyVoters.contains(node), let contact = lastContact(with: node)
        else { return false }
        return contact > moment
    }

    /// When the leader last had contact with the member; nil if the leader does not report that.
    private func lastContact(with node: NodeID) -> Timestamp? {
        guard let latestLeaderReport = group.latestLeaderReport else { return nil }
        let age = latestLeaderReport.leader.node == node ? .zero : group.view(of: node)?.contactAge
        return age.map { latestLeaderReport.heard.appended - $0 }
    }
}
