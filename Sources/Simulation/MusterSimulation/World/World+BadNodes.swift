internal import MusterAgent
internal import MusterFleet
internal import MusterModel
internal import MusterState
internal import MusterTesting

// Nodes that are half broken, and the repair of a dead node beside them.

extension World {
    private func defect(of node: NodeID) -> BadNodes.Defect? {
        isCalm ? nil : machineIndex(of: node).flatMap { options.bad.defects[$0] }
    }

    /// The failure of a command that would give a replica to a node that rejects them.
    func rejection(of command: Command) -> CommandOutcome? {
        guard defect(of: command.node) == .rejects else { return nil }
        switch command.action {
        case .addMember, .syncGroup: return .failed(.rejected, retryable: false, "no space left")
        default: return nil
        }
    }

    /// The entries per second that the learners of slow nodes get.
    var slowLearners: SortedMap<NodeID, UInt64> {
        var speeds = SortedMap<NodeID, UInt64>()
        for (index, defect) in options.bad.defects
        where !isCalm && (defect == .slow || defect == .stalls) {
            speeds[nodes[index].identity.node] = defect == .slow ? 20 : 0
        }
        return speeds
    }

    /// A shaky leader gives way to any other voter.
    mutating func shakeLeader(of group: GroupID) {
        guard let model = groups[group], let leader = model.leader, defect(of: leader) == .shaky,
            dice.happens(perMille: 150)
        else { return }
        let target = dice.one(of: model.members.keys)
        if target != leader { _ = with(group) { $0.transfer(to: target, $1) } }
    }

    /// Where one disk is full, all agents report their space.
    func addSpace(of index: Int, to seen: inout NodeObservation) {
        guard options.bad.defects.values.contains(where: { $0 == .full || $0 == .overfull }) else {
            return
        }
        let percent: UInt64 =
            switch defect(of: nodes[index].identity.node) {
            case .full: 13
            case .overfull: 4
            default: 50
            }
        seen.space = DiskSpace(free: percent << 30, total: 100 << 30)
        seen.sizes = seen.groups.map { ReplicaSize(group: $0.group, bytes: 1 << 28) }
    }

    // MARK: The repair

    mutating func beginJudgingRepair() {
        guard let death = options.bad.death else { return }
        repairJudge = RepairJudge(
            deadNode: nodes[death.victim].identity.node, replicasWanted: Int(options.replicas),
            spoilingNodes: options.bad.defects.values.count(where: \.spoilsCopies))
    }

    /// Ends the faults when the repair is done, and counts its moves.
    mutating func judgeRepair() throws {
        guard !isCalm, let repairJudge, let movesNeeded = repairJudge.movesNeeded,
            repairJudge.unfinishedRepair(of: groups) == nil
        else { return }
        try demand([Judgement(repairJudge.tooManyMoves)], about: .repairs)
        coverage.repairs.least += movesNeeded
        coverage.repairs.begun += repairJudge.movesBegun
        becomeCalm()
    }

    /// The faults stop at the limit of the repair.
    mutating func demandRepair() throws {
        guard let death = options.bad.death, !nodes[death.victim].isUp else { return }
        try demand([Judgement(repairJudge?.unfinishedRepair(of: groups))], about: .repairs)
    }

}
