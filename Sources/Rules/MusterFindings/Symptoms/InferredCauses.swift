internal import MusterCore
package import MusterModel
internal import MusterState

/// A cause that follows from the symptoms of several nodes.
package enum InferredCause: Sendable {
    /// At least half of the members are silent, which rarely has a separate cause on each of them.
    case manySilent(members: Int)
    /// The servers of these pairs run, but have no contact.
    case partition(links: [Link])
    /// A member has started without the data that it had, and automation deals with it.
    case lostData(isBeingRepaired: Bool)

    /// Two nodes, in the order of their names.
    package struct Link: Equatable, Sendable {
        package let ends: [NodeID]
    }
}

/// Finds the causes that no single report names.
struct InferredCauses {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    var all: [Symptom] { [manySilent, partition].compactMap(\.self) + lostData }

    /// Without a manager, the journal still has the nodes as up. So this looks at their heartbeats too.
    private var manySilent: Symptom? {
        let members = state.nodes.filter { state.isMember($0.key) }
        let silent = members.filter { $0.value.liveness != .up || !examined.isHeard($0.key) }.map(
            \.key)
        let unplanned = silent.filter { !state.isHeld($0, at: examined.now) }
        guard unplanned.count * 2 >= members.count, unplanned.count >= 2 else { return nil }
        let lastHeard = unplanned.compactMap { node in
            state.nodes[node].flatMap {
                $0.liveness == .up
                    ? examined.evidence.nodes[node]?.heard.appended : $0.livenessSince
            }
        }
        return Symptom(
            .nodesSilent, .inferred(.manySilent(members: members.count)), nodes: unplanned,
            since: lastHeard.max()
        )
        .asking(for: unplanned.map(Handwork.startAgent))
    }

    private var partition: Symptom? {
        var broken = BrokenLinks()
        for node in state.nodes.keys {
            for other in examined.unreachedMembers(of: node) { broken.add(between: node, other) }
        }
        for (group, health) in examined.health where health.condition == .works {
            guard let leader = state.groups[group]?.leader else { continue }
            for voter in health.runningVoters where !health.participatingVoters.contains(voter) {
                // A leader that is cut off may not learn that it was replaced.
                let isDeposed =
                    voter != leader
                    && examined.evidence.groups[group]?.members[voter]?.own?.state == .leader
                if isDeposed || examined.inspection.isCutOff(voter, in: group) {
                    broken.add(voter, cutOffFrom: leader)
                }
            }
        }
        let (links, nodes) = (broken.links, broken.isolatedNodes)
        if links.isEmpty { return nil }
        let reports = links.flatMap(\.ends).distinct.flatMap { state.nodes[$0]?.problems ?? [] }
            .filter {
                !$0.unreached.isEmpty
            }
        return Symptom(
            .networkPartition, .inferred(.partition(links: links)),
            examined.severity(ofOutageOf: nodes),
            nodes: nodes, since: reports.compactMap(\.since).min())
    }

    /// Where a person has to act on a lost disk, `NodeSymptoms` has a better symptom.
    private var lostData: [Symptom] {
        state.nodes.compactMap { node, known in
            guard known.liveness == .up,
                state.mustRejoinAsNewMember(known) || state.waitsToRejoin(node),
                state.refusalIfWrongData(of: node) == nil,
                examined.advice(on: .disk(node)).isEmpty
            else { return nil }
            let isBeingRepaired = state.seats.all.contains {
                $0.node == node && state.isInProgress($0)
            }
            return Symptom(
                .diskLost, .inferred(.lostData(isBeingRepaired: isBeingRepaired)), nodes: [node],
                since: known.started
            ).advising(isBeingRepaired ? [] : repair(of: node))
        }
    }

    /// The request that goes on without the lost data; empty if none would be accepted.
    private func repair(of node: NodeID) -> [Advice] {
        guard state.changes[node] == nil, state.nodes[node]?.drained == nil else { return [] }
        let request =
            state.allocation.movesReplicasIndividually
            ? Advice(
                .drain(node: node), to: "move its replicas to other nodes if that data is gone")
            : Advice(.replace(node: node, with: node), to: "let it join again if that data is gone")
        return [request].filter(examined.wouldBeAccepted)
    }
}
