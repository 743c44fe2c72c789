package import MusterAllocator
internal import MusterCore
internal import MusterList
package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// What can be the matter with a cluster as a whole.
package enum ClusterCondition: Sendable {
    /// Removals are suspended, because too many nodes are silent.
    case frozen(Refusal)
    /// Enough nodes are heard again. Removals stay suspended until that has lasted for a lease.
    case thawing
    /// Removals are suspended, because the manager itself may be cut off.
    case blind(Refusal)
    case noNodeIsUp
    case noServer
    case paused(Claim)
    case proposals(first: Proposal, others: Int)
    /// A manager should have noticed a silent node at least this long ago.
    case decisionOverdue(by: Duration)
    case sharedAddress(String)
    case avoided(AvoidedNode)
    case diskNearlyFull(NodeID, DiskSpace)
    case diskStaysFull(NodeID, DiskSpace, ReliefChooser.Obstacle)
}

/// Finds the symptoms of automation and placement, and those that concern several nodes at once.
struct ClusterSymptoms {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    /// How long a decision may be due before it is reported as late. A working manager decides
    /// within seconds.
    static let decisionDelayMax: Duration = .seconds(20)

    var symptomsOfSuspendedRemovals: [Symptom] {
        var found: [Symptom] = []
        if let freeze = state.freeze, let refusal = state.refusalIfTooManyAreSilent {
            found.append(
                Symptom(
                    .removalsSuspended,
                    .cluster(freeze.calmSince == nil ? .frozen(refusal) : .thawing),
                    nodes: refusal.nodes,
                    since: freeze.since
                ).blocking([], by: refusal))
        }
        if let blind = state.blind, let refusal = state.refusalIfRemovalsAreSuspended {
            found.append(
                Symptom(
                    .removalsSuspended, .cluster(.blind(refusal)), nodes: refusal.nodes,
                    since: blind.since
                ).blocking([], by: refusal))
        }
        return found
    }

    var symptomsOfAutomationAndAddresses: [Symptom] {
        let noServer =
            state.hasNoServer || state.hasNoRaftGroup
            ? Symptom(.noServer, .cluster(.noServer), .notice) : nil
        return symptomsOfPlacement
            + symptomsOfPauses
            + [noServer ?? symptomOfWaitingProposals, symptomOfOverdueDecision]
            .compactMap(\.self)
            + symptomsOfSharedAddresses
    }

    /// The symptom if no node is up, not counting removed nodes. It is needed when the silent nodes
    /// have no symptoms of their own, for example because none of them is a member yet.
    var symptomIfNoNodeIsUp: Symptom? {
        let nodes = state.nodes.keys.filter { state.membership(of: $0) != .removed }
        guard !nodes.isEmpty, nodes.allSatisfy({ state.nodes[$0]?.agent.isHeard != true }) else {
            return nil
        }
        return Symptom(.nodesSilent, .cluster(.noNodeIsUp), nodes: nodes)
    }

    /// The nodes that placement avoids, and the nearly full disks. An avoided node is only a
    /// notice: if a group needs it, `WorkSymptoms` reports the stuck work.
    private var symptomsOfPlacement: [Symptom] {
        guard state.isPlaced else { return [] }
        let placement = state.placement(at: examined.now)
        let avoided = AvoidedNode.all(state, placement).map {
            Symptom(.nodeAvoided, .cluster(.avoided($0)), .notice, nodes: [$0.node])
        }
        return avoided + SpaceSymptoms(state: state, placement: placement).symptoms
    }

    private var symptomsOfPauses: [Symptom] {
        state.pauses.live(at: examined.now).map { pause in
            Symptom(.paused, .cluster(.paused(pause)), .notice).advising(
                [Advice(ending: pause, on: nil, to: "end this pause")])
        }
    }

    private var symptomOfWaitingProposals: Symptom? {
        let waiting = state.proposals.filter { $0.withheld == nil }
        return waiting.first.map {
            Symptom(
                .approvalWaits, .cluster(.proposals(first: $0, others: waiting.count - 1)), .notice,
                since: $0.since)
        }
    }

    private var symptomOfOverdueDecision: Symptom? {
        let moment = examined.now - Self.decisionDelayMax
        guard moment > state.at else { return nil }
        let input = Input(
            cluster: state.id, source: .dryRun, content: .wake(.liveness), correlation: "")
        let overdue = state.decide(input, evidence: examined.evidence, at: moment).first { event in
            switch event {
            case .node(.suspected), .node(.down): event.subject.node.map(isWatched) ?? true
            case .cluster(.frozen): !state.hasMemberList
            default: false
            }
        }
        return overdue.map { _ in
            let lastHeard = state.nodes.values.filter { $0.agent != .down }.map {
                $0.lastHeard(examined.evidence)
            }.min()
            return Symptom(
                .decisionsLate, .cluster(.decisionOverdue(by: Self.decisionDelayMax)),
                since: lastHeard.map { max($0 + state.lease, state.at) })
        }
    }

    /// A list does not expect heartbeats from every node.
    private func isWatched(_ node: NodeID) -> Bool {
        guard let policy = state.memberList?.policy else { return true }
        return state.nodes[node]?.listing.node?.isWatched(under: policy) ?? false
    }

    /// One symptom for each address that several nodes announce. At most one of them can be right.
    private var symptomsOfSharedAddresses: [Symptom] {
        var nodesByAddress = SortedMap<String, [NodeID]>()
        for (node, nodeState) in state.nodes
        where !nodeState.address.isEmpty && nodeState.agent.isHeard
            && nodeState.listing.departure == nil && nodeState.listing.node?.displacement == nil
        {
            nodesByAddress.update(nodeState.address, default: []) { $0.append(node) }
        }
        return nodesByAddress.filter { $0.value.count > 1 }.map { address, nodes in
            Symptom(.addressWrong, .cluster(.sharedAddress(address)), .notice, nodes: nodes)
        }
    }
}

extension Placement {
    /// The disks that stay nearly full after the moves in progress.
    package var nearlyFullDisks: [(node: NodeID, space: DiskSpace)] {
        hosts.compactMap { node, host in
            guard let disk = host.disk, disk.isNearlyFull, host.replicas > 0 else { return nil }
            return (node, disk.space)
        }
    }
}
