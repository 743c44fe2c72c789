internal import MusterModel
internal import MusterState

/// The situation of a world when a fault is applied.
package enum WorldSituation: String, CaseIterable, Sendable {
    /// Nothing is in progress.
    case quiet
    case joining, copying, catchingUp, promoting, removing, replacing, transferring
    /// The result of a command is unknown and being observed.
    case inDoubt
    /// A node is silent, and its removal has a deadline.
    case removalDue
    /// No manager owns the partition of the cluster.
    case takingOver
}

extension World {
    var situations: [WorldSituation] {
        var found: Set<WorldSituation> = []
        for change in reference.state.nodeChangeViews {
            switch change.kind {
            case .join: found.insert(.joining)
            case .remove, .leave, .demote: found.insert(.removing)
            case .replace: found.insert(.replacing)
            case .promote: found.insert(.promoting)
            case .transfer: found.insert(.transferring)
            }
            for step in change.steps.values {
                if case .inDoubt = step.phase { found.insert(.inDoubt) }
                switch step.name {
                case .seed: found.insert(.copying)
                case .catchUp: found.insert(.catchingUp)
                case .promote: found.insert(.promoting)
                case .transfer: found.insert(.transferring)
                default: continue
                }
            }
        }
        if reference.state.nodes.values.contains(where: { $0.removal != nil }) {
            found.insert(.removalDue)
        }
        let owners = managers.filter { $0.process != nil && $0.share.contains(reference.home) }
        if owners.isEmpty { found.insert(.takingOver) }
        if found.isEmpty { found.insert(.quiet) }
        return WorldSituation.allCases.filter(found.contains)
    }
}
