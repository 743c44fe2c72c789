internal import MusterFleet
internal import MusterModel
internal import MusterState

/// Does the newest decision believe something that is false in the world?
struct BeliefJudge {
    let world: World

    var judgement: Judgement {
        let objections =
            wronglySuspectedLogs
            + [believedStray, correctedTruth, believedLie.map(Judgement.broken)].compactMap(\.self)
        return objections.first { $0.breach != nil } ?? objections.first ?? .kept
    }

    /// Whether a person has asked to take a stray cluster for a group, and so has given up the real group.
    var isRealGroupGivenUp: Bool {
        groupReplacedByStray != nil
            && world.reference.newest.contains { if case .request = $0 { true } else { false } }
    }

    private var believedStray: Judgement? {
        guard let group = groupReplacedByStray else { return nil }
        let breach = Breach(.historiesAreToldApart, "a stray cluster is taken for \(group)")
        return Judgement(breach, unless: isRealGroupGivenUp ? .riskAccepted : nil)
    }

    private var groupReplacedByStray: GroupID? {
        for case .group(.configurationObserved(let group, _, let members, _)) in world.reference
            .newest
        {
            guard members.count == 1, let store = members[0].store else { continue }
            if world.histories.strays.contains(store) { return group }
        }
        return nil
    }

    /// Checks that each log which the newest decision calls short had really lost entries before
    /// the report.
    private var wronglySuspectedLogs: [Judgement] {
        world.reference.newest.compactMap { event in
            guard case .node(.refused(let node, let store, let refusal)) = event,
                let (_, lastEntry, heldEntry) = Refusal.storeRegressed.values(of: refusal)
                    ?? Refusal.storeRegressedByLeader.values(of: refusal)
            else { return nil }
            let (last, held) = (lastEntry.value, heldEntry.value)
            let start = world.state.nodes[node]?.identity.start ?? Incarnation(0)
            let isShort = world.shortLogs[store]?.contains { log in
                log.group == refusal.group && log.left <= last && held <= log.held
                    && log.since <= start
            }
            if isShort ?? false { return nil }
            let text = "\(node) is said to have lost what its disk has: \(last) of \(held)"
            return Judgement(
                Breach(.disksAreToldApart, text), unless: excuse(forSuspecting: node, refusal))
        }
    }

    private func excuse(forSuspecting node: NodeID, _ refusal: Refusal) -> Excuse? {
        if world.hasLogClockGoneBack { return .reportsOutOfOrder }
        // The end of the log was read long before the announcement reached the manager.
        if let known = world.state.nodes[node]?.identity, world.announcedLate.contains(known) {
            return .reportsOutOfOrder
        }
        // A lie may cause a suspicion, but `believedLie` checks that it costs no data.
        if let liar = world.options.liars?.member,
            Refusal.storeRegressedByLeader.isReason(of: refusal)
                || world.machineIndex(of: node) == liar
        {
            return .falseReports
        }
        // Its agent has said how long the log of another server is.
        if world.strayed.contains(node) { return .falseReports }
        // It is compared with the log of a group that is deleted by now.
        if let group = refusal.group, world.histories.deletions[group] != nil {
            return .groupRecreated
        }
        return nil
    }

    /// Without liars, a majority has nothing to correct.
    private var correctedTruth: Judgement? {
        guard world.options.liars == nil, world.reference.newest.count > 1 else { return nil }
        for case .group(.majorityPrevailed(let group, _, _)) in world.reference.newest {
            if world.hasLogClockGoneBack { return .excused(.reportsOutOfOrder) }
            // An agent that asks another server reports what is false, too.
            if !world.strayed.isEmpty { return .excused(.falseReports) }
            return .broken(Breach(.onlyLiesAreTakenBack, "what was true of \(group) is corrected"))
        }
        return nil
    }

    /// Checks what the newest decision has made of the lies.
    private var believedLie: Breach? {
        guard world.options.liars != nil else { return nil }
        let outsider = Liars.outsider.node
        let hasMembers = world.groups.keys.contains { world.state.groups[$0]?.configuration != nil }
        if hasMembers,
            world.state.isMember(outsider)
                || world.state.groups.values.contains(where: { $0.leader == outsider })
        {
            return Breach(
                .onlyMembersSpeak, "\(outsider) is a member or leads by its own word")
        }
        for case .command(.issued(let command, _)) in world.reference.newest
        where command.action == .prepareNode || command.action == .stopMember {
            guard world.state.changes[command.node]?.principal == nil, command.attempt == 1,
                let group = world.groups.keys.first(where: { isWorkingVoter(command, in: $0) })
            else { continue }
            return Breach(
                .noSingleWordHarms,
                "\(command.action.name) for \(command.node), which votes in \(group)")
        }
        return nil
    }

    /// Whether the command is for a voter that has taken part in the group for long enough to say so.
    private func isWorkingVoter(_ command: Command, in group: GroupID) -> Bool {
        guard let model = world.groups[group], let index = world.machineIndex(of: command.node)
        else { return false }
        let isReached =
            model.leader != nil && world.nodes[index].peerCutUntil + world.state.lease < world.now
        return model.members[command.node]
            == SimulatedGroup.Seat(store: command.store, role: .voter)
            && world.running(group)[command.node] != nil
            && (isReached || command.action == .prepareNode)
    }

}
