internal import MusterCommandLine
internal import MusterFindings
package import MusterModel
internal import MusterState

/// A change in progress, with the finding that keeps it from going on.
package struct CurrentChangeView: ResultObject {
    private let change: ChangeView
    private let obstacle: WorkObstacles.Obstacle?

    /// All changes, moves and cleanups.
    package static func all(_ snapshot: ClusterSnapshot) -> [CurrentChangeView] {
        let changes = snapshot.changes
        let obstacles = changes.isEmpty ? nil : WorkObstacles(snapshot)
        return changes.map { CurrentChangeView(change: $0, obstacle: obstacles?.obstacle(of: $0)) }
    }

    /// The change of a node: its own, or the one in which it replaces another node.
    package static func of(_ node: NodeID, in snapshot: ClusterSnapshot) -> CurrentChangeView? {
        guard let own = snapshot.state.change(of: node) else { return nil }
        return all(snapshot).first { $0.change.record == own.record }
    }

    private var phaseLabel: String {
        switch change.record.phase {
        case .active: obstacle == nil ? "active" : "blocked"
        case .stalled: "stalled"
        case .old: OldPhase.outputName
        }
    }

    package static let form = ResultForm<CurrentChangeView>(
        ChangeView.subjectForm.members { $0.change } + [
            .init("phase", "the recorded state of the change", .hidden) { $0.change.record.phase },
            .init(
                "phaseLabel", "the state for people; blocked: it is active, but cannot go on",
                title: "phase",
                tones: ["stalled": .bad, "blocked": .warning, OldPhase.outputName: .warning]
            ) { $0.phaseLabel },
            .init("finding", "the code of the finding that explains the obstacle") {
                $0.obstacle?.finding
            },
            .init("trouble", "the recorded reason why the change does not continue", .hidden) {
                $0.change.trouble.refusal
            },
            .init("obstacle", "why the change does not continue, for people", title: "trouble") {
                $0.change.trouble.refusal.map(Messages.sentence) ?? $0.obstacle?.sentence
            },
        ] + ChangeView.progressForm.members { $0.change })
}
