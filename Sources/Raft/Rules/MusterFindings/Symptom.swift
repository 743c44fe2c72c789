package import MusterCore
package import MusterModel
package import MusterVerdicts

/// One thing that is wrong, or worth knowing. A single fault usually has several symptoms, which
/// `Finding` puts together.
package struct Symptom: Sendable {
    package let code: FindingCode
    package let condition: Condition
    package internal(set) var severity: Severity
    /// Nil if the symptom concerns the whole log.
    package internal(set) var cluster: ClusterID?
    /// The nodes that are at fault, or that work waits for.
    package internal(set) var nodes: [NodeID]
    /// For blocked work, the nodes on which the work fails; empty if they are not known. If they
    /// are known, only their faults can explain the symptom. For example, a replacement whose
    /// successor does not catch up is not explained by the old member being down.
    package private(set) var failingNodes: [NodeID] = []
    /// The faulty nodes whose repair would end the symptom, although it does not lie on them. For example, a
    /// server may wait for another one before it starts.
    var awaitedNodes: [NodeID] = []
    /// The nodes whose servers take no part, although the journal has no report of their failure.
    package internal(set) var stoppedServers: [NodeID] = []
    /// The affected groups. The condition describes the first one.
    package internal(set) var groups: [GroupID]
    /// When the symptom began; nil if that is not recorded.
    package var since: Timestamp?
    /// If the beginning is not recorded: the earliest moment at which the symptom is known to have stood.
    package var firstSighting: Timestamp?
    /// The requests that help, the best first. A manager would accept each of them now.
    package internal(set) var advice: [Advice] = []
    package internal(set) var handwork: [Handwork] = []
    /// The waiting work that this symptom describes. That work gets no second symptom.
    package internal(set) var workItems: [WorkItem] = []
    /// The refusal that blocks work because of this symptom; nil if there is none.
    package internal(set) var refusal: Refusal?

    /// How serious a symptom is. The worst comes first.
    package enum Severity: Comparable, Sendable {
        /// A group has no majority, unless silent voters are one. Or a list has no ready member.
        case loss
        /// The engine refuses writes, although its groups may have a majority.
        case writesRefused
        /// Somebody should act.
        case trouble
        /// The outage is expected, because an operator has put its nodes on hold.
        case planned
        case notice
    }

    /// The details of a symptom, from which `MusterViews` builds its sentences.
    package enum Condition: Sendable {
        case node(NodeID, NodeCondition)
        case group(GroupID, GroupCondition)
        case copies(CopyCondition)
        case work(WorkCondition)
        case cluster(ClusterCondition)
        case list(ListCondition)
        /// A cause that no agent reports. It becomes a finding only if it explains another symptom.
        case inferred(InferredCause)
        /// A problem of the log or its managers. The caller that has read the log keeps the
        /// details.
        case foundInLog
    }

    package init(
        _ code: FindingCode, _ condition: Condition, _ severity: Severity = .trouble,
        in cluster: ClusterID? = nil, nodes: [NodeID] = [], groups: [GroupID] = [],
        since: Timestamp? = nil
    ) {
        self.code = code
        self.condition = condition
        self.severity = severity
        self.cluster = cluster
        self.nodes = nodes
        self.groups = groups
        self.since = since
    }

    /// A symptom of one node.
    init(
        _ code: FindingCode, of node: NodeID, _ condition: NodeCondition,
        _ severity: Severity = .trouble,
        since: Timestamp? = nil
    ) {
        self.init(code, .node(node, condition), severity, nodes: [node], since: since)
    }

    /// Whether the reports show that a group has no majority.
    package var isKnownLoss: Bool { severity == .loss && code != .leaderUnknown }

    var isOfList: Bool { if case .list = condition { true } else { false } }

    package var isInferred: Bool { if case .inferred = condition { true } else { false } }

    /// What the agents of its nodes report; nil if Muster has found the symptom itself.
    package var reportedProblem: NodeProblem? {
        if case .node(_, .reported(let problem)) = condition { problem } else { nil }
    }

    func advising(_ advice: [Advice]) -> Symptom {
        var symptom = self
        symptom.advice = advice
        return symptom
    }

    func asking(for handwork: [Handwork]) -> Symptom {
        var symptom = self
        symptom.handwork = handwork
        return symptom
    }

    func failing(on nodes: [NodeID]) -> Symptom {
        var symptom = self
        symptom.failingNodes = nodes
        return symptom
    }

    func blocking(_ workItems: [WorkItem], by refusal: Refusal?) -> Symptom {
        var symptom = self
        (symptom.workItems, symptom.refusal) = (workItems, refusal)
        return symptom
    }
}
