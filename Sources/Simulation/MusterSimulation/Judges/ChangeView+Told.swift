internal import MusterCore
internal import MusterModel
internal import MusterState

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
        if let nodeLevelStep { parts.append("the node: \(nodeLevelStep.told)") }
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
