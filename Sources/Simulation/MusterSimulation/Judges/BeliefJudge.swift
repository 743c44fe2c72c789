internal import MusterFleet
internal import MusterModel
internal import MusterState

/// Does the newest decision believe something that is false in the world?
struct BeliefJudge {
    let world: World

    var breach: Breach? { wronglySuspectedLog ?? believedStray ?? believedLie }

    /// Whether a person has asked to take a stray cluster for a group, and so has given up the real group.
    var isRealGroupGivenUp: Bool {
        groupReplacedByStray != nil
            && world.reference.newest.contains { if case .request = $0 { true } else { false } }
    }

    private var believedStray: Breach? {
        guard let group = groupReplacedByStray, !isRealGroupGivenUp else { return nil }
        return Breach(.historiesAreToldApart, "a stray cluster is taken for \(group)")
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
    private var wronglySuspectedLog: Breach? {
        // If the clock of the log went back, the order of reports is unknown.
        if world.hasLogClockGoneBack { return nil }
        for event in world.reference.newest {
            guard case .node(.refused(let node, let store, let refusal)) = event,
                refusal.code == .storeRegressed, refusal.numbers.count == 2
            else { continue }
            let (last, held) = (refusal.numbers[0], refusal.numbers[1])
            let known = world.reference.state.nodes[node]?.identity
            // The end of the log was read long before the announcement reached the manager.
            if let known, world.announcedLate.contains(known) { continue }
            // A lie may cause a suspicion, but `believedLie` checks that it costs no data.
            if let liar = world.options.liars?.member,
                refusal.text == "leader" || world.machineIndex(of: node) == liar
            {
                continue
            }
            // Its agent has said how long the log of another server is.
            if world.strayed.contains(node) { continue }
            // It is compared with the log of a group that is deleted by now.
            if let group = refusal.group, world.histories.deletions[group] != nil { continue }
            let start = known?.start ?? Incarnation(0)
            let isShort = world.shortLogs[store]?.contains { log in
                log.group == refusal.group && log.left <= last && held <= log.held
                    && log.since <= start
            }
            if isShort ?? false { continue }
            return Breach(
                .disksAreToldApart,
                "\(node) is said to have lost what its disk has: \(last) of \(held)")
        }
        return nil
    }

    /// Checks what the newest decision has made of the lies.
    private var believedLie: Breach? {
        guard world.options.liars != nil else {
            // If the clock of the log went back, the order of reports is unknown. An agent that asks
            // another server reports what is false, too.
            if world.hasLogClockGoneBack || !world.strayed.isEmpty { return nil }
            for case .group(.majorityPrevailed(let group, _, _)) in world.reference.newest
            where world.reference.newest.count > 1 {
                return Breach(
                    .onlyLiesAreTakenBack, "what was true of \(group) is corrected")
            }
            return nil
        }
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
