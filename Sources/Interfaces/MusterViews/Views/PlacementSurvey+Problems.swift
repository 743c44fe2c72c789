internal import MusterAllocator
internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

// Why groups and the cluster are not as they should be.

extension PlacementSurvey {

    private static let due = "its move starts with the next decision of a manager"

    /// The problems of groups without a move, in the order of the groups.
    package var problems: [PlacementProblem] {
        guard state.isPlaced else { return [] }
        if isEveryGroupInPlace { return [] }
        let balance = balanceObstacle ?? Self.due
        return state.groups.compactMap { group, known in
            problem(of: group, known, balance).map { kind, sentence in
                PlacementProblem(
                    group: group, kind: kind, replicas: known.voters.count,
                    wanted: state.replicas(of: known), sentence: sentence)
            }
        }
    }

    /// Whether the nodes and the index of the groups show that no group has a problem.
    private var isEveryGroupInPlace: Bool {
        zoneNames.count < 2 && state.allGroupsHaveTargetSize
            && placement.hosts.allSatisfy { node, host in
                !state.isInAnyGroup(node)
                    || host.mayKeepReplicas && !state.isListedWithOtherDisk(node, than: host.store)
            }
    }

    /// - Parameter balance: why no move for balance starts.
    private func problem(
        of group: GroupID, _ known: GroupState, _ balance: String
    ) -> (PlacementProblem.Kind, String)? {
        if known.configuration == nil {
            return (
                .unreported, "nobody has reported its members yet; its leader's agent does that"
            )
        }
        if known.move != nil { return nil }
        let (voters, wanted) = (known.voters, state.replicas(of: known))
        let lost = placement.votersToReplace(in: known)
        let kept = voters.count - lost.count
        if kept == wanted && lost.isEmpty { return crowding(known, balance) }
        let rest = lost.map { node in
            placement.mayKeepReplicas(node)
                ? "; \(node.text) has lost its disk" : "; \(node.text) must give its replica up"
        }.joined()
        let why = verdicts[.replicas(group)].wait.map { sentence($0, in: group) } ?? Self.due
        if kept >= wanted {
            let more = counted(voters.count - wanted, "replica")
            return (.surplus, "it has \(more) too many\(rest); \(why)")
        }

        return (.short, "it lacks \(counted(wanted - kept, "replica"))\(rest); \(why)")
    }

    /// The problem of a group with the wanted number of replicas. One zone for all nodes is a note.
    private func crowding(
        _ group: GroupState, _ balance: String
    ) -> (PlacementProblem.Kind, String)? {
        if zoneNames.count < 2 { return nil }
        let voters = group.voters
        let zones = Set(voters.map { placement.hosts[$0]?.zone ?? "" })
        if zones.count == voters.count { return nil }
        let stops = state.zoneCriticalForQuorum(of: voters).map {
            "it stops if the zone \($0) fails"
        }
        let change = BalanceChooser(placement).balancingMove(
            voters, of: voters.count, .init(bytes: group.bytes))
        guard let change, change.why == .zones else {
            let avoided = avoided.first {
                $0.kind == .replicas && !zones.contains(placement.hosts[$0.node]?.zone ?? "")
            }
            let why = avoided?.sentence ?? "no other zone has a node that would help"
            return stops.map { (.crowded, "\($0); \(why)") }
        }
        var why = balance
        if let setback = group.setback, now < setback.until, setback.node == change.target {
            why =
                "the last move to \(setback.node.text) failed: "
                + "\(Messages.sentence(setback.refusal)); it is tried again at "
                + Messages.moment(setback.until)
        }
        return (.crowded, (stops ?? "its replicas could be in more zones") + "; " + why)
    }

    // MARK: The cluster

    /// What concerns the whole cluster: weaknesses of its layout, and why balance waits.
    package var notes: [String] {
        guard state.isPlaced else { return [] }
        var notes: [String] = []
        let (wanted, able) = (
            state.replicas, placement.hosts.values.count(where: \.mayKeepReplicas)
        )
        if able < wanted {
            notes.append(
                "only \(counted(able, "node")) can have replicas, but each group wants \(wanted)")
        }
        if wanted.isMultiple(of: 2) {
            notes.append(
                "an even number of replicas: \(wanted) tolerate no more failures than \(wanted - 1)"
            )
        }
        if zoneNames.count == 1, let zone = zoneNames.first, !zone.isEmpty {
            notes.append("all nodes are in the zone \(zone), so every group stops if it fails")
        }
        if zoneNames.count > 1, zoneNames.contains("") {
            let names = placement.hosts.filter { $0.value.zone.isEmpty }.map(\.key.text)
            notes.append("nodes without a zone count as one zone: \(Messages.brief(names))")
        }
        let silent = placement.hosts.filter { !$0.value.isUp && $0.value.mayKeepReplicas }.map(
            \.key
        )
        .filter { state.nodes[$0]?.agent == .down }
        if !silent.isEmpty {
            notes.append(
                "silent nodes keep their replicas until their removal begins: "
                    + "\(Messages.brief(silent.map(\.text))); "
                    + "`\(CommandText("removals", of: named))` shows when")
        }
        let listed = state.nodes.values.filter { $0.agent.isHeard }.flatMap(\.groups)
        let unknown = Set(listed.map(\.group).filter { state.groups[$0] == nil })
        if !unknown.isEmpty {
            notes.append(
                "nothing moves in groups that nodes list, but no leader's agent has reported: "
                    + Messages.brief(unknown.sorted().map(\.text)))
        }
        notes += avoided.map(\.sentence) + placement.nearlyFullDisks.map(Messages.fullDisk)
        if isSuspended, let balanceObstacle {
            notes.append(balanceObstacle)
        } else if isUneven, let balanceObstacle {
            notes.append("replicas or leaders could be spread more evenly; \(balanceObstacle)")
        }
        return notes
    }

    private var isUneven: Bool {
        state.groups.contains { group, known in
            if known.move != nil { return false }
            if BalanceChooser(placement).balancingMove(
                known.voters, of: state.replicas(of: known), .init(bytes: known.bytes)) != nil
            {
                return true
            }
            guard let leader = known.leader,
                BalanceChooser(placement).lessLoadedLeader(of: known.voters, insteadOf: leader)
                    != nil
            else { return false }
            return state.nodes[leader]?.groups.entry(group)?.capabilities.transfer ?? false
        }
    }

    /// Why no move for balance starts; nil if nothing prevents it.
    private var balanceObstacle: String? {
        guard let wait = verdicts[.placement].wait else { return nil }
        if case .mode = wait.reason { return sentence(wait) }
        return isSuspended ? sentence(wait) : "balance waits: \(sentence(wait))"
    }

    private var isSuspended: Bool {
        state.refusalIfRemovalsAreSuspended != nil || state.isPaused(at: now)
    }
}
