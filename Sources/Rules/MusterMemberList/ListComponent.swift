internal import MusterModel
internal import MusterVerdicts

/// A component of the rules of a cluster with a `MemberList`.
protocol ListComponent: RuleComponent {}

extension ListComponent {
    var list: MemberList { cluster.memberList ?? MemberList() }
    var joins: ListJoins { ListJoins(situation: situation) }
    var removals: ListRemovals { ListRemovals(situation: situation) }
    var hasData: Bool { policy.sync == .copy }

    /// Rule 10.11: the refusal of every change, also of a requested one.
    var refusalIfRaftIsReported: Refusal? { list.raftReport.map { .raftReported($0.node) } }

    /// Rules 10.10 and 10.11: the refusal of copies and of automatic changes.
    var refusalIfSuspended: Refusal? {
        refusalIfRaftIsReported ?? (list.awaitsConfirmation && hasData ? .restored() : nil)
    }

    /// Whether another member is up and has the data.
    func hasSource(besides node: NodeID) -> Bool { list.index.sources.keys.contains { $0 != node } }
}
