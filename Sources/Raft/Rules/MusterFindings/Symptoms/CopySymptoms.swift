internal import MusterCore
package import MusterModel
internal import MusterSafety
internal import MusterState
internal import MusterVerdicts

/// What can be the matter with the groups that the engine places itself.
package enum CopyCondition: Sendable {
    case engineGroupAtRisk(EngineGroupHealth)
    case engineGroupTooSmall(EngineGroupHealth)
    /// One of the engine's own groups counts a server that takes no part, and that is no member for Muster.
    case unmanagedServerIsMissing(NodeID, from: EngineGroupHealth, isEmpty: Bool)
    /// Muster has removed the node, but one of the engine's own groups has no majority without its server.
    case removedServerIsNeeded(NodeID)
    /// The engine has assigned these groups fewer copies than they want.
    case unplaced([ProtectedGroups])
    /// These groups have fewer working copies than they need.
    case tooFewKeepUp([ProtectedGroups])
    /// These groups have the working copies that they need, but further copies lag.
    case behind([ProtectedGroups])
    case unproved([ProtectedGroups])
    case lastCopyOnEarlierDisk(Refusal, hasRunOnNewDisk: Bool)
    /// - Parameter isUnstable: whether the node gets no replica because it has lost contact too often.
    case awaitUnstartedServer(NodeID, [ProtectedGroups], isUnstable: Bool)
    /// These groups cannot work without the node, and its server is down.
    case unavailable(NodeID, [ProtectedGroups])
    /// These groups will lose a copy, because the node is being removed.
    case leaveWithNode(NodeID, [ProtectedGroups])
}

/// Finds the protected groups that lack copies.
struct CopySymptoms {
    private let examined: ExaminedCluster
    /// The protected groups, as reported by the nodes that are up.
    private let allGroups: [ProtectedGroups]
    /// Those of them that hold user data, each once.
    private let userGroups: [ProtectedGroups]

    init(examined: ExaminedCluster) {
        self.examined = examined
        allGroups = examined.state.nodesWithValidInventory.flatMap { $0.inventory?.protected ?? [] }
        userGroups = ProtectedGroupSurvey(examined.state).groups
    }

    private var state: ClusterState { examined.state }

    var all: [Symptom] {
        let symptomsOfNodes = state.nodes.values.flatMap {
            [
                symptomOfMissingLastCopies(of: $0), symptomOfUnstartedServer(of: $0),
                symptomOfUnavailableGroups(on: $0), symptomOfCopiesLostByRemoval(of: $0),
            ]
        }
        let engineGroups = EngineGroupHealth.all(in: state)
        return symptomsOfRemovedServers(neededBy: engineGroups)
            + symptomsOfUnmanagedServers(missingFrom: engineGroups.filter { $0.spare >= 0 })
            + (engineGroups.map(symptom) + symptomsOfUserGroups + symptomsOfNodes).compactMap(
                \.self)
    }

    /// Without a majority, the engine cannot take a removed node out of its own groups. A node counts as removed
    /// only while it has the disk that was removed, so its server has the data to take part.
    private func symptomsOfRemovedServers(neededBy groups: [EngineGroupHealth]) -> [Symptom] {
        groups.filter { $0.spare < 0 }.flatMap(\.missing).distinct
            .filter { state.membership(of: $0) == .removed }
            .map {
                Symptom(.serverDown, .copies(.removedServerIsNeeded($0)), nodes: [$0]).asking(for: [
                    .checkServer($0)
                ])
            }
    }

    /// Muster neither starts nor removes a server that is none of its members, and the engine counts it for ever.
    /// Both remedies need a majority of the group.
    private func symptomsOfUnmanagedServers(missingFrom groups: [EngineGroupHealth]) -> [Symptom] {
        groups.flatMap(\.missing).distinct.compactMap { node in
            let isStranger = state.nodes[node] == nil || state.membership(of: node) == .known
            guard isStranger, !state.isInAnyGroup(node),
                state.nodes[node]?.missesLastCopies != true,
                let group = groups.first(where: { $0.missing.contains(node) })
            else { return nil }
            // An empty server must not be started by hand, because it would vote in place of its earlier disk.
            let isEmpty = state.nodes[node]?.content.hasData == false
            let join = Advice(
                .add(node: node, role: .voter, groups: .all, wipe: nil), to: "let Muster start it")
            return Symptom(
                .serverDown,
                .copies(.unmanagedServerIsMissing(node, from: group, isEmpty: isEmpty)),
                examined.severity(ofOutageOf: [node]), nodes: [node]
            )
            .advising(isEmpty ? [join].filter(examined.wouldBeAccepted) : [])
            .asking(for: [.checkServer(node)])
        }
    }

    /// The symptom of an internal group of the engine that has no majority or tolerates no further
    /// failure; nil if the group can spare a member, or needs none.
    private func symptom(of group: EngineGroupHealth) -> Symptom? {
        if group.spare > 0 || group.needed == 0 { return nil }
        if group.missing.isEmpty, group.spare == 0 {
            return Symptom(.fragileGroup, .copies(.engineGroupTooSmall(group)), .notice)
        }
        let severity = group.spare < 0 ? .loss : examined.severity(ofOutageOf: group.missing)
        return Symptom(
            severity == .loss ? .majorityLost : .voterUnhealthy, .copies(.engineGroupAtRisk(group)),
            severity, nodes: group.missing
        )
        .asking(for: severity == .planned ? [] : group.missing.map(Handwork.checkServer))
    }

    private var symptomsOfUserGroups: [Symptom?] {
        let lacking = userGroups.filter(\.lacksCopies)
        let unplaced = userGroups.filter(\.hasUnplacedCopies)
        let withoutMajority = userGroups.filter { $0.copies.count < $0.needed }
        let behind = lacking.filter { !$0.behind.isEmpty && $0.copies.count >= $0.needed }
        let unproved = userGroups.filter(\.lacksProof)
        // Unplaced copies are only a notice while a change is running, because the engine may be
        // about to place them.
        let isChanging = state.changes.hasValue { !$0.isStalled }
        func symptomOfLaggingCopies(_ groups: [ProtectedGroups], _ condition: CopyCondition)
            -> Symptom?
        {
            groups.isEmpty
                ? nil
                : Symptom(
                    .copiesMissing, .copies(condition), .notice,
                    nodes: groups.flatMap(\.behind).distinct)
        }
        return [
            unplaced.isEmpty
                ? nil
                : Symptom(
                    .copiesMissing, .copies(.unplaced(unplaced)), isChanging ? .notice : .trouble),
            symptomOfLaggingCopies(withoutMajority, .tooFewKeepUp(withoutMajority)),
            symptomOfLaggingCopies(behind, .behind(behind)),
            unproved.isEmpty ? nil : Symptom(.weakerProof, .copies(.unproved(unproved)), .notice),
        ]
    }

    private func symptomOfMissingLastCopies(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        return state.refusalIfLastCopiesAreMissing(on: node).map { refusal in
            let condition = CopyCondition.lastCopyOnEarlierDisk(
                refusal, hasRunOnNewDisk: !nodeState.content.wasEmptyAtStart)
            return Symptom(
                .lastCopyMissing, .copies(condition), nodes: [node], since: nodeState.started
            )
            .advising(examined.advice(on: .lastCopies(node))).blocking([.change(node)], by: refusal)
        }
    }

    /// The symptom of protected groups that lack a copy because the node's server is not started
    /// yet. Their copy was on the node's earlier disk. On a new disk, Muster starts the server only
    /// when the node gets its first replica.
    private func symptomOfUnstartedServer(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard state.isServerDown(on: node), state.waitsForFirstReplica(node),
            !nodeState.missesLastCopies,
            !state.isHeld(node, at: examined.now), state.changes[node] == nil,
            state.groups(of: node).isEmpty,
            !state.seats.all.contains(where: { $0.node == node }),
            case let waiting = allGroups.filter({ $0.behind.contains(node) }), !waiting.isEmpty
        else { return nil }
        var requests = [Advice(.remove(node: node), to: "go on without \(node.text)")]
        if let group = state.groups.keys.first, let source = state.groups[group]?.voters.first {
            requests.insert(
                Advice(.move(group: group, from: source, to: node), to: "give it a replica"), at: 0)
        }
        let isUnstable = nodeState.flaps.isFlapping(at: examined.now)
        return Symptom(
            .diskLost, .copies(.awaitUnstartedServer(node, waiting, isUnstable: isUnstable)),
            nodes: [node],
            since: nodeState.started
        )
        .advising(requests.filter(examined.wouldBeAccepted))
    }

    /// The cause has its own symptom, so this one is only a notice.
    private func symptomOfUnavailableGroups(on nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        let isMachineDown = nodeState.agent == .down && examined.witness(for: node) == nil
        guard isMachineDown || state.isServerDown(on: node), state.isMember(node),
            !nodeState.missesLastCopies,
            !nodeState.content.wasEmptyAtStart || nodeState.inventory != nil
        else { return nil }
        let groups = state.protectedGroups(on: node).filter {
            !$0.belongsToEngine && !$0.canSpareMember
        }
        return groups.isEmpty
            ? nil
            : Symptom(.copiesMissing, .copies(.unavailable(node, groups)), .notice, nodes: [node])
    }

    private func symptomOfCopiesLostByRemoval(of nodeState: NodeState) -> Symptom? {
        let node = nodeState.identity.node
        guard state.tombstones[nodeState.identity.store] == nil, state.isBeingRemoved(node),
            case let copies = state.userGroupsLosingCopy(ifRemoving: node), !copies.isEmpty
        else { return nil }
        return Symptom(
            .copiesMissing, .copies(.leaveWithNode(node, copies)), .notice, nodes: [node])
    }
}
