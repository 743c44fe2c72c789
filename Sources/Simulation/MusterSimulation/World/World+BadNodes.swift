internal import MusterAgent
internal import MusterFleet
internal import MusterModel
internal import MusterState
internal import MusterTesting

// Nodes that are half broken, and the repair of a dead node beside them.

/// The moves that take the replicas of the dead node.
struct RepairCount {
    /// How many replicas it had when its removal began, and so the fewest moves; nil before.
    var least: Int?
    var begun = 0
    var succeeded = 0
}

extension World {
    private func defect(of node: NodeID) -> BadNodes.Defect? {
        isCalm ? nil : place(of: node).flatMap { options.bad.defects[$0] }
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

    mutating func noteRepair(_ event: Event, before: ClusterState) {
        guard let death = options.bad.death, !isCalm else { return }
        let dead = nodes[death.victim].identity.node
        switch event {
        case .change(.started(let change, _)) where change.node == dead && change.kind == .remove:
            repair.least = repair.least ?? before.groups.count { $0.value.voters.contains(dead) }
        case .move(.started(_, let move, _)) where move.newNode != nil:
            if move.why == .lost || move.why == .missing { repair.begun += 1 }
        case .move(.ended(let group, nil)):
            guard let move = before.groups[group]?.move, move.newNode != nil else { return }
            if move.why == .lost || move.why == .missing { repair.succeeded += 1 }
        default: return
        }
    }

    /// Ends the faults when the repair is done, and counts its moves.
    mutating func judgeRepair() throws {
        guard let death = options.bad.death, !isCalm, let least = repair.least,
            unrepaired(death) == nil
        else { return }
        let spoiling = options.bad.defects.values.count(where: \.spoilsCopies)
        if repair.succeeded > least || repair.begun > least * (1 + spoiling) {
            throw violation(
                .repairsAreFew,
                "\(repair.begun) moves began and \(repair.succeeded) succeeded, for \(least) replicas"
            )
        }
        coverage.repairs.least += least
        coverage.repairs.begun += repair.begun
        becomeCalm()
    }

    /// The faults stop at the limit of the repair.
    func demandRepair() throws {
        guard let death = options.bad.death, !nodes[death.victim].isUp, let text = unrepaired(death)
        else { return }
        throw violation(.repairsEnd, text)
    }

    private func unrepaired(_ death: WorldFault) -> String? {
        let dead = nodes[death.victim].identity.node
        for (group, model) in groups {
            let voters = model.members.filter { $0.value.role == .voter }.map(\.key)
            if voters.contains(dead) || voters.count < options.replicas {
                return "\(group) has the voters \(voters), and \(dead) is dead"
            }
        }
        return nil
    }
}
