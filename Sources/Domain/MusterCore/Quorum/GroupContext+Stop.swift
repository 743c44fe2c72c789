internal import MusterModel

// Rule 7.11: whether a group can do without a voter for a while, and whether it has it again.
extension GroupContext {
    /// The refusal if the healthy voters beside this one are no majority.
    func shortage(without node: NodeID) -> Refusal? {
        let rest = healthyVoters.filter { $0 != node }
        let needed = Proof.quorum(of: voters.count)
        return rest.count < needed
            ? .quorumBesidesHeld(in: group, node, rest, voters.count, rest.count, needed) : nil
    }

    /// Why the server of the node may not stop now; nil if it may. A change in flight may take
    /// another voter away, so its outcome comes first.
    ///
    /// - Parameter evenIfNeeded: whether a voter that is out already may stop in any case.
    func refuseStop(of node: NodeID, evenIfNeeded: Bool) -> Refusal? {
        // Its own command may give it a vote.
        let isComing = seats.contains {
            $0.node == node && $0.want == .voter && ($0.step.hasCommand || isAddingItself($0))
        }
        if isComing, let busy = GroupContext(decider, group, mover: nil).busy { return busy }
        guard hasVote(node), !neverSparesVoter, let refusal = unprovable ?? shortage(without: node)
        else { return nil }
        guard hasNoVote(from: node) else { return refusal }
        if evenIfNeeded { return nil }
        // It may come back, give the group a majority, and be stopped only then.
        return PendingEvidence(decider).isAboutToCome(after: refusal)
            ? refusal : .neededWhenBack(in: group, node)
    }

    /// Rule 2.8: whether the server of the node may vote with others in a second group beside the known
    /// one. That can be the group that clients use, for example after the wrong one was adopted.
    ///
    /// - Parameter evenIfNeeded: whether a server that has no leader now may stop in any case.
    func mayVoteInSecondGroup(_ node: NodeID, evenIfNeeded: Bool) -> Bool {
        let isInStrayView = nodes.hasValue { known in
            let members = known.strays.first { $0.group == group }?.configuration.members ?? []
            let voters = members.filter { $0.role == .voter }.map(\.node)
            return voters.count > 1 && voters.contains(node)
                && ownState(known.identity.node) == .leader
        }
        let hasLeader = ownState(node) == .leader || ownState(node) == .follower
        return isInStrayView || isLeftWithOthers(node) && (hasLeader || !evenIfNeeded)
    }

    /// Whether the group went on with another history, and left this node and others in the earlier one.
    /// They can go on together until Muster has stopped them, also if they are down just now.
    private func isLeftWithOthers(_ node: NodeID) -> Bool {
        guard !register.has(node), let store = nodes[node]?.identity.store,
            let own = cluster.tombstones[store], own.reason == .external, !own.stopped,
            cluster.breaks.contains(where: { $0.group == group && $0.at == own.at })
                || cluster.engineSince == own.at
        else { return false }
        return cluster.tombstones.values.contains { other in
            other.node != node && other.reason == .external && other.at == own.at && !other.stopped
        }
    }

    /// Why the view cannot show who is healthy. A stop changes no members, so the engine may do that.
    private var unprovable: Refusal? { unusable.flatMap { $0.isOfReconciliation ? tooEarly : $0 } }

    private func hasVote(_ node: NodeID) -> Bool {
        voters.contains(node) || register.voters.contains(node)
    }

    /// Whether the engine's own settings ask for so few replicas that each of them is needed.
    var neverSparesVoter: Bool { register.ownReplicas.map { $0 <= 2 } == true && voters.count <= 2 }

    /// The pause of such a group; nil if it can do without the node.
    func pause(without node: NodeID) -> Harm? {
        neverSparesVoter && hasVote(node) ? Harm(.pause, kind: "group", names: [group.text]) : nil
    }

    /// Whether the group was created after the request, and nothing can be proved for it yet.
    func isTooYoung(for request: WaitingRequest?) -> Bool {
        request?.isOlder(than: group, in: cluster) == true
            && (unprovable?.code.isOfView == true || observation?.commitBefore == nil)
    }

    /// The voters that have to report before a majority beside the node is known to have been healthy
    /// after that moment; empty if that is known, or if no such majority is healthy at all.
    func votersWithoutNews(after moment: Timestamp, beside node: NodeID) -> [NodeID] {
        guard hasVote(node), let observation, shortage(without: node) == nil else { return [] }
        if observation.heard.appended <= moment { return [observation.leader.node] }
        let rest = healthyVoters.filter { $0 != node }
        let silent = rest.filter { voter in
            let moment = nodes[voter]?.reportsCount(after: moment) ?? moment
            let own = recentOwnReport(of: voter)?.heard ?? evidence.node(voter)?.heard
            return own?.appended ?? .zero <= moment || lastContact(with: voter) ?? .zero <= moment
        }
        return rest.count - silent.count >= Proof.quorum(of: voters.count) ? [] : silent
    }

    /// Whether the voter is proved to be out already. That is more than unhealthy: one that lags,
    /// or whose agent is silent or asks a wrong server, may be part of the majority.
    private func hasNoVote(from node: NodeID) -> Bool {
        guard let latest = freshView, latest.view.confirmed else {
            let isEmpty = nodes.look(node) { known in
                known.blank && known.groups.isEmpty
                    && register.member(node)?.isOn(known.identity.store) == false
            }
            let hangs = nodes[node]?.problems.contains { $0.code == .serverSilent } == true
            return isEmpty == true || ownState(node) == .stopped || hangs && condition == .lost
        }
        let reached = voters.filter {
            lastContact(with: $0).map { latest.heard.appended - $0 <= policy.lease } ?? false
        }
        if reached.contains(node) { return false }
        // Otherwise it may be coming back just when the group needs it.
        let staying = reached.count {
            nodes[$0]?.stopAnnounced != true && !cluster.isHeld($0, at: now)
        }
        return staying >= Proof.quorum(of: voters.count) || ownState(node) == .stopped
    }

    /// Whether the voter is healthy by reports from after that moment.
    func hasAgain(_ node: NodeID, since moment: Timestamp) -> Bool {
        guard freshView?.view.confirmed == true, healthyVoters.contains(node),
            let contact = lastContact(with: node)
        else { return false }
        return contact > moment
    }

    /// When the leader of the newest view last reached the member; nil if it does not say.
    private func lastContact(with node: NodeID) -> Timestamp? {
        guard let observation else { return nil }
        let age = observation.leader.node == node ? .zero : view(of: node)?.contactAge
        return age.map { observation.heard.appended - $0 }
    }
}
