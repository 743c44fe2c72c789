internal import MusterAllocator
internal import MusterCore
internal import MusterFleet
internal import MusterModel
internal import MusterState

// What has not reached its final state yet, for failure reports.

extension World {
    /// Whether a removal waits for a new node, because too few others can keep the replicas.
    func waitsForNodes(_ change: ChangeView) -> Bool {
        guard state.isPlaced, change.kind == .remove, change.steps.isEmpty else { return false }
        let able = state.placement(at: logNow).hosts.count { $0.value.keeps }
        return state.groups(of: change.node).contains { able < state.replicas(of: $0) }
    }

    /// A group that does not have its replicas on nodes that keep them; nil if there is none.
    var misplaced: String? {
        guard state.isPlaced else { return nil }
        let hosts = state.placement(at: logNow).hosts
        let able = hosts.count { $0.value.keeps }
        for (group, model) in groups {
            let voters = model.members.filter { $0.value.role == .voter }.map(\.key)
            let kept = voters.count { hosts[$0]?.keeps ?? false }
            let wanted = state.replicas(of: group)
            if kept != min(able, wanted) || kept == wanted && voters.count > kept {
                return "\(group) has its replicas on \(voters), and \(able) nodes keep some"
            }
        }
        return nil
    }
}

extension ChangeView {
    /// Whether a leaving node must wait because of the minimum size or because it is the last
    /// voter.
    var waitsForOthers: Bool {
        record.kind == .leave
            && steps.allSatisfy { _, step in
                guard step.name != .done, let blocked = step.blocked else {
                    return step.name == .done
                }
                return blocked.code == .floor
                    || blocked.code == .noTransferTarget && blocked.nodes == [record.node]
            }
    }

    /// The current position, for failure reports.
    var told: String {
        var parts = ["\(record.kind) of \(record.node), because of \(record.reason)"]
        if let newcomer = record.newcomer { parts.append("by \(newcomer.node)") }
        if case .stalled(let refusal, _) = record.phase { parts.append("stalled: \(refusal.code)") }
        if let whole { parts.append("the node: \(whole.told)") }
        parts += steps.map { "\($0.key): \($0.value.told)" }
        return parts.joined(separator: "; ")
    }
}

extension Step {
    var told: String {
        let word: String
        switch phase {
        case .ready: word = blocked.map { "\($0.code) \($0.nodes)" } ?? "ready"
        case .issued(let outstanding): word = "issued \(outstanding.id)"
        case .inDoubt(let outstanding): word = "in doubt \(outstanding.id)"
        case .failed(let refusal): word = "failed \(refusal.code)"
        }
        return "\(name), \(word)"
    }
}
