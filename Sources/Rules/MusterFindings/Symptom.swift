package import MusterCore
package import MusterModel
package import MusterVerdicts

/// One thing that is wrong, or worth knowing. A single fault usually has several symptoms, which
/// `Finding` puts together.
package struct Symptom: Sendable {
    package let code: FindingCode
    package let condition: Condition
    package internal(set) var severity: Severity
    /// Nil if it is about the whole log.
    package internal(set) var cluster: ClusterID?
    /// The nodes that are at fault, or that work waits for.
    package internal(set) var nodes: [NodeID]
    /// The nodes on which this work fails; empty if that is not known. Faults of its other nodes are only
    /// the reason why it has begun.
    private(set) var failingNodes: [NodeID] = []
    /// The affected groups. The condition describes the first one.
    package internal(set) var groups: [GroupID]
    /// When it began; nil if that is not recorded.
    package internal(set) var since: Timestamp?
    /// The requests that help, the best first. A manager would accept each of them now.
    package internal(set) var advice: [Advice] = []
    package internal(set) var handwork: [Handwork] = []
    /// The waiting work that it describes.
    package internal(set) var workItems: [WorkItem] = []
    /// The rule that blocks this work; nil if there is none.
    package internal(set) var refusal: Refusal?

    /// How serious a symptom is. The worst comes first.
    package enum Severity: Comparable, Sendable {
        /// A group accepts no writes.
        case loss
        /// Somebody should act.
        case trouble
        /// It would be trouble, but somebody works on a held node.
        case planned
        case notice
    }

    /// What exactly is the matter, with the values for its sentence.
    package enum Condition: Sendable {
        case node(NodeID, NodeCondition)
        case group(GroupID, GroupCondition)
        case copies(CopyCondition)
        case work(WorkCondition)
        case cluster(ClusterCondition)
        /// A cause that nobody reports. It counts only if other symptoms follow from it.
        case inferred(InferredCause)
        /// Something that only a reader of the log can find. That reader has the details.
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

    package var isInferred: Bool { if case .inferred = condition { true } else { false } }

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
