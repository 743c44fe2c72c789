internal import MusterCore
package import MusterModel
internal import MusterVerdicts

/// A problem or a notice for an operator.
package struct Problem {
    /// How serious it is.
    package enum Weight {
        /// `status` ends with exit code 3.
        case trouble
        case notice
    }

    /// Commands about whose last failure an agent may have said more.
    package enum Failing {
        case moves(GroupID)
        case step(NodeID, since: Timestamp)
    }

    /// Nil: the log.
    package var cluster: ClusterID?
    package private(set) var sentence: String
    package var weight = Weight.trouble
    /// Whether a group has no healthy majority.
    package var isLoss = false
    /// Whether it is only a notice because somebody works on a held node.
    package var isPlanned = false
    /// What fails again and again; nil if the problem is another one.
    package var failing: Failing?
    /// What its sentence tells a person to do on machines.
    package var handwork: [Handwork] = []
    /// Its group, and what it has in common with the same problem of other groups; nil: no group.
    var place: (group: GroupID, cause: String)?

    package init(
        cluster: ClusterID? = nil, sentence: String, weight: Weight = .trouble, isLoss: Bool = false
    ) {
        self.cluster = cluster
        self.sentence = sentence
        self.weight = weight
        self.isLoss = isLoss
    }

    /// All problems of a cluster.
    ///
    /// - Parameters:
    ///   - now: the current time of the log.
    ///   - isAlone: whether the log contains no other cluster, so that commands need not name it.
    ///   - withReports: whether the problems that agents report are included, and come first.
    package static func all(
        of state: ClusterState, _ evidence: Evidence, now: Timestamp, isAlone: Bool = false,
        withReports: Bool = false
    ) -> [Problem] {
        all(
            in: ClusterSnapshot(state, evidence, now: now), isAlone: isAlone,
            withReports: withReports)
    }

    static func all(in snapshot: ClusterSnapshot, isAlone: Bool, withReports: Bool) -> [Problem] {
        let (state, evidence) = (snapshot.state, snapshot.evidence ?? Evidence())
        let verdicts = snapshot.verdicts
        let advice = state.problemAdvice(evidence: evidence, at: snapshot.now, verdicts)
        var search = ProblemSearch(
            snapshot: snapshot, evidence: evidence, verdicts: verdicts,
            cluster: isAlone ? nil : state.id,
            advice: Dictionary(grouping: advice, by: \.subject))
        if withReports { search.addReports() }
        search.run()
        return merged(search.found)
    }

    /// Adds what an agent has said about the last failure.
    package mutating func add(lastReason reason: String) {
        // The refusal of a failed move contains it.
        let words = "; the agent said: "
        if !sentence.contains(words) { sentence += words + reason }
    }

    /// So many groups with the same problem have a line each.
    private static let groupsMax = 3

    /// The same problems, with one line for many groups that have one cause.
    static func merged(_ problems: [Problem]) -> [Problem] {
        var groups = Dictionary(grouping: problems.compactMap(\.place), by: \.cause)
        return problems.compactMap { problem in
            guard let cause = problem.place?.cause else { return problem }
            guard let all = groups[cause] else { return nil }
            if all.count <= groupsMax { return problem }
            groups[cause] = nil
            var first = problem
            first.sentence += Messages.likewise(all.dropFirst().map(\.group))
            return first
        }
    }
}
