internal import MusterCore
internal import MusterModel
internal import MusterState

/// How a group is that the engine needs for itself, such as RabbitMQ's metadata store.
///
/// Every agent reports the group as its server sees it. As in the proof, the worst report counts. But a
/// server that is cut off sees all others as missing, so a report without a majority counts only if no
/// report has one. The last reports of stopped servers count only if no server runs.
struct EngineGroupHealth {
    private let name: String
    private let needed: Int
    private let working: [NodeID]
    private let missing: [NodeID]

    /// How many more members may fail; negative without a majority.
    private var spare: Int { working.count - needed }

    /// The groups that the agents of a cluster report, each once.
    static func all(in state: ClusterState) -> [EngineGroupHealth] {
        let present = state.nodes.filter { state.tombstones[$0.value.identity.store] == nil }
        let stopped = Set(present.filter { $0.value.hasStoppedServer }.map(\.key))
        let current = present.filter { $0.value.isObserved && !stopped.contains($0.key) }
        let reports = (current.isEmpty ? present : current).flatMap { _, node in
            node.inventory?.protected.filter(\.belongsToEngine) ?? []
        }
        let views = reports.map { EngineGroupHealth($0, without: stopped) }
        return Dictionary(grouping: views, by: \.name).values
            .compactMap { views in
                let worstFirst = views.sorted { $0.spare < $1.spare }
                return worstFirst.first { $0.spare >= 0 } ?? worstFirst.last
            }
            .sorted { $0.name < $1.name }
    }

    private init(_ report: ProtectedGroups, without stopped: Set<NodeID>) {
        name = report.names.first ?? report.kind
        needed = Int(report.needed)
        working = report.copies.filter { !stopped.contains($0) }
        missing = (report.behind + report.copies.filter(stopped.contains)).sorted()
    }

    /// What a person should know; nil if the group can spare a member.
    func problem(in state: ClusterState, at now: Timestamp) -> Problem? {
        if spare > 0 { return nil }
        if missing.isEmpty, spare == 0 {
            return Problem(
                cluster: state.id,
                sentence:
                    "the \(name) needs each of its \(counted(needed, "member")), so it pauses "
                    + "while one of them is away; with three nodes it can spare one",
                weight: .notice)
        }
        let isLost = spare < 0
        let isPlanned = !isLost && missing.allSatisfy { state.isHeld($0, at: now) }
        let advice =
            isPlanned
            ? "stop no other node until the work on held nodes is done" : Messages.checking(missing)
        var problem = Problem(
            cluster: state.id,
            sentence: "the \(name) has \(isLost ? "lost its majority" : "no spare member"): "
                + "\(numbers); \(advice)",
            weight: isPlanned ? .notice : .trouble, isLoss: isLost)
        problem.isPlanned = isPlanned
        if !isPlanned { problem.handwork = missing.map(Handwork.checkServer) }
        return problem
    }

    private var numbers: String {
        "it needs \(needed) of its \(working.count + missing.count) members, and has \(working.count) "
            + "(missing: \(missing.map(\.text).joined(separator: " ")))"
    }
}

extension NodeState {
    /// Whether its agent runs and can ask its server.
    fileprivate var isObserved: Bool {
        liveness == .up
            && !problems.contains { $0.code == .unobserved || $0.code == .accessRefused }
    }

    /// Whether its agent says that its server does not work.
    fileprivate var hasStoppedServer: Bool {
        problems.contains { $0.code.meansServerFailure && $0.group == nil }
    }
}
