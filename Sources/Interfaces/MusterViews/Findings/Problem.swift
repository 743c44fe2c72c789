internal import MusterCommandLine
internal import MusterCore
package import MusterFindings
package import MusterModel
internal import MusterVerdicts

/// A symptom with its sentences.
package struct Problem: Sendable {
    /// Whether somebody should act.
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

    package private(set) var symptom: Symptom
    private(set) var wording: Wording

    init(_ symptom: Symptom, _ wording: Wording) {
        self.symptom = symptom
        self.wording = wording
    }

    /// A problem that only a reader of the log can find.
    ///
    /// - Parameter cluster: nil if it is about the whole log.
    package init(
        _ code: FindingCode, _ cause: String, steps: [String] = [], weight: Weight = .trouble,
        cluster: ClusterID? = nil, nodes: [NodeID] = [], since: Timestamp? = nil
    ) {
        symptom = Symptom(
            code, .foundInLog, weight == .trouble ? .trouble : .notice, in: cluster, nodes: nodes,
            since: since)
        wording = Wording(cause, steps.map(Remedy.init(stringLiteral:)))
    }

    /// Nil: the log.
    package var cluster: ClusterID? { symptom.cluster }
    package var weight: Weight { symptom.severity <= .trouble ? .trouble : .notice }
    /// Whether a group has no healthy majority, or a list no ready member.
    package var isLoss: Bool { symptom.isKnownLoss }
    /// What is the matter and what to do, on one line.
    package var sentence: String { wording.sentence }

    /// What fails again and again; nil if the problem is another one.
    package var failing: Failing? {
        if case .work(.stalled(let change, let refusal, _)) = symptom.condition,
            refusal.code == .attemptsUsedUp || refusal.code == .commandRejected
        {
            return .step(refusal.nodes.first ?? change.node, since: change.began)
        }
        if case .work(.removalGivenUp(let node, let attempts)) = symptom.condition {
            return .step(node, since: attempts.since)
        }
        guard case .work(.stuck(let work)) = symptom.condition else { return nil }
        return switch (work.kind, work.workItem) {
        case (.repeats, let workItem): workItem.group.map(Failing.moves)
        case (.fails, .seat(let node, _)): symptom.since.map { .step(node, since: $0) }
        case (.fails, _), (.needsPerson, _), (.overdue, _), (.stuck, _): nil
        }
    }

    /// Adds something about the cause that only the log shows.
    package mutating func add(fact: String) { wording.cause += "; " + fact }

    /// Sets the beginning, if only the log shows it.
    package mutating func set(since: Timestamp) { symptom.since = since }

    /// Adds what an agent has said about the last failure.
    package mutating func add(lastReason reason: String) {
        // The refusal of a failed move contains it.
        let words = "; the agent said: "
        if !wording.cause.contains(words) { wording.cause += words + reason }
    }
}

extension FindingCode: ResultConvertible {}

extension Problem: ResultObject {
    package static let form = ResultForm<Problem>([
        .init("cluster", "the affected cluster; absent: the whole log") { $0.cluster },
        .init("sentence", "the description of the problem", title: "description") { $0.sentence },
        .init("code", "its kind") { $0.symptom.code },
        .init("severity", "outage: clients cannot write; notice: nothing has to be done") {
            FindingView.Severity($0.symptom.severity)
        },
        .init("reported", "the kind of problem that agents report; absent: Muster has found it") {
            $0.symptom.reportedProblem?.code
        },
        .init("refusal", "the rule that blocks work; absent: none") { $0.symptom.refusal?.code },
        .init("since", "when it began; absent: that is not recorded") { $0.symptom.since },
    ])
}
