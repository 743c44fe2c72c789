internal import MusterCore
package import MusterModel
internal import MusterState

/// A cause that no agent reports, and that Muster concludes from the state of the nodes.
package enum InferredCause: Sendable {
    /// At least half of the members are silent. So many silent members usually have a common cause.
    case manySilent(members: Int)
    /// The servers of these pairs run, but have no contact.
    case partition(links: [Link])
    /// A member has started without the data that it had. `isBeingRepaired` says whether a change
    /// or move is working on one of its seats, and each of its groups has the majority for that.
    case lostData(isBeingRepaired: Bool)
    /// Only the agents have started without the data. Their servers still work with it.
    case misplacedAgents

    /// Two nodes, in the order of their names.
    package struct Link: Equatable, Sendable {
        package let ends: [NodeID]
    }
}

/// Finds the causes that no single report names.
struct InferredCauses {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    var all: [Symptom] {
        [symptomOfManySilentMembers, symptomOfPartition, symptomOfMisplacedAgents].compactMap(
            \.self) + symptomsOfLostData
    }

    /// The symptom if at least half of the members, and at least two, are silent without being
    /// held. Heartbeats are checked as well as the recorded liveness, because nobody records a
    /// node's silence while no manager runs.
    private var symptomOfManySilentMembers: Symptom? {
        let members = state.nodes.filter { state.isMember($0.key) }
        let silent = members.filter { !$0.value.agent.isHeard || !examined.isHeard($0.key) }.map(
            \.key)
        let silentWithoutHold = silent.filter { !state.isHeld($0, at: examined.now) }
        guard silentWithoutHold.count * 2 >= members.count, silentWithoutHold.count >= 2 else {
            return nil
        }
        let lastHeard = silentWithoutHold.compactMap { node in
            state.nodes[node].flatMap {
                $0.agent.isHeard
                    ? examined.evidence.nodes[node]?.heard.appended : $0.startOfOutage
            }
        }
        return Symptom(
            .nodesSilent, .inferred(.manySilent(members: members.count)), nodes: silentWithoutHold,
            since: lastHeard.max()
        )
        .asking(for: silentWithoutHold.map(Handwork.startAgent))
    }

    private var symptomOfPartition: Symptom? {
        var brokenLinks = BrokenLinks()
        // A leader notices the loss of a voter well before an agent reports the broken link.
        var lossesOfContact: [Timestamp?] = []
        for node in state.nodes.keys {
            for other in examined.unreachedMembers(of: node) {
                brokenLinks.add(between: node, other)
            }
        }
        for (group, health) in examined.health where health.condition == .works {
            guard let leader = state.groups[group]?.leader else { continue }
            for voter in health.runningVoters where !health.participatingVoters.contains(voter) {
                // A leader that is cut off may not learn that it was replaced.
                let isDeposed =
                    voter != leader
                    && examined.evidence.groups[group]?.members[voter]?.own?.state == .leader
                if isDeposed || examined.inspection.isCutOff(voter, in: group) {
                    brokenLinks.add(voter, cutOffFrom: leader)
                    lossesOfContact.append(
                        examined.evidence.groups[group]?.members[voter]?.outOfContactSince)
                }
            }
        }
        let (links, nodes) = (brokenLinks.links, brokenLinks.isolatedNodes)
        if links.isEmpty { return nil }
        let reports = links.flatMap(\.ends).distinct.flatMap { state.nodes[$0]?.problems ?? [] }
            .filter {
                !$0.unreached.isEmpty
            }
        return Symptom(
            .networkPartition, .inferred(.partition(links: links)),
            examined.severity(ofOutageOf: nodes),
            nodes: nodes, since: (reports.map(\.since) + lossesOfContact).compactMap(\.self).min())
    }

    private var symptomOfMisplacedAgents: Symptom? {
        let nodes = state.nodes.filter { node, nodeState in
            !nodeState.problems.isEmpty
                && state.groups(of: node).contains { examined.hasServerOnEarlierDisk(node, in: $0) }
        }.map(\.key)
        if nodes.isEmpty { return nil }
        return Symptom(
            .diskLost, .inferred(.misplacedAgents), nodes: nodes,
            since: nodes.compactMap { state.nodes[$0]?.started }.min())
    }

    /// The nodes that have lost their data, except those for which `NodeSymptoms` already tells the
    /// operator what to do. Nodes for which no request helps share a symptom.
    private var symptomsOfLostData: [Symptom] {
        let symptoms = state.nodes.values.compactMap(symptomOfLostData)
        let stranded = symptoms.filter(\.needsEarlierDisk).flatMap(\.nodes) + strandedOnOtherDisks
        guard stranded.count > 1 else { return symptoms }
        let shared = Symptom(
            .diskLost, .inferred(.lostData(isBeingRepaired: false)), nodes: stranded.sorted(),
            since: stranded.compactMap { state.nodes[$0]?.started }.min())
        return [shared] + symptoms.filter { !$0.needsEarlierDisk }
    }

    /// The members whose new disk is not empty, for example because their server has tried to start on it.
    private var strandedOnOtherDisks: [NodeID] {
        state.nodes.filter { node, nodeState in
            nodeState.agent.isHeard && nodeState.strays.isEmpty
                && state.refusalIfWrongData(of: node)?.code == .storeChanged
                && examined.advice(on: .node(node)).isEmpty
        }.map(\.key)
    }

    private func symptomOfLostData(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard nodeState.agent.isHeard,
            state.disk(of: nodeState).needsRejoin || state.waitsToRejoin(node)
                || state.awaitsReplicasOfLostDisk(node),
            state.refusalIfWrongData(of: node) == nil,
            examined.advice(on: .disk(node)).isEmpty
        else { return nil }
        let hasLostGroup = state.groups(of: node).contains {
            examined.health[$0]?.isInOutage == true
        }
        let isBeingRepaired =
            !hasLostGroup && state.seats.all.contains { $0.node == node && state.isInProgress($0) }
        return Symptom(
            .diskLost, .inferred(.lostData(isBeingRepaired: isBeingRepaired)), nodes: [node],
            since: nodeState.started
        ).advising(isBeingRepaired ? [] : adviceOnLostData(of: node))
    }

    /// The request that repairs the node's groups without the lost data; empty if a manager would
    /// refuse that request.
    private func adviceOnLostData(of node: NodeID) -> [Advice] {
        guard state.changes[node] == nil, state.nodes[node]?.drained == nil else { return [] }
        let request =
            state.isPlaced
            ? Advice(
                .drain(node: node), to: "move its replicas to other nodes if that data is gone")
            : Advice(.replace(node: node, with: node), to: "let it join again if that data is gone")
        return [request].filter(examined.wouldBeAccepted)
    }
}

extension Symptom {
    /// Whether a node has lost its data, and Muster can do nothing about it.
    fileprivate var needsEarlierDisk: Bool {
        guard case .inferred(.lostData(isBeingRepaired: false)) = condition else { return false }
        return advice.isEmpty
    }
}
