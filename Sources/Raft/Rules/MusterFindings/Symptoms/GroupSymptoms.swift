internal import MusterCore
package import MusterModel
internal import MusterSafety
package import MusterState
package import MusterVerdicts

/// What can be the matter with a group that Muster manages.
package enum GroupCondition: Sendable {
    /// Too few voters run. `hasFailedMajority` is false if the silent ones could still complete a majority.
    case tooFewRunning(running: [NodeID], away: [AbsentVoter], hasFailedMajority: Bool)
    /// The voters that report have no leader. The group works only if the silent ones do so unheard.
    case silentMajority(running: [NodeID], away: [AbsentVoter])
    /// Enough voters run, but they elect no leader.
    case noElection(running: [NodeID], voters: Int)
    /// These voters had lost entries and have caught up. The other voters are no majority, so
    /// acknowledged writes may be lost.
    case mayHaveLostWrites(recovered: [NodeID])
    /// - Parameter silent: the voters whose agents have to be started.
    case healthUnknown(MissingView, silent: [NodeID])
    /// The group works, but its majority needs voters whose agents report other disks.
    case worksWithUncountedVoters
    case membersUnknown
    case noKnownLeader
    case unchangeable(Refusal)
    case newLeader(Refusal)
    case repeatedElections(ElectionSeries)
    case disputed(Refusal)
    /// - Parameters:
    ///   - withoutAgent: an unhealthy voter that has no agent, if a request to remove it
    ///     would be refused now. Automation never removes such a voter.
    ///   - mustNotStop: the working voters with a permit, if the group can no longer spare them.
    case unhealthyVoters(GroupHealth, withoutAgent: NodeID?, mustNotStop: [NodeID])
    case noSpareVoter(GroupHealth)
    /// - Parameter obstacle: why placement adds no replica; nil without placement, or if it adds one.
    case tooFewVoters(has: Int, wanted: Int, isTargetSize: Bool, newVoter: NodeID?, obstacle: Wait?)
    case evenSize(Int)
    case dependsOnZone(String, inZone: [NodeID], voters: Int)
    case weakerProofs(MissingEvidence)
    /// No member's agent lists the group any more. `by` is one of these members.
    case unlisted(by: NodeIdentity)

    /// Why no leader's view shows whether a group works.
    package enum MissingView: Equatable, Sendable {
        /// Other members follow this leader, but its agent is silent.
        case leaderWithoutAgent(NodeID)
        case silentAgents
        /// The leader's agent runs, but reports that it cannot question its server.
        case unobservedLeader
        /// This leader reports, but its agent shows no recent contact with a majority.
        case oldContacts(NodeID)
        /// All agents are heard, and none of their servers leads.
        case noLeader
    }

    /// Why a voter does not run. Starting its server helps only in the case `stopped`.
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

    /// The symptoms of groups that accept no writes, or whose health is unknown.
    var symptomsOfOutages: [Symptom] {
        Self.mergedAcrossGroups(
            examined.health.compactMap {
                $0.value.voters.isEmpty ? nil : symptomOfOutage(of: $0.key, $0.value)
            })
    }

    var symptomsOfWeaknesses: [Symptom] {
        // A symptom is large and most groups have none, so nothing is stored for those.
        var found: [Symptom] = []
        func add(_ symptom: Symptom?) { if let symptom { found.append(symptom) } }
        for (id, group) in state.groups {
            guard group.configuration != nil else {
                add(symptom(.leaderUnknown, id, .membersUnknown, .notice))
                continue
            }
            add(symptomOfDeletion(of: id, group))
            if group.leader == nil { add(symptom(.leaderUnknown, id, .noKnownLeader)) }
            add(symptomOfVoterCount(of: id, group))
            add(symptomOfVoterHealth(of: id, group))
            add(symptomOfElections(in: id, group))
            add(symptomOfCriticalZone(of: id, group))
            add(symptomOfMissingEvidence(of: id))
        }
        return Self.mergedAcrossGroups(found).map(completed)
    }

    /// Adds what is too expensive to find for each of many groups.
    private func completed(_ symptom: Symptom) -> Symptom {
        var symptom = symptom
        switch symptom.condition {
        case .group(_, .unhealthyVoters):
            symptom.stoppedServers = symptom.nodes.filter(isStoppedInAllGroups)
        case .group(let group, .tooFewVoters(_, _, _, nil, let obstacle))
        where obstacle?.lacksNode ?? true:
            symptom.advice = examined.additionOfWaitingNode
            if obstacle != nil { symptom.awaitedNodes = troubledMembers(outside: group) }
        default: break
        }
        return symptom
    }

    /// The members that could take a replica of the group if their agents reported no trouble.
    private func troubledMembers(outside group: GroupID) -> [NodeID] {
        state.nodes.filter { node, nodeState in
            nodeState.reportsTrouble && state.isMember(node)
                && state.groups[group]?.has(node) == false
        }.map(\.key)
    }

    private func isStoppedInAllGroups(_ node: NodeID) -> Bool {
        state.groups(of: node).allSatisfy {
            examined.evidence.groups[$0]?.members[node]?.own?.state == .stopped
        }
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

    private func symptomOfOutage(of id: GroupID, _ health: GroupHealth) -> Symptom? {
        if let refusal = health.refusalIfReportIsUnusable, refusal.code == .foreign {
            return symptom(.leaderUnknown, id, .unchangeable(refusal), nodes: refusal.nodes)
                .blocking([], by: refusal)
        }
        lazy var misplaced = health.voters.filter { examined.hasServerOnEarlierDisk($0, in: id) }
        return switch health.condition {
        // A majority has just confirmed the leader, so the group is lost only to Muster's proofs.
        case .lost where !misplaced.isEmpty:
            symptom(.leaderUnknown, id, .worksWithUncountedVoters, nodes: misplaced)
        case .unknown where !health.isMajoritySilent:
            state.policy == nil ? nil : symptomOfUnknownHealth(of: id, health)
        case .lost, .unknown:
            Symptom(
                lossOf: id, health, in: state, lastConfirmed: examined.evidence.groups[id]?.until)
        case .works: nil
        }
    }

    private func symptomOfUnknownHealth(of id: GroupID, _ health: GroupHealth) -> Symptom {
        let voters = health.voters.filter { !examined.isSecondMember($0, in: id) }
        let down = voters.filter { state.nodes[$0]?.agent.isHeard != true }
        let silent = voters.filter { down.contains($0) || !examined.isHeard($0) }
        let idle =
            silent.isEmpty && !health.runningVoters.isEmpty
            ? voters.filter { !health.runningVoters.contains($0) } : []
        // An agent that cannot observe its server reports the reason and stops its heartbeats. That
        // agent still runs, so the operator must not be told to start it.
        let isSilenceExplained = silent.contains {
            state.nodes[$0]?.problems.contains(where: \.code.isTrouble) == true
        }
        // A failed server causes elections, and can delay the reports of the others.
        let failed = silent.isEmpty ? voters.filter(state.isServerDown) : []
        let suspects =
            failed.isEmpty ? votersToBlame(amongSilent: silent, of: voters) + idle : failed
        let missingView: GroupCondition.MissingView =
            if state.groups[id]?.leader.map(cannotQuestionServer) == true {
                .unobservedLeader
            } else if let leader = state.groups[id]?.leader,
                health.participatingVoters.contains(leader)
            {
                .oldContacts(leader)
            } else if let leader = silent.first(where: isFollowed) {
                .leaderWithoutAgent(leader)
            } else {
                silent.isEmpty ? .noLeader : .silentAgents
            }
        return symptom(
            .leaderUnknown, id,
            .healthUnknown(missingView, silent: isSilenceExplained ? [] : silent),
            nodes: suspects.isEmpty ? voters : suspects, since: health.lastReportTime
        ).asking(
            for: down.map(Handwork.startAgent)
                + (idle + (silent.isEmpty ? possibleVoters(of: id) : [])).map(Handwork.checkServer))
    }

    /// The nodes that a command with an unknown outcome may have made voters. An election may need them.
    private func possibleVoters(of group: GroupID) -> [NodeID] {
        state.seats.of(group).filter { seat in
            guard case .inDoubt = seat.step.phase else { return false }
            return seat.want == .voter && [.learner, .promote].contains(seat.step.name)
                && !state.isVoter(seat.node, in: group)
        }.map(\.node)
    }

    private func isFollowed(_ node: NodeID) -> Bool { examined.witness(for: node) == .follower }

    private func cannotQuestionServer(_ node: NodeID) -> Bool {
        state.nodes[node]?.problems.contains { $0.code == .accessRefused } == true
    }

    /// The silent voters to name as the reason why a group's health is unknown. If all agents of
    /// the group are silent, voters without an agent are left out: the silent agents fully explain
    /// the symptom, and naming further voters would begin a second finding.
    private func votersToBlame(amongSilent silent: [NodeID], of voters: [NodeID]) -> [NodeID] {
        let votersWithAgent = voters.filter { !examined.hasNoAgent($0) }
        let areAllAgentsSilent =
            !votersWithAgent.isEmpty && votersWithAgent.allSatisfy(silent.contains)
        return areAllAgentsSilent ? votersWithAgent : silent
    }

    // MARK: Weaknesses

    /// The symptom of a working group that cannot be changed, has unhealthy voters, or tolerates no
    /// failure; nil for any other group.
    private func symptomOfVoterHealth(of id: GroupID, _ group: GroupState) -> Symptom? {
        guard state.policy != nil, let health = examined.health[id]?.countingParticipatingVoters
        else {
            return nil
        }
        // The series of elections says more than its newest leader.
        if health.refusalIfReportIsUnusable?.code == .newTerm,
            symptomOfElections(in: id, group) != nil
        {
            return nil
        }
        if let refusal = health.refusalIfReportIsUnusable,
            let symptom = symptomOfUnusableReport(of: id, group, refusal)
        {
            return symptom.blocking([], by: refusal)
        }
        let unhealthy = group.voters.filter { !health.healthy.contains($0) }
        if unhealthy.isEmpty {
            // A group that has lost a voter has its own symptom.
            let hasShrunk = group.voters.count < Int(group.desired)
            return health.toleratedFailures == 0 && !hasShrunk
                ? symptom(.fragileGroup, id, .noSpareVoter(health), .notice) : nil
        }
        // Automation never removes a voter that has no agent, because only a person knows whether
        // its server can return.
        let withoutAgent = unhealthy.first {
            examined.hasNoAgent($0) && state.changes[$0] == nil
        }
        let removal = [withoutAgent].compactMap(\.self)
            .map {
                Advice(
                    .remove(node: $0), to: "remove \($0.text) if no server will run as that member")
            }
            .filter(examined.wouldBeAccepted)
        let permitted = health.healthy.filter { node in
            (state.nodes[node]?.permits?.all ?? []).contains { examined.now < $0.claim.until }
        }
        let condition = GroupCondition.unhealthyVoters(
            health, withoutAgent: removal.isEmpty ? withoutAgent : nil,
            mustNotStop: permitted.count > health.toleratedFailures ? permitted : [])
        let hasMajority = health.toleratedFailures + unhealthy.count { onlyLags($0, in: id) } >= 0
        return symptom(
            .voterUnhealthy, id, condition,
            hasMajority ? examined.severity(ofOutageOf: unhealthy) : .loss, nodes: unhealthy
        ).advising(removal).asking(for: unhealthy.map(Handwork.checkServer))
    }

    /// Whether nothing is known against an unhealthy voter except that it does not keep up. It still votes.
    private func onlyLags(_ node: NodeID, in group: GroupID) -> Bool {
        guard let nodeState = state.nodes[node], nodeState.agent.isHeard,
            !nodeState.reportsTrouble, state.isMember(nodeState.identity, of: group),
            nodeState.strays.isEmpty, state.refusalIfWrongData(of: node) == nil
        else { return false }
        return switch VoterTrouble(of: node, in: group, state, examined.evidence) {
        case .behind, .campaigning: true
        case .serverStopped, .outOfContact, nil: false
        }
    }

    /// The symptom of a working group whose leader's report cannot be used in a proof. Nil if the
    /// refusal needs no symptom here, for example because the refusal ends with the running change.
    private func symptomOfUnusableReport(of id: GroupID, _ group: GroupState, _ refusal: Refusal)
        -> Symptom?
    {
        switch refusal.code {
        case .unconfirmed, .identityConflict:
            return symptom(.leaderUnknown, id, .unchangeable(refusal), nodes: refusal.nodes)
        case .newTerm: return symptom(.leaderUnknown, id, .newLeader(refusal), .notice)
        // A report contradicts the journal, but no dispute is recorded. `WorkSymptoms` reports the
        // recorded disputes.
        case .disputed where group.disputed == nil:
            let capabilities = group.leader.flatMap { state.nodes[$0]?.listed(id) }?.capabilities
            // If the engine's configuration version is a read point, the next write raises the
            // version and ends the contradiction. Nobody has to act then.
            let severity: Symptom.Severity =
                capabilities?.configurationVersion == .readPoint ? .notice : .trouble
            return symptom(.reportContradicted, id, .disputed(refusal), severity).asking(for: [
                .restartLeader(id)
            ])
        default: return nil
        }
    }

    private func symptomOfVoterCount(of id: GroupID, _ group: GroupState) -> Symptom? {
        let (count, wanted) = (group.voters.count, state.votersWanted(in: id))
        if count >= wanted {
            // The notice counts the failures that a healthy group survives.
            let healthy = examined.health[id]?.countingParticipatingVoters?.healthy.count ?? count
            return Proof.evenSize(count) == nil || healthy < count
                || examined.health[id]?.isInOutage == true
                ? nil : symptom(.fragileGroup, id, .evenSize(count), .notice)
        }
        let replacement = state.changes.values.first { $0.kind == .replace }
        let newVoter =
            state.seats.of(id).first { $0.want == .voter && state.isInProgress($0) }?.node
            ?? replacement?.joiningNode.node
        let condition = GroupCondition.tooFewVoters(
            has: count, wanted: wanted,
            isTargetSize: !state.isPlaced && wanted == Int(group.desired), newVoter: newVoter,
            obstacle: state.isPlaced && newVoter == nil
                ? examined.verdicts[.replicas(id)].wait : nil)
        return symptom(.tooFewVoters, id, condition, .notice)
    }

    /// It is only a notice, because the group works between the elections.
    private func symptomOfElections(in id: GroupID, _ group: GroupState) -> Symptom? {
        guard let series = group.elections, series.isLong,
            series.goesOn(at: examined.now, lease: state.lease)
        else { return nil }
        return symptom(
            .leaderUnstable, id, .repeatedElections(series), .notice, since: series.since)
    }

    private func symptomOfCriticalZone(of id: GroupID, _ group: GroupState) -> Symptom? {
        let voters = group.voters
        return state.zoneCriticalForQuorum(of: voters).map { zone in
            let inZone = voters.filter { state.nodes[$0]?.zone == zone }
            return symptom(
                .fragileGroup, id, .dependsOnZone(zone, inZone: inZone, voters: voters.count),
                .notice)
        }
    }

    private func symptomOfMissingEvidence(of id: GroupID) -> Symptom? {
        guard let missing = examined.evidence.groups[id]?.view?.view.missing, !missing.isEmpty
        else { return nil }
        return symptom(.weakerProof, id, .weakerProofs(missing), .notice)
    }

    /// The symptom of a group that seems deleted: no leader has reported it recently, and all its
    /// members with an agent are up on their recorded disks, but list only other groups.
    private func symptomOfDeletion(of id: GroupID, _ group: GroupState) -> Symptom? {
        if let view = examined.evidence.groups[id]?.view,
            state.at - view.heard.appended <= state.lease
        {
            return nil
        }
        let members = (group.configuration?.members ?? []).compactMap { member in
            state.nodes[member.node].map { (isOnItsDisk: member.isOn($0.identity.store), node: $0) }
        }
        let isGone = members.allSatisfy { isOnItsDisk, node in
            isOnItsDisk && node.agent.isHeard && !node.groups.isEmpty && node.listed(id) == nil
        }
        guard isGone, let first = members.first else { return nil }
        return symptom(.groupGone, id, .unlisted(by: first.node.identity), .notice)
    }

    // MARK: Many groups

    /// Merges the symptoms of groups that are in the same condition, because one failed node can
    /// impair thousands of groups. A merged symptom has the details of its first group.
    private static func mergedAcrossGroups(_ symptoms: [Symptom]) -> [Symptom] {
        var batches: [[Symptom]] = []
        var batchIndexByKey = SortedMap<String, Int>()
        for symptom in symptoms {
            let key = mergeKey(of: symptom)
            if let index = batchIndexByKey[key] {
                batches[index].append(symptom)
            } else {
                batchIndexByKey[key] = batches.count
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
    private static func mergeKey(of symptom: Symptom) -> String {
        guard case .group(let group, let condition) = symptom.condition else { return "" }
        let nodes = symptom.nodes.map(\.text).joined(separator: " ")
        return switch condition {
        case .tooFewRunning: "stopped \(nodes)"
        case .silentMajority: "silent \(nodes)"
        case .noElection: "no election \(nodes)"
        case .mayHaveLostWrites: "lost writes \(nodes)"
        case .healthUnknown(.noLeader, _): "no view \(nodes)"
        case .healthUnknown(let missingView, let silent): "unknown \(missingView) \(silent)"
        case .worksWithUncountedVoters: "uncounted \(nodes)"
        case .membersUnknown: "no members"
        case .noKnownLeader: "no leader"
        case .repeatedElections: "elections"
        case .unchangeable(let refusal), .newLeader(let refusal), .disputed(let refusal):
            refusal.code.rawValue
        case .unhealthyVoters(let health, _, let mustNotStop):
            "unhealthy \(health.voters.count) \(nodes) \(mustNotStop)"
        case .noSpareVoter(let health): "no spare \(health.voters.count)"
        case .tooFewVoters(let count, let wanted, _, let newVoter, let obstacle):
            "few \(count) \(wanted) \(newVoter != nil) \(obstacle?.lacksNode == true)"
        case .evenSize(let count): "even \(count)"
        case .dependsOnZone(let zone, _, _): "zone \(zone)"
        case .weakerProofs(let missing): missing.sentence
        case .unlisted: "unlisted \(group.text)"
        }
    }
}
