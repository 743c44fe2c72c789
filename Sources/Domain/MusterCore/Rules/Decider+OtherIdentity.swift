package import MusterModel

// Rule 1.10: a request can make the cluster accept the identity of a node's data, for example after a
// restored backup. It is refused while the present cluster works.

extension Decider {
    /// The identity that a request wants the cluster to accept; nil if it has that identity already.
    func otherIdentity(of node: NodeID) throws(Obstacle) -> EngineIdentity? {
        guard let known = nodes[node],
            cluster.isMember(node) || cluster.isLeftBehind(known) || !known.strays.isEmpty
                || cluster.isAbandoned && foreignness(known) != nil
        else {
            throw Obstacle(.notMember(node))
        }
        guard let own = known.engine else {
            if cluster.isMember(node) || !known.strays.isEmpty { return nil }
            let reason = "its agent has not reported the identity of its data; restart the agent"
            throw Obstacle(.unsupported(node, reason))
        }
        if own == cluster.engine { return nil }
        let proofs = groups.keys.compactMap { majority(of: $0, against: node, own) }
        // Nodes that the last such request has left behind can take the cluster back.
        let returning = nodes.values.count {
            $0.engine == own && cluster.isLeftBehind($0) && isHeard($0)
        }
        if let first = proofs.first, let refusal = first.refusal, returning < first.healthy.count {
            throw Obstacle(refusal, proofs)
        }
        return own
    }

    /// The proof that the group works with the data of the present cluster; nil if it does not.
    private func majority(
        of group: GroupID, against node: NodeID, _ own: EngineIdentity
    ) -> Proof? {
        let context = GroupContext(self, group, mover: nil)
        let running = context.runningVoters
        var proof = context.proof(.start, of: node)
        if running.isEmpty || running.count < Int(proof.needed) { return nil }
        proof.healthy = running
        proof.healthyAfter = UInt32(running.count)
        proof.refusal = Refusal.foreignToMajority(
            in: group, node, running, own.recoveryEpoch, proof.voters.count, own.cluster)
        return proof
    }

    /// The refusal if the node has the data that the cluster had before; nil otherwise. `foreignness`
    /// tells only if the node has reported the identity of its data.
    func earlierData(_ known: NodeState) -> Refusal? {
        cluster.isLeftBehind(known) ? Refusal.earlierData(known.identity.node) : nil
    }

    private func isHeard(_ known: NodeState) -> Bool {
        known.liveness == .up
            && now - known.lastHeard(evidence) <= limits.lease
    }
}

extension GroupContext {
    /// The voters whose servers run with the data of the present cluster, whether or not they have
    /// a leader at this moment.
    var runningVoters: [NodeID] {
        members.filter { view in
            let node = view.member.node
            guard view.member.role == .voter, let known = nodes[node], known.conflict == nil,
                view.member.isOn(known.identity.store), isHeard(node), isRunning(node),
                let own = seen.own(node), now - own.heard.appended <= policy.lease
            else { return false }
            return decider.foreignness(known) == nil && !cluster.hasOnlyEarlierData(known)
        }.map(\.member.node)
    }
}

extension ClusterState {
    /// The members that do not count any more if the cluster accepts that identity: they have other
    /// data, or have not reported the identity of theirs.
    package func members(without identity: EngineIdentity) -> [NodeID] {
        nodes.filter { isMember($0) && $1.engine != identity }.map(\.key)
    }

    /// Whether nothing but its identity is known of the cluster, and no living node has its data. An
    /// agent that watched the wrong server may have been the first to name the identity.
    package var isAbandoned: Bool {
        engine != nil && groups.isEmpty && !isOwnDataAlive
    }

    /// Whether a node that never reported the identity of its data has that from before the last
    /// acceptance: it has not started since, and no living node has the accepted data.
    fileprivate func hasOnlyEarlierData(_ known: NodeState) -> Bool {
        guard let engineSince, known.engine == nil, known.started < engineSince else {
            return false
        }
        return !isOwnDataAlive
    }

    private var isOwnDataAlive: Bool {
        nodes.hasValue { $0.engine == engine && $0.liveness == .up }
    }

    /// Whether the members of a group are not known again since the cluster accepted the identity of
    /// other data.
    var isUnseenSinceAcceptance: Bool {
        engineSince != nil && !unseenGroups.isEmpty
    }

    /// The groups that nobody has reported since then.
    var unseenGroups: [GroupID] { unusualGroups { $0.isUnseen } }

    /// Whether the node left its groups because the cluster accepted the identity of other data. It
    /// still has the earlier data, so it is neither stopped nor cleared.
    ///
    /// A node that has not started since then, and never reported an identity, has the earlier one, unless it is empty.
    func isLeftBehind(_ known: NodeState) -> Bool {
        guard let engineSince, let tombstone = tombstones[known.identity.store],
            !known.blank || !known.groups.isEmpty
        else { return false }
        return tombstone.reason == .external && tombstone.at >= engineSince
            && (known.engine.map { $0 != engine } ?? (known.started < engineSince))
    }
}

extension ConfigurationVersion {
    /// Lower than every version that an engine reports.
    static let unseen = ConfigurationVersion(term: Term(0), index: LogIndex(0))
}

extension GroupState {
    /// Whether nobody has reported the group since the cluster accepted other data. Not inlined:
    /// the optimizer of Swift 6.3.1 crashes on this comparison within a borrowed value.
    @inline(never)
    fileprivate var isUnseen: Bool { leader == nil && configuration?.version == .unseen }
}
