import MusterCore
package import MusterModel
import MusterState

/// Which subjects of a Raft cluster does an evaluation have to look at?
///
/// Example: reports about g2 and g1 arrive in one batch, while a node joins. Only the subjects that
/// these two groups affect are evaluated, and only once.
package struct SubjectChooser: Sendable {
    /// The groups of the reports since the last evaluation, sorted by name.
    private var reported: [GroupID] = []
    /// The groups with work in one state, if no node and no request has any. Nil if no such state is
    /// known. Reports about the other groups need no evaluation, and no report needs a look at the nodes.
    private var busyGroups: (head: Hash, groups: [GroupID])?

    package init() {}

    func areGroupsIdle(at head: Hash) -> Bool {
        busyGroups?.head == head && busyGroups?.groups.isEmpty == true
    }

    /// Notes what a report about these groups can affect.
    package mutating func note(_ report: GroupsReport) {
        var index = 0
        for entry in report.groups {
            while index < reported.count, reported[index] < entry.group { index += 1 }
            if index == reported.count || reported[index] != entry.group {
                reported.insert(entry.group, at: index)
            }
        }
    }

    /// The subjects with which an evaluation begins: all, or those that the noted reports affect.
    package mutating func takeSubjects(of state: ClusterState, isFull: Bool) -> [Subject] {
        let groups = exchange(&reported, with: [])
        if isFull {
            let subjects = state.subjectsToEvaluate(afterReportOf: nil)
            noteBusyGroups(among: subjects, in: state)
            return subjects
        }
        guard let busyGroups, busyGroups.head == state.head.hash else {
            return state.subjectsToEvaluate(afterReportOf: groups)
        }
        return busyGroups.groups.filter(Set(groups).contains).map(Subject.seats)
    }

    /// The subjects to evaluate after decisions with these events have led to the state.
    mutating func followUpSubjects(after events: [Event], in state: ClusterState) -> [Subject] {
        let subjects = state.subjectsToEvaluate(after: events)
        noteBusyGroups(among: subjects, in: state)
        return subjects
    }

    private mutating func noteBusyGroups(among subjects: [Subject], in state: ClusterState) {
        busyGroups = nil
        // Only the list of all subjects begins with `liveness`.
        guard subjects.first == .liveness else { return }
        var groups: [GroupID] = []
        for subject in subjects.dropFirst() where subject != .placement {
            guard case .seats(let group) = subject else { return }
            groups.append(group)
        }
        busyGroups = (state.head.hash, groups)
    }
}
