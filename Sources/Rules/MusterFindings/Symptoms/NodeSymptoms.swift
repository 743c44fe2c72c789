internal import MusterCore
package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// What can be the matter with a node.
package enum NodeCondition: Sendable {
    /// Neither its agent nor its server shows a sign of life.
    case down(NodeState.Liveness, outlook: Outlook)
    /// Its agent is silent, but its server works. Without a leader that reaches it, it leads itself.
    case agentSilent(reachedBy: NodeID?)
    case neverHeard
    case forgottenMember
    case unannounced
    /// What the agents of the symptom's nodes report.
    case reported(NodeProblem)

    case identityConflict(Refusal)
    /// An agent uses the node's name with this disk, while the known disk is down.
    case agentOnOtherDisk(StoreID)
    case leadsSeparateGroup(Stray, acceptance: ConditionForAcceptingStrayView, DiskClearance)
    case foreignData(Refusal, isMember: Bool, DiskClearance)
    case otherDisk(Refusal)
    case emptyDiskAwaitsRequest
    case ownDiskWithoutData
    /// Its disk is empty, and this group does not say which disk its member had.
    case emptyDiskOfUnknownMember(GroupID, Role)

    case overruled
    case leadsUnrecordedGroups
    case needsRequestToRejoin(Refusal)
    case removedByOthers
    case held(Interval)
    case permitted(Permit)

    /// What Muster will do with a node that stays down.
    package enum Outlook: Sendable {
        case removal(at: Timestamp)
        case removalCancelled
        case onlyByRequest
        /// It is too early to say, or another symptom says it.
        case open
    }

    /// What would make Muster take a separate group for the real one.
    package enum ConditionForAcceptingStrayView: Sendable {
        case request, namedByMember, earlierVotersWithoutLeader
    }
}

/// Finds what the journal and the heartbeats show about each node.
struct NodeSymptoms {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    var all: [Symptom] {
        let known = state.nodes.values.flatMap { node -> [Symptom] in
            let single = [
                overruling(of: node), unrecordedGroups(of: node), silence(of: node),
                emptyDisk(of: node),
                agentOnOtherDisk(of: node), refusedReturn(of: node), conflict(of: node),
                wrongData(of: node),
            ]
            return separateGroups(of: node) + single.compactMap(\.self) + holds(of: node)
        }
        return known + neverHeard + strangers + removedByOthers
    }

    // MARK: Agents

    private func silence(of known: NodeState) -> Symptom? {
        let node = known.identity.node
        guard known.liveness == .down || known.liveness == .suspect, state.isMember(node) else {
            return nil
        }
        let leader = examined.inspection.leader(reaching: node)
        let hasWorkingServer = leader != nil || examined.inspection.isFollowed(node)
        let condition: NodeCondition =
            hasWorkingServer
            ? .agentSilent(reachedBy: leader) : .down(known.liveness, outlook: outlook(of: known))
        return Symptom(
            hasWorkingServer ? .agentSilent : .memberDown, of: node, condition,
            examined.severity(ofOutageOf: [node]), since: known.livenessSince
        ).asking(for: [.startAgent(node)])
    }

    private func outlook(of known: NodeState) -> NodeCondition.Outlook {
        if known.staysByRequest { return .removalCancelled }
        if state.policy?.removesSilentNodes != true { return .onlyByRequest }
        guard state.refusalIfRemovalsAreSuspended == nil,
            let wait = examined.verdicts[.removal(known.identity.node)].wait,
            case .removalDelay = wait.reason, case .time(let due) = wait.until
        else { return .open }
        return .removal(at: due)
    }

    private var neverHeard: [Symptom] {
        state.nodesInGroups.filter { state.nodes[$0] == nil && !examined.isHeard($0) }
            .distinct.map { Symptom(.agentSilent, of: $0, .neverHeard, .notice) }
    }

    /// Nodes that send heartbeats, but were never announced or are forgotten.
    private var strangers: [Symptom] {
        examined.evidence.nodes.keys.filter { state.nodes[$0] == nil && examined.isHeard($0) }
            .compactMap { node in
                guard state.forgotten.contains(node) else {
                    return Symptom(.nodeOutside, of: node, .unannounced, .notice)
                }
                guard state.isMember(node) else { return nil }
                return Symptom(.agentSilent, of: node, .forgottenMember).asking(for: [
                    .startAgent(node)
                ])
            }
    }

    // MARK: Identity and data

    private func conflict(of known: NodeState) -> Symptom? {
        let node = known.identity.node
        return known.conflict.map {
            Symptom(.duplicateNode, of: node, .identityConflict($0))
                .asking(for: [.startAgent(node)]).blocking([.change(node)], by: $0)
        }
    }

    /// A late announcement can give the name of a node back to a disk that is gone.
    private func agentOnOtherDisk(of known: NodeState) -> Symptom? {
        let node = known.identity.node
        guard known.liveness == .down, known.conflict == nil,
            let heard = examined.evidence.nodes[node]
        else { return nil }
        let signs = [(heard.identity.store, heard.heard), heard.rival.map { ($0.store, $0.heard) }]
        for case let (store, sign)? in signs
        where store != known.identity.store && sign.appended >= examined.now - state.lease {
            return Symptom(.duplicateNode, of: node, .agentOnOtherDisk(store)).asking(for: [
                .startAgent(node)
            ])
        }
        return nil
    }

    private func separateGroups(of known: NodeState) -> [Symptom] {
        let node = known.identity.node
        return known.strays.map { stray in
            let disk = DiskClearance(of: node, in: state, examined.evidence)
            let acceptance: NodeCondition.ConditionForAcceptingStrayView =
                if !state.mayHaveEvolved(into: stray, of: node) {
                    .request
                } else if state.isOutsider(node, to: stray.group) {
                    .namedByMember
                } else {
                    .earlierVotersWithoutLeader
                }
            return Symptom(
                .separateGroup, of: node, .leadsSeparateGroup(stray, acceptance: acceptance, disk)
            )
            .advising(
                acceptance == .earlierVotersWithoutLeader ? [] : examined.advice(on: .stray(node))
            )
            .asking(for: disk.allowsEmptying ? [.emptyDisk(node)] : [])
            .blocking([], by: stray.refusal(of: node))
        }
    }

    private func wrongData(of known: NodeState) -> Symptom? {
        let node = known.identity.node
        guard let refusal = state.refusalIfWrongData(of: node) else { return nil }
        let disk = DiskClearance(of: node, in: state, examined.evidence)
        let symptom =
            if refusal.code == .foreign {
                Symptom(
                    .foreignData, of: node,
                    .foreignData(refusal, isMember: state.isMember(node), disk),
                    since: known.started)
            } else {
                Symptom(.diskLost, of: node, .otherDisk(refusal), since: known.started)
                    .asking(
                        for: disk.allowsEmptying && !known.strays.isEmpty ? [.emptyDisk(node)] : [])
            }
        return symptom.advising(examined.advice(on: .node(node)))
            .blocking(state.changes[node] == nil ? [.change(node)] : [], by: refusal)
    }

    /// A member has no data, and automation does not repair that.
    private func emptyDisk(of known: NodeState) -> Symptom? {
        let node = known.identity.node
        let advice = examined.advice(on: .disk(node))
        let condition: NodeCondition
        if let group = state.groupWithUnknownMemberDisk(of: node) {
            condition = .emptyDiskOfUnknownMember(group, known.role)
        } else if advice.isEmpty {
            return nil
        } else {
            condition =
                state.awaitsReplacementByRequest(node)
                ? .emptyDiskAwaitsRequest : .ownDiskWithoutData
        }
        return Symptom(.diskLost, of: node, condition, since: known.started).advising(advice)
    }

    // MARK: Reports that do not count (rules 2.10 and 2.11)

    private func overruling(of known: NodeState) -> Symptom? {
        let node = known.identity.node
        if known.overruledIn.isEmpty { return nil }
        return Symptom(
            .reportContradicted, .node(node, .overruled), nodes: [node], groups: known.overruledIn
        )
        .asking(for: [.checkServer(node)])
    }

    private func unrecordedGroups(of known: NodeState) -> Symptom? {
        let node = known.identity.node
        let groups = examined.evidence.unheeded.filter { view in
            view.observer.node == node && state.groups[view.report.group]?.configuration == nil
        }.map(\.report.group)
        if groups.isEmpty || state.isMember(node) { return nil }
        return Symptom(
            .nodeOutside, .node(node, .leadsUnrecordedGroups), .notice, nodes: [node],
            groups: groups)
    }

    // MARK: What people have done

    /// Rule 1.7: a node that is back after its disk was given up may need a request.
    private func refusedReturn(of known: NodeState) -> Symptom? {
        let node = known.identity.node
        guard state.needsRequestToRejoin(node), let refusal = state.refusalStillInEffect(of: node),
            case let advice = examined.advice(on: .node(node)), !advice.isEmpty
        else { return nil }
        return Symptom(.nodeOutside, of: node, .needsRequestToRejoin(refusal), .notice)
            .advising(advice).blocking([], by: refusal)
    }

    /// Members that somebody else has removed within the last day.
    private var removedByOthers: [Symptom] {
        state.tombstones.values
            .filter {
                $0.reason == .external && examined.now - $0.at < .seconds(24 * 3600)
                    && !state.isMember($0.node)
            }
            .map { Symptom(.nodeOutside, of: $0.node, .removedByOthers, .notice, since: $0.at) }
    }

    private func holds(of known: NodeState) -> [Symptom] {
        var conditions = (known.permits?.all ?? []).filter { examined.now < $0.interval.until }.map(
            NodeCondition.permitted)
        if let hold = known.ordinaryHold, examined.now < hold.until {
            conditions.insert(.held(hold), at: 0)
        }
        return conditions.map { Symptom(.held, of: known.identity.node, $0, .notice) }
    }
}

extension [NodeID] {
    /// Each node once, in order.
    var distinct: [NodeID] {
        sorted().reduce(into: []) { result, node in
            if result.last != node { result.append(node) }
        }
    }
}
