package import MusterModel

/// One cause with everything that follows from it.
///
/// Symptoms are taken in the order of their codes, so causes come before their effects. A symptom that
/// an earlier finding explains becomes an effect in that finding. Any other symptom begins a finding.
/// `KnownCauses` has the table of what explains what, and an example.
///
/// Each symptom belongs to exactly one finding. Only an inferred cause can be dropped: if it explains
/// nothing, or if an earlier finding explains it.
///
/// `Item` is `Symptom`, or a type that contains a symptom, for example together with its sentences.
package struct Finding<Item> {
    package let cause: Item
    /// The nodes of the cause, without those that other findings explain.
    package private(set) var nodes: [NodeID]
    /// The symptoms that follow from the cause, the worst first.
    package private(set) var effects: [Item] = []
    /// The worst severity of the cause and its effects.
    package private(set) var severity: Symptom.Severity

    /// The findings among the symptoms of a log and its clusters, the worst first.
    package static func all(among items: [Item], by symptomOf: (Item) -> Symptom) -> [Finding] {
        var findings: [Finding] = []
        var causes = KnownCauses()
        for (item, symptom) in sortedWithCausesFirst(items, by: symptomOf) {
            let explanation = causes.explanation(of: symptom)
            for index in explanation.contributingFindings where !symptom.isInferred {
                let cause = symptomOf(findings[index].cause)
                findings[index].raiseSeverity(because: cause, contributesTo: symptom)
            }
            guard let index = explanation.finding else {
                let nodes = explanation.unexplainedNodes
                causes.record(symptom, on: nodes, inFinding: findings.count)
                findings.append(Finding(cause: item, symptom, on: nodes))
                continue
            }
            // An inferred cause tells the operator nothing new if an earlier finding explains it.
            if symptom.isInferred { continue }
            let nodes = explanation.explainedNodes + explanation.unexplainedNodes
            causes.record(symptom, on: nodes, inFinding: index)
            findings[index].addEffect(item, symptom, newNodes: explanation.unexplainedNodes)
        }
        findings.removeAll { symptomOf($0.cause).isInferred && $0.isNoticeWithoutEffects }
        return sortedWithWorstFirst(findings, by: symptomOf)
    }

    /// Begins a finding. If the cause is inferred, the finding begins as a notice, and later gets
    /// its severity from the symptoms that it explains.
    private init(cause: Item, _ symptom: Symptom, on nodes: [NodeID]) {
        self.cause = cause
        self.nodes = nodes
        severity = symptom.isInferred ? .notice : symptom.severity
    }

    private var isNoticeWithoutEffects: Bool { effects.isEmpty && severity == .notice }

    private mutating func addEffect(_ item: Item, _ symptom: Symptom, newNodes: [NodeID]) {
        nodes += newNodes
        effects.append(item)
        severity = min(severity, symptom.severity)
    }

    /// Raises the finding's severity to that of `cause` or `effect`, whichever is milder. A symptom
    /// that `cause` explains only in part may be listed in another finding. An inferred cause would
    /// then remain a notice without effects, and be dropped. Each cause of a lost majority is an outage.
    private mutating func raiseSeverity(because cause: Symptom, contributesTo effect: Symptom) {
        let milderSeverity = max(cause.severity, effect.severity)
        severity = min(severity, effect.severity == .loss ? .loss : milderSeverity)
    }

    private static func sortedWithCausesFirst(_ items: [Item], by symptomOf: (Item) -> Symptom)
        -> [(Item, Symptom)]
    {
        items.map { (item: $0, order: symptomOf($0).causalOrder) }
            .sorted { $0.order < $1.order }
            .map { ($0.item, symptomOf($0.item)) }
    }

    /// Sorts the findings, and the effects within each finding.
    private static func sortedWithWorstFirst(_ findings: [Finding], by symptomOf: (Item) -> Symptom)
        -> [Finding]
    {
        var sorted = findings.sorted { $0.severity < $1.severity }
        for index in sorted.indices {
            sorted[index].effects.sort { symptomOf($0).severity < symptomOf($1).severity }
        }
        return sorted
    }
}

extension Symptom {
    /// A sort key that puts causes before their effects. Within one code, an inferred cause comes first.
    /// Symptoms with few nodes come next, because together they can explain a symptom with more nodes.
    /// Servers that wait for others come last.
    fileprivate var causalOrder: (ofCode: Int, withinCode: Int) {
        let position = FindingCode.allCases.firstIndex(of: code) ?? 0
        if isInferred { return (position, -1) }
        return (position, nodes.isEmpty || !awaitedNodes.isEmpty ? .max : nodes.count)
    }
}
