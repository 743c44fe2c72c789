package import MusterModel

/// One cause with everything that follows from it.
///
/// Symptoms are taken in the order of their codes. One that earlier symptoms explain becomes their
/// effect, and any other begins a finding. `KnownCauses` says what explains what. No symptom is
/// dropped, and each belongs to one finding.
///
/// An item is a symptom, or a value that carries one, such as the symptom with its sentences.
package struct Finding<Item> {
    package let cause: Item
    /// The nodes of the cause, without those that other findings explain.
    package private(set) var nodes: [NodeID]
    /// The worst comes first.
    package private(set) var effects: [Item] = []
    /// The worst severity of the cause and its effects.
    package private(set) var severity: Symptom.Severity

    /// The findings among the symptoms of a log and its clusters, the worst first.
    package static func all(among items: [Item], by symptomOf: (Item) -> Symptom) -> [Finding] {
        var findings: [Finding] = []
        var causes = KnownCauses()
        let ordered = items.map { (item: $0, rank: symptomOf($0).rank) }.sorted {
            $0.rank < $1.rank
        }
        for (item, _) in ordered {
            let symptom = symptomOf(item)
            let explanation = causes.explanation(of: symptom)
            // An inferred cause also counts if it is only one of the reasons for a symptom.
            for index in explanation.contributors where !symptom.isInferred {
                findings[index].severity = min(
                    findings[index].severity,
                    max(symptom.severity, symptomOf(findings[index].cause).severity))
            }
            guard let index = explanation.finding else {
                let nodes = explanation.unexplainedNodes
                causes.note(symptom, on: nodes, inFinding: findings.count)
                findings.append(
                    Finding(
                        cause: item, nodes: nodes,
                        severity: symptom.isInferred ? .notice : symptom.severity))
                continue
            }
            // A cause that somebody reports is better than an inferred one.
            if symptom.isInferred { continue }
            causes.note(
                symptom, on: explanation.explainedNodes + explanation.unexplainedNodes,
                inFinding: index)
            findings[index].nodes += explanation.unexplainedNodes
            findings[index].effects.append(item)
            findings[index].severity = min(findings[index].severity, symptom.severity)
        }
        findings.removeAll {
            symptomOf($0.cause).isInferred && $0.effects.isEmpty && $0.severity == .notice
        }
        for index in findings.indices {
            findings[index].effects.sort { symptomOf($0).severity < symptomOf($1).severity }
        }
        return findings.sorted { $0.severity < $1.severity }
    }
}

extension Symptom {
    /// An inferred cause comes before the reported symptoms with its code. Symptoms of single nodes come
    /// before those that they explain together.
    fileprivate var rank: (Int, Int) {
        (
            FindingCode.allCases.firstIndex(of: code) ?? 0,
            isInferred ? -1 : nodes.isEmpty ? .max : nodes.count
        )
    }
}
