internal import MusterCore
internal import MusterFindings
internal import MusterJournal
package import MusterModel
internal import MusterState
internal import MusterWire

/// The diagnosis of a cluster in words. The health in `status`, the metrics and the alerts follow from it.
package struct ClusterProblems: Sendable {
    /// Every symptom, without regard to its cause.
    package var problems: [Problem] = []
    /// Causes that nobody reports. They appear only in findings.
    package private(set) var inferred: [Problem] = []
    /// Whether nobody is heard who could tell whether a group works.
    package private(set) var isUnknown = false

    package init() {}

    /// - Parameters:
    ///   - now: the current time of the log.
    ///   - isAlone: whether the log contains no other cluster, so that commands need not name it.
    package init(of state: ClusterState, _ evidence: Evidence, now: Timestamp, isAlone: Bool) {
        self.init(examining: state.overview, evidence, now: now, isAlone: isAlone)
    }

    /// The same with exactly these nodes.
    package init(examining state: ClusterState, _ evidence: Evidence, now: Timestamp, isAlone: Bool)
    {
        let snapshot = ClusterSnapshot(state, evidence, now: now)
        let diagnosis = Diagnosis(state, evidence, now: now, healthTime: snapshot.healthTime)
        let named = isAlone ? nil : state.id
        let all = diagnosis.symptoms.map {
            Problem($0, SymptomWords(symptom: $0, snapshot: snapshot, named: named).wording)
        }
        problems = all.filter { !$0.symptom.isInferred }
        problems += state.oversizedDecisions(evidence: evidence, at: now).map {
            Self.oversized($0, $1, in: state)
        }
        problems += Self.publisherMistake(in: snapshot, named).map { [$0] } ?? []
        inferred = all.filter(\.symptom.isInferred)
        isUnknown = diagnosis.isHealthUnknown
    }

    /// One for each cause, the worst first.
    package var findings: [FindingView] { FindingView.all(among: problems + inferred) }

    /// Why a group accepts no writes, and how to recover it. Nil if it has a majority, or if nobody knows.
    ///
    /// - Parameter cluster: the cluster that commands have to name; nil: none.
    package static func loss(
        of group: GroupID, in state: ClusterState, _ evidence: Evidence, now: Timestamp,
        _ cluster: ClusterID?
    ) -> String? {
        let snapshot = ClusterSnapshot(state, evidence, now: now)
        guard let health = snapshot.provable(of: group),
            let symptom = Symptom(lossOf: group, health, in: state),
            case .group(_, let condition) = symptom.condition
        else { return nil }
        let words = SymptomWords(symptom: symptom, snapshot: snapshot, named: cluster)
        let wording = GroupWords(context: words, group: group).predicate(condition)
        return ([wording.cause] + wording.steps.map(\.instruction)).joined(separator: "; ")
    }

    private static func oversized(_ subject: Subject, _ size: Int, in state: ClusterState)
        -> Problem
    {
        let what =
            switch subject {
            case .liveness, .blindness: "the liveness of the nodes"
            case .announcements: "the published announcements"
            case .request(let id): "the request \(id.text)"
            case .removal(let node): "the removal of \(node.text)"
            case .change(let node): "the change of \(node.text)"
            case .placement, .seats, .old: "the nodes of all replicas"
            }
        let due: Timestamp? =
            switch subject {
            case .removal(let node): state.nodes[node]?.removal?.due
            case .change(let node): state.changes[node]?.began ?? state.nodes[node]?.started
            case .liveness, .blindness, .request, .placement, .seats, .announcements, .old: nil
            }
        return Problem(
            .decisionTooLarge,
            "Muster cannot record a decision about \(what): the record would have \(size) bytes, "
                + "and at most \(JournalRecord.bytesMax) can be written",
            steps: ["use fewer groups in each cluster"], cluster: state.id, since: due)
    }

    /// Nodes report, but no group is recorded. A mistake of their publisher may be the reason.
    private static func publisherMistake(in snapshot: ClusterSnapshot, _ named: ClusterID?)
        -> Problem?
    {
        guard snapshot.state.groups.isEmpty, let evidence = snapshot.evidence else { return nil }
        for node in Set(evidence.groups.values.flatMap(\.members.keys)).sorted().prefix(16) {
            let mistakes = PublisherMistake.all(of: node, in: snapshot)
            guard let first = mistakes.first(where: { $0.message == "groupObserved" }) else {
                continue
            }
            return Problem(
                .nodeWarning,
                "no group is known, and a report of \(node.text) is wrong: \(first.mistake)",
                steps: ["see `\(CommandText("node", node.text, of: named))`"], weight: .notice,
                cluster: snapshot.state.id, nodes: [node])
        }
        return nil
    }
}
