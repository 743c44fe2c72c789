internal import MusterCommandLine
internal import MusterFindings
internal import MusterList
package import MusterModel
internal import MusterState

/// A change in progress, with the finding that keeps it from going on.
package struct CurrentChangeView: ResultObject {
    private let change: ChangeView
    private let obstacle: WorkObstacles.Obstacle?
    /// Nil in a Raft cluster, like `copy`.
    private var listVersion: MembershipVersion?
    private var copy: Copy?

    /// What a list knows about an open copy.
    private struct Copy {
        let open: ListedNode.OpenCopy
        let replaced: NodeID?
    }

    /// All changes, moves and cleanups. In a list of members, these are the open copies.
    package static func all(_ snapshot: ClusterSnapshot) -> [CurrentChangeView] {
        if snapshot.state.hasMemberList { return copies(in: snapshot.state) }
        let changes = snapshot.changes
        let obstacles = changes.isEmpty ? nil : WorkObstacles(snapshot)
        return changes.map { CurrentChangeView(change: $0, obstacle: obstacles?.obstacle(of: $0)) }
    }

    private static func copies(in state: ClusterState) -> [CurrentChangeView] {
        let nodes = state.nodes.values.compactMap(\.listing.node)
        return nodes.compactMap { node -> CurrentChangeView? in
            guard let open = node.copy else { return nil }
            let change = Change(
                kind: node.isMember ? .replace : .join, node: node.name,
                store: node.profile.store ?? .unknown,
                reason: node.requests.isEmpty ? .policy : .request, principal: nil,
                requests: node.requests, role: node.profile.role, groups: .all, overrides: [],
                began: open.since, correlation: "")
            let replaced = nodes.first { $0.replacement?.successor == node.name }
            return CurrentChangeView(
                change: change.withProgress([]), obstacle: nil, listVersion: state.listVersion,
                copy: Copy(open: open, replaced: replaced?.name))
        }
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

    package static let form: ResultForm<CurrentChangeView> = {
        let subject = ChangeView.subjectForm.members { (view: CurrentChangeView) in view.change }
        let progress = ChangeView.progressForm.members { (view: CurrentChangeView) in view.change }
        return ResultForm(
            subject.map { ["newcomer", "principal"].contains($0.name) ? $0.onlyForRaft : $0 }
                + membersOfCopy + (membersOfPhase + progress).map(\.onlyForRaft))
    }()

    private static let membersOfCopy: [ResultForm<CurrentChangeView>.Member] = [
        .listVersion { $0.listVersion },
        .init("source", "in a list of members: the source of the copy", title: "copies from") {
            $0.copy?.open.order.source
        }.unlessAllLackIt,
        .init("attempt", "the number of that copy's attempt, from 1") {
            $0.copy?.open.order.attempt
        }.unlessAllLackIt,
        .init("replaces", "the member that is removed when that copy has finished") {
            $0.copy?.replaced
        }.unlessAllLackIt,
        .init("command", "the command that has ordered that copy") {
            $0.copy?.open.id
        }.unlessAllLackIt,
    ]

    private static let membersOfPhase: [ResultForm<CurrentChangeView>.Member] = [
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
    ]
}
