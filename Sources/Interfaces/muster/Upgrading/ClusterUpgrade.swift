import MusterCommandLine
import MusterFindings
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterVerdicts
import MusterViews
import Synchronization

/// Upgrades the nodes of a cluster one after another.
///
/// The upgrade has no state of its own: `UpgradeJournal` reads from the log which nodes are done. So the
/// same command continues where an earlier run has stopped, also on another machine.
struct ClusterUpgrade {
    let journal: UpgradeJournal
    /// nil for a dry run.
    let program: UpgradeProgram?
    let limits: NodeRestart.Limits

    struct Obstacle: Error, CustomStringConvertible {
        let description: String

        init(_ sentence: String) { description = sentence }
    }

    /// - Parameter wanted: the nodes; empty: all members.
    func run(_ wanted: [NodeID]) async throws -> [NodeUpgrade] {
        let first = try await journal.state()
        for node in wanted where first.nodes[node] == nil { throw Query.unknown(node, in: first) }
        let watch = program?.watch(journal.call)
        defer { watch?.end() }
        var rows: [NodeUpgrade] = []
        for node in wanted.isEmpty ? order(first) : wanted {
            if journal.isDone(node, try await journal.state()) {
                rows.append(NodeUpgrade(node: node, outcome: .done, sentence: "is upgraded"))
            } else if program != nil, rows.contains(where: { $0.outcome == .failed }) {
                rows.append(.notStarted(node))
            } else {
                rows.append(await upgrade(node))
            }
        }
        return rows
    }

    /// Returns the members. A node at which the upgrade has stopped is the first. Leaders are the last,
    /// so that leaderships move as rarely as possible.
    private func order(_ state: ClusterState) -> [NodeID] {
        let leaders = Set(state.groups.values.compactMap(\.leader))
        func rank(_ node: NodeID) -> Int {
            !journal.permits(of: node, state).isEmpty ? 0 : leaders.contains(node) ? 2 : 1
        }
        return state.nodes.keys.filter { state.isMember($0) }
            .sorted { (rank($0), $0) < (rank($1), $1) }
    }

    private func upgrade(_ node: NodeID) async -> NodeUpgrade {
        do {
            let look = try await clearLook()
            guard let program else { return try foresee(node, look) }
            try check(node, look)
            program.node.withLock { $0 = node }
            try await NodeRestart(node: node, journal: journal, limits: limits).run(program)
            return NodeUpgrade(node: node, outcome: .done, sentence: "is upgraded")
        } catch {
            let sentence = (program == nil ? "would fail: " : "") + "\(error)"
            return NodeUpgrade(node: node, outcome: .failed, sentence: sentence)
        }
    }

    /// The state with the newest reports. It waits for up to a lease while the health of a group is
    /// unknown, as it is for a moment after an election, or while a queue is deleted.
    private func clearLook() async throws -> ClusterSnapshot {
        let begin = ContinuousClock.now
        while true {
            let look = try await journal.look()
            guard problems(in: look).isUnknown, .now - begin < look.state.lease else { return look }
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    private func problems(in look: ClusterSnapshot) -> ClusterProblems {
        ClusterProblems(of: look.state, look.evidence ?? Evidence(), now: look.now, isAlone: false)
    }

    /// What would happen if it were the node's turn now.
    ///
    /// - Throws: the `Obstacle` that a real run would meet.
    private func foresee(_ node: NodeID, _ look: ClusterSnapshot) throws -> NodeUpgrade {
        // The nodes after an interrupted one depend on its repair.
        let begun = look.state.nodes.keys.filter { !journal.permits(of: $0, look.state).isEmpty }
        guard begun.isEmpty || begun.contains(node) else { return .notStarted(node) }
        try check(node, look)
        let outcome = RequestOutcome.dryRun(
            journal.requestForPermit(of: node, lasting: limits.permit), look.state,
            look.evidence ?? Evidence(), at: max(look.healthTime, look.state.at),
            namesCluster: false)
        if outcome.isRefusedForGood { throw Obstacle(outcome.sentence) }
        return .notStarted(node)
    }

    /// - Throws: an `Obstacle` if somebody else holds the node, or if `status` would not end with 0.
    private func check(_ node: NodeID, _ look: ClusterSnapshot) throws {
        let holds = look.state.nodes[node]?.holds ?? []
        if let hold = holds.first(where: { !journal.isOfUpgrade($0) }) {
            throw Obstacle("is held by \(hold.label)")
        }
        // An earlier run has stopped here, so the node may be the problem that the program mends.
        guard holds.isEmpty else { return }
        let findings = problems(in: look).findings
        if let trouble = findings.first(where: {
            $0.symptoms.contains { $0.severity != .notice && !$0.isInferred }
        }) {
            throw Obstacle("is not started, because the cluster has a problem: \(trouble.sentence)")
        }
    }
}
