package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rule 7.11: can a group do without a voter for a while, and does it have that voter again?
///
/// A stop changes no members, so the majority stays the same size. The other voters must be a healthy
/// majority by themselves. For example, in a group of five with one voter down, one more may stop, because
/// three remain. After that, none may.
package struct StopConditions: RuleComponent {
    package let group: ObservedGroup

    package init(_ group: ObservedGroup) { self.group = group }

    package var situation: Situation { group.situation }

    /// Why the server of the node may not stop now; nil if it may. A change in flight may take
    /// another voter away, so its outcome comes first.
    ///
    /// - Parameter evenIfNeeded: whether a voter that is out already may stop in any case.
    package func refusalToStop(_ node: NodeID, evenIfNeeded: Bool) -> Refusal? {
        // A command in progress for the node itself may give it a vote.
        let isAboutToVote = group.wantedSeats.contains {
            $0.node == node && $0.want == .voter && ($0.step.hasCommand || group.isAddingItself($0))
        }
        if isAboutToVote, let refusal = ObservedGroup(situation, group.id).refusalIfChangeIsInFlight
        {
            return refusal
        }
        guard hasVote(node), !needsEveryVoter,
            let refusal = refusalIfHealthIsUnknown ?? refusalIfNoMajority(without: node)
        else { return nil }
        guard isProvedToBeOut(node) else { return refusal }
        if evenIfNeeded { return nil }
        // The node could return before it is stopped, and the group would then depend on it. So it may not stop.
        return PendingEvidence(situation).isAboutToCome(after: refusal)
            ? refusal : .neededWhenBack(in: group.id, node)
    }

    /// The refusal if the healthy voters beside this one are no majority.
    package func refusalIfNoMajority(without node: NodeID) -> Refusal? {
        let rest = group.healthyVoters.filter { $0 != node }
        let (voters, needed) = (group.voters.count, Proof.quorum(of: group.voters.count))
        return rest.count < needed
            ? .quorumBesidesHeld(in: group.id, node, rest, voters, rest.count, needed) : nil
    }

    /// Whether the engine's own settings ask for so few replicas that each of them is needed.
    package var needsEveryVoter: Bool {
        group.recorded.ownReplicas.map { $0 <= 2 } == true && group.voters.count <= 2
    }

    /// The pause of a group that needs every voter; nil if the group can do without the node.
    package func pause(without node: NodeID) -> Harm? {
        needsEveryVoter && hasVote(node) ? Harm(.pause, kind: "group", names: [group.id.text]) : nil
    }

    /// Whether the group was created after the request, and nothing can be proved for it yet.
    package func isTooYoung(for request: WaitingRequest?) -> Bool {
        request?.isOlder(than: group.id, in: cluster) == true
            && (refusalIfHealthIsUnknown?.code.mayEndWithLaterView == true
                || group.observation?.commitBefore == nil)
    }

    /// Why the view cannot show who is healthy. An engine that changes its members by itself forbids
    /// changes by Muster, but a stop is no such change.
    private var refusalIfHealthIsUnknown: Refusal? {
        group.refusalIfViewIsUnusable.flatMap {
            $0.isOfReconciliation ? group.refusalIfTermIsTooNew : $0
        }
    }

    private func hasVote(_ node: NodeID) -> Bool {
        group.voters.contains(node) || group.recorded.voters.contains(node)
    }

    /// Whether the group is proved to work without the voter already. Being unhealthy is not enough: a
    /// voter that lags, or whose agent is silent or asks a wrong server, may be part of the majority.
    private func isProvedToBeOut(_ node: NodeID) -> Bool {
        let operation = GroupOperation(group)
        guard let latest = operation.freshView, latest.view.confirmed else {
            let isEmpty = nodes.look(node) { known in
                known.blank && known.groups.isEmpty
                    && group.recorded.member(node)?.isOn(known.identity.store) == false
            }
            let hangs = nodes[node]?.problems.contains { $0.code == .serverSilent } == true
            return isEmpty == true || group.ownState(node) == .stopped
                || hangs && operation.condition == .lost
        }
        let reached = group.voters.filter {
            lastContact(with: $0).map { latest.heard.appended - $0 <= policy.lease } ?? false
        }
        if reached.contains(node) { return false }
        // If too few others stay, the node may be coming back just when the group needs it.
        let staying = reached.count {
            nodes[$0]?.stopAnnounced != true && !cluster.isHeld($0, at: now)
        }
        return staying >= Proof.quorum(of: group.voters.count) || group.ownState(node) == .stopped
    }

    // MARK: A second group

    /// Rule 2.8: whether the server of the node may vote with others in a second group beside the known
    /// one. That can be the group that clients use, for example after the wrong one was adopted.
    ///
    /// - Parameter evenIfNeeded: whether a server that has no leader now may stop in any case.
    package func mayVoteInSecondGroup(_ node: NodeID, evenIfNeeded: Bool) -> Bool {
        let isInStrayView = nodes.hasValue { known in
            let members = known.strays.first { $0.group == group.id }?.configuration.members ?? []
            let voters = members.filter { $0.role == .voter }.map(\.node)
            return voters.count > 1 && voters.contains(node)
                && group.ownState(known.identity.node) == .leader
        }
        let hasLeader = group.ownState(node) == .leader || group.ownState(node) == .follower
        return isInStrayView || isLeftBehindWithOthers(node) && (hasLeader || !evenIfNeeded)
    }

    /// Whether the group went on with another history, and left this node and others in the earlier one.
    /// They can go on together until Muster has stopped them, also if they are down just now.
    private func isLeftBehindWithOthers(_ node: NodeID) -> Bool {
        guard !group.recorded.has(node), let store = nodes[node]?.identity.store,
            let own = tombstones[store], own.reason == .external, !own.stopped,
            cluster.breaks.contains(where: { $0.group == group.id && $0.at == own.at })
                || cluster.engineSince == own.at
        else { return false }
        return tombstones.values.contains { other in
            other.node != node && other.reason == .external && other.at == own.at && !other.stopped
        }
    }

    // MARK: Reports after a moment

    /// The voters that still have to report, before a majority beside the node is known to have been
    /// healthy after that moment. Empty if that is known, or if no such majority is healthy at all.
    package func votersWithoutNews(after moment: Timestamp, beside node: NodeID) -> [NodeID] {
        guard hasVote(node), let observation = group.observation,
            refusalIfNoMajority(without: node) == nil
        else { return [] }
        if observation.heard.appended <= moment { return [observation.leader.node] }
        let rest = group.healthyVoters.filter { $0 != node }
        let silent = rest.filter { voter in
            let moment = nodes[voter]?.reportsCount(after: moment) ?? moment
            let own = group.recentOwnReport(of: voter)?.heard ?? evidence.node(voter)?.heard
            return own?.appended ?? .zero <= moment || lastContact(with: voter) ?? .zero <= moment
        }
        return rest.count - silent.count >= Proof.quorum(of: group.voters.count) ? [] : silent
    }

    /// Whether the voter is healthy by reports from after that moment.
    package func isHealthyAgain(_ node: NodeID, since moment: Timestamp) -> Bool {
        guard GroupOperation(group).freshView?.view.confirmed == true,
            group.healthyVoters.contains(node), let contact = lastContact(with: node)
        else { return false }
        return contact > moment
    }

    /// When the leader of the newest view last reached the member; nil if it does not say.
    private func lastContact(with node: NodeID) -> Timestamp? {
        guard let observation = group.observation else { return nil }
        let age = observation.leader.node == node ? .zero : group.view(of: node)?.contactAge
        return age.map { observation.heard.appended - $0 }
    }
}
