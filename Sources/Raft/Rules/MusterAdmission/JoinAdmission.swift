package import MusterModel
internal import MusterState
package import MusterVerdicts

/// Rules 1.1 to 1.8 and 4.5: may this node join?
///
/// Three things always hold:
///
/// - The join policy limits only automation. The other rules also hold for requests.
/// - Another node that replaces a member has to pass `refusalIfNodeIsUnfit` too. It need not pass
///   `refusalIfRoleIsUnavailable`, which only `Joins` calls.
/// - The rules read the state, and no heartbeats.
///
/// Whether the group can take a new member *now* is a question for `QuorumProver`.
///
/// A new rule for joins belongs here:
///
/// | it is about | add it to |
/// |---|---|
/// | the node, its disk or its address | `refusalIfNodeIsUnfit` |
/// | a setting of the engine | nothing: the agent reports it, and `NewcomerFitness` compares it |
/// | the role that the node wants in a group | `refusalIfRoleIsUnavailable` |
/// | only what automation may do by itself | `refusalByJoinPolicy` |
/// | only clusters that place replicas | `PlacedReplicas.refusalToJoin` in `MusterAllocator` |
///
/// For example, n5 announces the same host and port as the living member n2. The group would get
/// the server of n2 a second time, so n5 is refused, also if an operator asks for it.
///
/// A rule is a function that returns a `Refusal`, or nil if it has no objection. `Joins` calls
/// these functions before a join begins, both for requests and for automation.
package struct JoinAdmission: RuleComponent {
    package let situation: Situation

    package init(_ situation: Situation) { self.situation = situation }

    /// Why the node cannot join, even by request; nil if it can.
    package func refusalIfNodeIsUnfit(_ nodeState: NodeState) -> Refusal? {
        cluster.refusalIfIdentityIsInvalid(nodeState) ?? DataAdoption(cluster)
            .refusalIfExcludedByAdoption(nodeState)
            ?? cluster.refusalIfMemberOnOtherDisk(nodeState.identity)
            ?? refusalIfMemberHasSameAddress(nodeState) ?? refusalIfMemberHasSameDisk(nodeState)
    }

    /// The refusal if the node may join only by request.
    package func refusalByJoinPolicy(_ node: NodeID) -> Refusal? {
        guard situation.hasPolicy else { return nil }
        return policy.joinPolicy == .open || policy.listed.contains(node) ? nil : .notListed(node)
    }

    /// Whether the policy lets automation add the node.
    package func mayJoinAutomatically(_ node: NodeID) -> Bool {
        situation.hasPolicy && refusalByJoinPolicy(node) == nil
    }

    /// The refusal if one of these groups cannot have the node in that role.
    ///
    /// A readonly node stays a learner, so it may not take the only learner slot of a group: no
    /// other node could ever join. A node with the role `replica` is not meant to vote, so it
    /// cannot join if the engine has no learners.
    package func refusalIfRoleIsUnavailable(
        _ role: Role, of node: NodeID, in selection: GroupSelection
    ) -> Refusal? {
        guard role != .voter else { return nil }
        for (group, state) in groups {
            if case .list(let names) = selection, !names.contains(group) { continue }
            guard state.member(node) == nil else { continue }
            let slots = situation.maximumLearners(of: group, for: node)
            if role == .replica, let refusal = refusalIfEngineHasOnlyVoters(in: group, for: node) {
                return refusal
            }
            guard role == .readonly, slots <= 1 else { continue }
            let learners = state.configuration?.members.filter { $0.role == .learner } ?? []
            return .lastLearnerSlot(in: group, learners.map(\.node), slots)
        }
        return nil
    }

    /// Rule 1.8: the refusal if a new member of the group would get a vote, whatever its role is.
    package func refusalIfEngineHasOnlyVoters(in group: GroupID, for node: NodeID) -> Refusal? {
        let capabilities = situation.capabilities(of: group, for: node)
        guard capabilities.learnersMax == 0 || capabilities.votesOnStart else { return nil }
        return .unsupported(in: group, node, "an engine without learners has only voters")
    }

    /// Refuses a node that announces the disk of a running member. Removals are recorded per disk,
    /// so removing either node would remove both.
    private func refusalIfMemberHasSameDisk(_ nodeState: NodeState) -> Refusal? {
        let (node, store) = (nodeState.identity.node, nodeState.identity.store)
        if cluster.isMember(node) { return nil }
        let other = nodes.first {
            $0.value.identity.store == store && $0.value.agent.isHeard && cluster.isMember($0.key)
        }
        return other.map {
            .unsupported(
                node, "\($0.key) has the same disk, \(store); give \(node) an empty data directory")
        }
    }

    private func refusalIfMemberHasSameAddress(_ nodeState: NodeState) -> Refusal? {
        let node = nodeState.identity.node
        if nodeState.address.isEmpty || cluster.isMember(node) { return nil }
        let other = nodes.first {
            nodes.shareAddress(node, $0.key) && $0.value.agent.isHeard && cluster.isMember($0.key)
        }
        return other.map {
            .unsupported(
                node, "\($0.key) has the same address, \(nodeState.address); correct the wrong one")
        }
    }
}
