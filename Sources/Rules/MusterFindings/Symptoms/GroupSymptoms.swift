internal import MusterCore
package import MusterModel
package import MusterState

/// What can be the matter with a group that Muster manages.
package enum GroupCondition: Equatable, Sendable {
    /// Too few voters run.
    case tooFewRunning(running: [NodeID], away: [AbsentVoter])
    /// Enough voters run, but they elect no leader.
    case noElection(running: [NodeID], voters: Int)
    /// These voters had lost entries and have caught up. The others are no majority.
    case mayHaveLostWrites(recovered: [NodeID])
    /// - Parameters:
    ///   - silent: the voters whose agents have to be started.
    ///   - idle: the voters whose agents see no running server.
    case healthUnknown(silent: [NodeID], idle: [NodeID])
    case membersUnknown
    case noKnownLeader
    case unchangeable(Refusal)
    case newLeader(Refusal)
    case disputed(Refusal)
    /// - Parameter withoutAgent: an unhealthy voter that automation never removes, and that no plain request can remove now.
    case unhealthyVoters(GroupHealth, withoutAgent: NodeID?)
    case noSpareVoter(GroupHealth)
    case tooFewVoters(has: Int, wanted: Int, isTargetSize: Bool, isBeingRepaired: Bool)
    case evenSize(Int)
    case dependsOnZone(String, inZone: [NodeID], voters: Int)
    case weakerProofs(MissingEvidence)
    /// All its members, such as this one, run without it.
    case unlisted(by: NodeIdentity)

    /// Why a voter does not run. A start helps only a server that is stopped and has its disk.
    package enum AbsentVoter: Equatable, Sendable {
        case stopped(NodeID)
        case onOtherDisk(NodeID)
        case reporting(NodeID, NodeProblem)
    }
}

/// Finds the groups that do not work, and those that work but are weak.
struct GroupSymptoms {
    let examined: ExaminedCluster

    private var state: ClusterState { examined.state }

    /// The groups that accept no writes, or of which nobody knows that.
    var outages: [Symptom] {
        Self.merged(
            examined.health.compactMap {
                $0.value.voters.isEmpty ? nil : outage(of: $0.key, $0.value)
            })
    }

    var weaknesses: [Symptom] {
        let all = state.groups.flatMap { id, group -> [Symptom?] in
            guard group.configuration != nil else {
                return [symptom(.leaderUnknown, id, .membersUnknown, .notice)]
            }
            return [
                unlisted(id, group),
                group.leader == nil ? symptom(.leaderUnknown, id, .noKnownLeader) : nil,
                size(of: id, group), health(of: id, group), zone(of: id, group),
                weakerProofs(of: id),
            ]
        }
        return Self.merged(all.compactMap(\.self))
    }

    private func symptom(
        _ code: FindingCode, _ group: GroupID, _ condition: GroupCondition,
        _ severity: Symptom.Severity = .trouble,
        nodes: [NodeID] = [], since: Timestamp? = nil
    ) -> Symptom {
        Symptom(
            code, .group(group, condition), severity, nodes: nodes, groups: [group], since: since)
    }

    // MARK: Outages

    private func outage(of id: GroupID, _ health: GroupHealth) -> Symptom? {
        if let refusal = health.refusalIfReportIsUnusable, refusal.code == .foreign {
            return symptom(.leaderUnknown, id, .unchangeable(refusal), nodes: refusal.nodes)
                .blocking([], by: refusal)
        }
        return switch health.condition {
        case .lost: Symptom(lossOf: id, health, in: state)
        case .unknown: state.policy == nil ? nil : unknownHealth(of: id, health)
        case .works: nil
        }
    }

    private func unknownHealth(of id: GroupID, _ health: GroupHealth) -> Symptom {
        let down = health.voters.filter { state.nodes[$0]?.liveness != .up }
        let silent = health.voters.filter { down.contains($0) || !examined.isHeard($0) }
        let idle =
            silent.isEmpty && !health.runningVoters.isEmpty
            ? health.voters.filter { !health.runningVoters.contains($0) } : []
        // An agent that cannot observe its server reports why, and sends no heartbeats.
        let isExplained = silent.contains {
            state.nodes[$0]?.problems.contains(where: \.code.isTrouble) == true
        }
        let suspects = silent + idle
        return symptom(
            .leaderUnknown, id, .healthUnknown(silent: isExplained ? [] : silent, idle: idle),
            nodes: suspects.isEmpty ? health.voters : suspects, since: health.lastReportTime
        ).asking(for: down.map(Handwork.startAgent) + idle.map(Handwork.checkServer))
    }

    // MARK: Weaknesses

    /// Whether a working group can be changed, and how many failures it tolerates.
    private func health(of id: GroupID, _ group: GroupState) -> Symptom? {
        guard state.policy != nil, let health = examined.health[id]?.forOperators else {
            return nil
        }
        if let refusal = health.refusalIfReportIsUnusable,
            let symptom = unusableView(of: id, group, refusal)
        {
            return symptom.blocking([], by: refusal)
        }
        let unhealthy = group.voters.filter { !health.healthy.contains($0) }
        if unhealthy.isEmpty {
            return health.toleratedFailures == 0
                ? symptom(.fragileGroup, id, .noSpareVoter(health), .notice) : nil
        }
        // Automation never removes a voter that has no agent. Only a person knows whether its server can return.
        let withoutAgent = unhealthy.first {
            state.nodes[$0] == nil && !examined.isHeard($0) && state.changes[$0] == nil
        }
        let removal = [withoutAgent].compactMap(\.self)
            .map {
                Advice(.remove(node: $0), to: "remove \($0.text) if its server is gone for good")
            }
            .filter(examined.wouldBeAccepted)
        return symptom(
            .voterUnhealthy, id,
            .unhealthyVoters(health, withoutAgent: removal.isEmpty ? withoutAgent : nil),
            health.toleratedFailures < 0 ? .loss : examined.severity(ofOutageOf: unhealthy),
            nodes: unhealthy
        ).advising(removal).asking(for: unhealthy.map(Handwork.checkServer))
    }

    /// Nil if the refusal ends with the change in progress.
    private func unusableView(of id: GroupID, _ group: GroupState, _ refusal: Refusal) -> Symptom? {
        switch refusal.code {
        case .unconfirmed, .identityConflict:
            return symptom(.leaderUnknown, id, .unchangeable(refusal), nodes: refusal.nodes)
        case .newTerm: return symptom(.leaderUnknown, id, .newLeader(refusal), .notice)
        // Only a view contradicts the journal. A recorded dispute is stuck work.
        case .disputed where group.disputed == nil:
            let engine = group.leader.flatMap { state.nodes[$0]?.listed(id) }?.capabilities
            // The next write ends it if the version is a read point.
            let severity: Symptom.Severity =
                engine?.configurationVersion == .readPoint ? .notice : .trouble
            return symptom(.reportContradicted, id, .disputed(refusal), severity).asking(for: [
                .restartLeader(id)
            ])
        default: return nil
        }
    }

    private func size(of id: GroupID, _ group: GroupState) -> Symptom? {
        let (count, wanted) = (group.voters.count, state.votersWanted(in: id))
        if count >= wanted {
            return Proof.evenSize(count) == nil
                ? nil : symptom(.fragileGroup, id, .evenSize(count), .notice)
        }
        let isBeingRepaired =
            state.seats.of(id).contains { $0.want == .voter && state.isInProgress($0) }
            || state.changes.hasValue { $0.kind == .replace && !$0.isStalled }
        let condition = GroupCondition.tooFewVoters(
            has: count, wanted: wanted, isTargetSize: wanted == Int(group.desired),
            isBeingRepaired: isBeingRepaired)
        return symptom(.tooFewVoters, id, condition, .notice)
    }

    private func zone(of id: GroupID, _ group: GroupState) -> Symptom? {
        let voters = group.voters
        return state.zoneCriticalForQuorum(of: voters).map { zone in
            let inZone = voters.filter { state.nodes[$0]?.zone == zone }
            return symptom(
                .fragileGroup, id, .dependsOnZone(zone, inZone: inZone, voters: voters.count),
                .notice)
        }
    }

    private func weakerProofs(of id: GroupID) -> Symptom? {
        guard let missing = examined.evidence.groups[id]?.view?.view.missing, !missing.isEmpty
        else { return nil }
        return symptom(.weakerProof, id, .weakerProofs(missing), .notice)
    }

    /// A group that all its members have left out of their lists, although they run on the same disks.
    private func unlisted(_ id: GroupID, _ group: GroupState) -> Symptom? {
        if let view = examined.evidence.groups[id]?.view,
            state.at - view.heard.appended <= state.lease
        {
            return nil
        }
        let members = (group.configuration?.members ?? []).compactMap { member in
            state.nodes[member.node].map { (isOnItsDisk: member.isOn($0.identity.store), node: $0) }
        }
        let isGone = members.allSatisfy { isOnItsDisk, node in
            isOnItsDisk && node.liveness == .up && !node.groups.isEmpty && node.listed(id) == nil
        }
        guard isGone, let first = members.first else { return nil }
        return symptom(.groupGone, id, .unlisted(by: first.node.identity), .notice)
    }

    // MARK: Many groups

    /// One failed node can impair thousands of groups. The first of them then stands for all.
    private static func merged(_ symptoms: [Symptom]) -> [Symptom] {
        var batches: [[Symptom]] = []
        var batchOfLikeness = SortedMap<String, Int>()
        for symptom in symptoms {
            let key = likeness(of: symptom)
            if let index = batchOfLikeness[key] {
                batches[index].append(symptom)
            } else {
                batchOfLikeness[key] = batches.count
                batches.append([symptom])
            }
        }
        return batches.map { batch in
            var first = batch[0]
            first.groups = batch.flatMap(\.groups)
            if batch.count > 1 { first.nodes = batch.flatMap(\.nodes).distinct }
            first.handwork += batch.dropFirst().flatMap(\.handwork).filter {
                !batch[0].handwork.contains($0)
            }
            return first
        }
    }

    /// A key that is equal for the symptoms of groups that are in the same condition.
    private static func likeness(of symptom: Symptom) -> String {
        guard case .group(let group, let condition) = symptom.condition else { return "" }
        let nodes = symptom.nodes.map(\.text).joined(separator: " ")
        return switch condition {
        case .tooFewRunning: "stopped \(nodes)"
        case .noElection: "no election \(nodes)"
        case .mayHaveLostWrites: "lost writes \(nodes)"
        case .healthUnknown(let silent, let idle): "unknown \(silent) \(idle)"
        case .membersUnknown: "no members"
        case .noKnownLeader: "no leader"
        case .unchangeable(let refusal), .newLeader(let refusal), .disputed(let refusal):
            refusal.code.rawValue
        case .unhealthyVoters(let health, _): "unhealthy \(health.voters.count) \(nodes)"
        case .noSpareVoter(let health): "no spare \(health.voters.count)"
        case .tooFewVoters(let count, let wanted, _, let isBeingRepaired):
            "few \(count) \(wanted) \(isBeingRepaired)"
        case .evenSize(let count): "even \(count)"
        case .dependsOnZone(let zone, _, _): "zone \(zone)"
        case .weakerProofs(let missing): missing.sentence
        case .unlisted: "unlisted \(group.text)"
        }
    }
}
