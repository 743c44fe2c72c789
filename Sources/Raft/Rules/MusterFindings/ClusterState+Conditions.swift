package import MusterModel
package import MusterState
package import MusterVerdicts

// Conditions that both the searches for symptoms and the tables of nodes and groups need.

extension ClusterState {
    /// The running members on which a copy of a protected group lags, although other copies work.
    package var nodesWithLaggingCopies: [NodeID] {
        let running = nodes.filter { $0.value.agent.isHeard && isMember($0.key) }
        return running.flatMap { $0.value.inventory?.protected ?? [] }
            .filter { $0.lacksCopies && !$0.copies.isEmpty }.flatMap(\.behind).distinct
            .filter { node in running.contains { $0.key == node } }
    }

    /// Whether the node's agent is up and reports that its server does not answer. False for a
    /// removed node, which needs no server.
    package func isServerDown(on node: NodeID) -> Bool {
        guard let nodeState = nodes[node], nodeState.agent.isHeard else { return false }
        return nodeState.problems.present.contains {
            $0.code == .serverDown || $0.code == .serverSilent
        }
            && membership(of: node) != .removed
    }

    /// Whether an alarm of the engine keeps clients from writing.
    package var refusesWrites: Bool {
        nodes.contains { $0.value.problems.contains(where: \.refusesWrites) && isMember($0.key) }
    }

    /// The nodes whose reports of protected groups count.
    var nodesWithValidInventory: [NodeState] {
        nodes.values.filter { $0.agent.isHeard && tombstones[$0.identity.store] == nil }
    }

    /// Whether the cluster has nodes, but all their disks are empty and no group has been observed.
    package var hasNoServer: Bool {
        !nodes.isEmpty && groups.values.allSatisfy { $0.configuration == nil && $0.leader == nil }
            && nodes.values.allSatisfy(\.content.wasEmptyAtStart) && !hasMemberList
    }

    /// Whether Muster waits for Raft groups, although no node has ever mentioned an engine.
    package var hasNoRaftGroup: Bool {
        !hasMemberList && !nodes.isEmpty && groups.isEmpty && engine == nil && breaks.isEmpty
            && !nodes.hasValue { !$0.groups.isEmpty || $0.engine != nil || !$0.problems.isEmpty }
    }

    /// The protected groups of users that lose a copy when the node is removed.
    package func userGroupsLosingCopy(ifRemoving node: NodeID) -> [ProtectedGroups] {
        protectedGroups(on: node).filter { !$0.outlivesRemoval && !$0.belongsToEngine }
    }

    /// Whether the node's server is stopped on purpose: on a new disk, Muster starts the server
    /// only when the node gets its first replica.
    func waitsForFirstReplica(_ node: NodeID) -> Bool {
        guard isPlaced, let nodeState = nodes[node], nodeState.content.wasEmptyAtStart
        else { return false }
        let hasFailedToStart = seats.all.contains {
            $0.node == node && $0.step.name == .start && $0.step.attempt > 1
        }
        // `blank` is from the agent's start. Only a server that has run since reports copies of its own.
        let hasRun = nodeState.inventory?.protected.contains { $0.isOn(node) } ?? false
        if hasFailedToStart || hasRun { return false }
        return !groups(of: node).contains { group in
            isVoter(node, in: group)
                && groups[group]?.member(node)?.isOn(nodeState.identity.store) == true
        }
    }

    /// Whether the node replaces its earlier disk, and Muster is about to start its server.
    func waitsToRejoin(_ node: NodeID) -> Bool {
        guard let change = changes[node], change.kind == .replace, change.isInPlace,
            !change.isStalled, nodes[node]?.content.wasEmptyAtStart == true
        else { return false }
        return seats.of(.change(node)).contains {
            [.seed, .start, .learner].contains($0.step.name) && $0.step.attempt == 1
        }
    }

    /// Whether the groups have dropped the node's lost disk, and Muster is about to start it on the new one.
    func awaitsReplicasOfLostDisk(_ node: NodeID) -> Bool {
        nodes[node]?.refused?.code == .storeChanged && waitsForFirstReplica(node)
            && seats.all.contains { $0.node == node && isInProgress($0) }
    }

    /// Whether a change is bringing the node in, and has so far made it only a learner.
    package func isJoiningWithoutVote(_ node: NodeID) -> Bool {
        let groups = groups(of: node)
        return !groups.isEmpty && !groups.contains { isVoter(node, in: $0) }
            && changes.hasValue {
                [.join, .replace].contains($0.kind) && $0.joiningNode.node == node
            }
    }

    /// Whether the removal of the node is pending or in progress.
    func isBeingRemoved(_ node: NodeID) -> Bool {
        nodes[node]?.removal != nil || changes[node]?.kind.isRemoval == true
    }
}

extension GroupHealth {
    /// The health of a working group as its clients notice it: a voter counts even if it is held, or if
    /// its agent is silent. Nil if the group is not known to work.
    package var countingParticipatingVoters: GroupHealth? {
        let code = refusalIfReportIsUnusable?.code
        guard condition == .works, code != .foreign else { return nil }
        var health = self
        health.healthy = participatingVoters
        // These refusals mean that the report is too old for a safety proof. The report is still
        // recent enough to show that the group works.
        if code == .stale || code == .noLeader { health.refusalIfReportIsUnusable = nil }
        return health
    }
}

extension NodeProblem {
    var refusesWrites: Bool { code == .noSpace || blocksWrites }
}

extension Wait {
    /// Whether a replica waits because no node can take it.
    package var lacksNode: Bool { if case .noTarget = reason { true } else { false } }
}

extension NodeState {
    /// For a silent node, when it was last heard. A failure that its agent had reported until then is part of the same outage.
    var startOfOutage: Timestamp {
        let silence = onsets?.silence ?? livenessSince
        return min(serverFailure?.since ?? silence, silence)
    }
}
