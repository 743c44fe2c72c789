internal import MusterAllocator
internal import MusterCore
internal import MusterFleet
internal import MusterJournal
internal import MusterLog
internal import MusterManager
internal import MusterModel
internal import MusterState
internal import MusterTesting
internal import MusterViews

/// Has the world reached the state that people want, and does `muster status` agree?
///
/// It is asked after the faults have stopped. Each answer is a sentence for the report of a failure.
struct ConvergenceJudge {
    let world: World

    private var state: ClusterState { world.state }

    /// What differs from the wanted final state; nil if nothing does.
    var unsettled: String? {
        guard world.isPolicyWanted else { return "no policy, or another one than people want" }
        for (group, model) in world.groups {
            if model.pending != nil { return "a change is pending in \(group)" }
            guard let leader = model.leader else { return "nobody leads \(group)" }
            guard let known = state.groups[group], let configuration = known.configuration else {
                return "\(group) is unknown"
            }
            let members = Self.members(of: model)
            if configuration.members != members {
                return "\(group) has \(members), the projection \(configuration.members)"
            }
            if known.leader != leader { return "\(leader) leads \(group), not as projected" }
        }
        for (group, move) in state.movesByGroup {
            return
                "\(group) moves (\(move.why)): \(move.change.withProgress(state.seats.of(.move(group))).told)"
        }
        for change in state.allChangeViews where !change.waitsForOthers && !waitsForNodes(change) {
            return change.told
        }
        if let text = misplaced ?? leftOfHistories ?? nodeWithoutPlace { return text }
        for (node, known) in state.nodes where world.machineIndex(of: node) != nil {
            if known.liveness != .up { return "\(node) is \(known.liveness)" }
            if known.removal != nil { return "a removal of \(node) is pending" }
            if known.regressed != nil, state.isMember(node),
                !hasNoSuccessor(node) || world.problems.isEmpty
            {
                return "\(node) is a member and has lost what it had acknowledged"
            }
            let isOut =
                known.refused != nil || known.leaving
                || state.tombstones[known.identity.store] != nil
            if !state.isMember(node) && !isOut { return "\(node) is left outside" }
        }
        for (group, model) in world.groups {
            if let text = unwanted(group, model) { return text }
        }
        if let text = world.reference.unpublished ?? lostVoter { return text }
        return unread ?? world.reference.skipped(isQuiet: true)?.text
            ?? world.neighbour?.skipped(isQuiet: true)?.text
    }

    /// A problem that is printed although everything is as wanted; nil if there is none.
    ///
    /// It is only asked when the world has converged. Then a person may still be needed for a node that
    /// cannot leave or give up its replicas, and for one that only a damaged message has announced.
    /// A node that somebody has removed by hand has to leave its other groups too.
    var problemWithoutCause: String? {
        let isPersonNeeded =
            !state.allChangeViews.isEmpty
            || state.allNodes.contains { node in
                let isLeaving =
                    state.nodes[node]?.leaving == true || state.nodes[node]?.drained != nil
                    || state.isOnRemovedDisk(node)
                return world.machineIndex(of: node) == nil || isLeaving && state.isMember(node)
                    || hasNoSuccessor(node)
            }
        return isPersonNeeded ? nil : world.problems.first?.sentence
    }

    private static func members(of model: SimulatedGroup) -> [Member] {
        model.members.map { Member(node: $0.key, store: $0.value.store, role: $0.value.role) }
    }

    /// A member whose role differs from the policy: every node with the role of a voter must vote,
    /// and no other. Roles that somebody set by hand stay.
    private func unwanted(_ group: GroupID, _ model: SimulatedGroup) -> String? {
        // In a placed group, somebody may add a learner.
        if state.isPlaced && world.drifted.contains(group) { return nil }
        for (node, seat) in model.members where !world.nodesWithRoleSetByHand.contains(node) {
            guard let known = state.nodes[node], known.identity.store == seat.store else {
                continue
            }
            if seat.role == .voter, hasNoSuccessor(node), !world.problems.isEmpty { continue }
            let wanted: MemberRole = known.role == .voter ? .voter : .learner
            if seat.role != wanted { return "\(node) is a \(seat.role) in \(group), not \(wanted)" }
        }
        return nil
    }

    /// What a manager has not read or done yet.
    private var unread: String? {
        for (index, manager) in world.managers.enumerated() {
            guard let loop = manager.loop else { return "M\(index) does not run" }
            let end = world.log.end(of: TopicPartition(.journal, world.reference.home))
            if loop.reader.positions[world.reference.home] != end { return "M\(index) is behind" }
        }
        return nil
    }

    /// Whether a removal waits for a new node, because too few others can keep the replicas.
    private func waitsForNodes(_ change: ChangeView) -> Bool {
        guard state.isPlaced, change.kind == .remove, change.steps.isEmpty else { return false }
        let able = state.placement(at: world.logNow).hosts.count { $0.value.mayKeepReplicas }
        return state.groups(of: change.node).contains { able < state.replicas(of: $0) }
    }

    /// A group that does not have its replicas on nodes that keep them; nil if there is none.
    private var misplaced: String? {
        guard state.isPlaced else { return nil }
        let hosts = state.placement(at: world.logNow).hosts
        let able = hosts.count { $0.value.mayKeepReplicas }
        for (group, model) in world.groups {
            let voters = model.members.filter { $0.value.role == .voter }.map(\.key)
            let kept = voters.count { hosts[$0]?.mayKeepReplicas ?? false }
            let wanted = state.replicas(of: group)
            if kept != min(able, wanted) || kept == wanted && voters.count > kept {
                return "\(group) has its replicas on \(voters), and \(able) nodes keep some"
            }
        }
        return nil
    }

    /// Rule 8.2: whether a node has a replica that it should give up, and all nodes that could take it
    /// have one.
    private func hasNoSuccessor(_ node: NodeID) -> Bool {
        guard state.isPlaced else { return false }
        let able = state.placement(at: world.logNow).hosts.filter(\.value.mayKeepReplicas).map(
            \.key)
        return !able.contains(node)
            && world.groups.contains { group, model in
                model.members[node]?.role == .voter && able.count < state.replicas(of: group)
                    && able.allSatisfy { model.members[$0] != nil }
            }
    }

    /// What is left of a deleted group or of a stray cluster; nil if nothing is.
    private var leftOfHistories: String? {
        if let group = world.histories.absent { return "\(group) is not created again" }
        for (node, known) in state.nodes where !known.strays.isEmpty && known.liveness == .up {
            return "\(node) is taken for a stray server"
        }
        for (group, model) in world.groups where world.histories.deletions[group] != nil {
            if state.groups[group]?.incarnation != world.incarnation(of: group) {
                return "another incarnation of \(group) is known"
            }
            let heard = world.managers.compactMap {
                $0.loop?.evidence(of: World.cluster).groups[group]
            }
            let term =
                world.options.missing[.term] ? state.groups[group]?.term.value ?? 0 : model.term
            if heard.contains(where: { $0.termMax.value > term }) {
                return "a manager has a term of an earlier \(group)"
            }
        }
        return nil
    }

    /// A node that is no working member with its present disk; nil if all are.
    private var nodeWithoutPlace: String? {
        guard world.options.hasReturningDisks else { return nil }
        for seat in world.nodes {
            let (node, store) = (seat.identity.node, seat.identity.store)
            if state.nodes[node]?.identity != seat.identity || state.nodes[node]?.conflict != nil {
                return "the cluster does not listen to the present start of \(node)"
            }
            // The advice for an unstable node that is down may have been to remove it.
            if state.tombstones[store]?.reason == .request { continue }
            // The users of streams remove and replace nodes.
            if world.options.hasStreams, !state.isMember(node) { continue }
            if !state.isMember(node) { return "\(node) is no member" }
            for (group, model) in world.groups
            where !state.isPlaced
                && (seat.disks.votedIn.contains(group) || model.members[node] != nil)
            {
                if model.members[node]?.store != store || seat.servers[group]?.isRunning != true {
                    return "\(node) is no working member of \(group)"
                }
            }
        }
        return nil
    }

    /// A final voter whose disk was replaced, so that it can never return; nil if there is none.
    /// Servers that do not run count too, unless people have changed the group without Muster.
    private var lostVoter: String? {
        for (group, model) in world.groups {
            for (node, seat) in model.members where seat.role == .voter {
                guard let index = world.machineIndex(of: node) else { continue }
                // Rule 8.2: the voter stays until a person adds a node, and `muster status` says so.
                if hasNoSuccessor(node), !world.problems.isEmpty { continue }
                let isStopped =
                    world.nodes[index].servers[group]?.isRunning != true
                    && !world.drifted.contains(group)
                if world.nodes[index].identity.store != seat.store || isStopped {
                    return "\(node) votes in \(group) and has lost its disk"
                }
            }
        }
        return nil
    }

}
