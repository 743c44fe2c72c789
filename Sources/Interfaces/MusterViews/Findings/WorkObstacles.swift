internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Which finding of `status` says that a removal or a change cannot go on?
///
/// A symptom names the work item that is stuck, such as the move of one replica. The removal that waits
/// for this move has the same obstacle.
struct WorkObstacles {
    struct Obstacle {
        /// The code of the finding, which is that of the first cause.
        let finding: FindingCode
        /// The symptom that describes the work.
        let problem: Problem

        var sentence: String { problem.wording.cause }
    }

    private let state: ClusterState
    private let verdicts: ClusterVerdicts
    private var byWorkItem: [WorkItem: Obstacle] = [:]
    /// It stops all work that has begun.
    private var lateDecisions: Obstacle?

    /// Nil for a snapshot without evidence.
    init?(_ snapshot: ClusterSnapshot) {
        guard let evidence = snapshot.evidence else { return nil }
        (state, verdicts) = (snapshot.state, snapshot.verdicts)
        let found = ClusterProblems(of: state, evidence, now: snapshot.now, isAlone: false)
        let problems =
            found.problems + found.inferred + [snapshot.missingManager].compactMap(\.self)
        for finding in Finding.all(among: problems, by: \.symptom) {
            if case let code = finding.cause.symptom.code,
                code == .noManager || code == .decisionsLate
            {
                lateDecisions = Obstacle(finding: code, problem: finding.cause)
            }
            for problem in [finding.cause] + finding.effects {
                for item in Self.workItems(of: problem.symptom) where byWorkItem[item] == nil {
                    byWorkItem[item] = Obstacle(
                        finding: finding.cause.symptom.code, problem: problem)
                }
            }
        }
    }

    /// Nil if the removal can go on, or only waits for its deadline.
    func obstacle(ofRemovalOf node: NodeID) -> Obstacle? {
        firstObstacle(of: [.removal(node), .change(node)])
            ?? (state.changes[node] == nil ? nil : lateDecisions)
    }

    /// Nil if the change, move or cleanup can go on.
    func obstacle(of change: ChangeView) -> Obstacle? {
        if state.changes[change.node] == change.record {
            return firstObstacle(of: [.change(change.node)]) ?? lateDecisions
        }
        let items = GroupStep.all(of: change).map { step -> WorkItem in
            guard let group = step.group, state.groups[group]?.move?.change == change.record else {
                return .seat(change.node, step.group)
            }
            return .move(group)
        }
        return firstObstacle(of: items) ?? lateDecisions
    }

    private func firstObstacle(of items: [WorkItem]) -> Obstacle? {
        var (queue, seen) = (items[...], Set(items))
        while let item = queue.popFirst() {
            if let obstacle = byWorkItem[item] { return obstacle }
            queue += (seats(of: item) + awaitedItems(of: item)).filter { seen.insert($0).inserted }
        }
        return nil
    }

    private func seats(of item: WorkItem) -> [WorkItem] {
        switch item {
        case .change(let node): state.seats.of(.change(node)).map(WorkItem.init)
        case .move(let group): state.seats.of(.move(group)).map(WorkItem.init)
        default: []
        }
    }

    private func awaitedItems(of item: WorkItem) -> [WorkItem] {
        guard let wait = verdicts[item].wait else { return [] }
        if case .replicas(let node) = wait.reason {
            return state.groups(of: node).flatMap { [.replicas($0), .move($0)] }
        }
        // Work that waits for any of several items goes on when one of them ends.
        guard case .others(let others) = wait.until, others.count == 1 else { return [] }
        return others
    }

    private static func workItems(of symptom: Symptom) -> [WorkItem] {
        guard case .work(.outcomeUnknown(let change, let group, _)) = symptom.condition else {
            return symptom.workItems
        }
        return [.seat(change.node, group), .seat(change.joiningNode.node, group)]
    }
}
