internal import MusterModel
internal import MusterState
internal import MusterVerdicts

/// One cause with everything that follows from it.
///
/// Symptoms are taken in the order of their codes. One that earlier symptoms explain becomes their
/// effect, and any other begins a finding. `FindingCode.Role` says what explains what. No symptom is
/// dropped, and each belongs to one finding.
///
/// An item is a symptom, or a value that carries one, such as the symptom with its sentences.
package struct Finding<Item> {
    package let cause: Item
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
            guard let index = causes.finding(explaining: symptom) else {
                causes.note(symptom, inFinding: findings.count)
                findings.append(
                    Finding(cause: item, severity: symptom.isInferred ? .notice : symptom.severity))
                continue
            }
            // A cause that somebody reports is better than an inferred one.
            if symptom.isInferred { continue }
            causes.note(symptom, inFinding: index)
            findings[index].effects.append(item)
            findings[index].severity = min(findings[index].severity, symptom.severity)
        }
        findings.removeAll { symptomOf($0.cause).isInferred && $0.effects.isEmpty }
        for index in findings.indices {
            findings[index].effects.sort { symptomOf($0).severity < symptomOf($1).severity }
        }
        return findings.sorted { $0.severity < $1.severity }
    }
}

extension Symptom {
    /// An inferred cause comes before the reported symptoms with its code.
    fileprivate var rank: (Int, Int) {
        (FindingCode.allCases.firstIndex(of: code) ?? 0, isInferred ? 0 : 1)
    }
}

/// For each impaired node and group, the index of the finding that explains it.
private struct KnownCauses {
    private struct OfCluster: Hashable {
        var nodes = SortedMap<NodeID, Int>()
        var groups = SortedMap<GroupID, Int>()
        var holds = SortedMap<NodeID, Int>()
    }

    private var outageOfManagers: Int?
    private var clusters = SortedMap<ClusterID, OfCluster>()

    func finding(explaining symptom: Symptom) -> Int? {
        let known = symptom.cluster.flatMap { clusters[$0] } ?? OfCluster()
        let ofNodes = symptom.nodes.compactMap { known.nodes[$0] }
        var ofGroup: Int? { symptom.groups.lazy.compactMap { known.groups[$0] }.first }
        if symptom.severity == .planned, let hold = symptom.nodes.first.flatMap({ known.holds[$0] })
        {
            return hold
        }
        // Holds come first among the findings. What is not planned belongs to the fault that came on top.
        let ofNode = ofNodes.first { !known.holds.values.contains($0) } ?? ofNodes.first
        return switch symptom.code.role {
        case .outageOfManagers: outageOfManagers
        case .fault where symptom.nodes.isEmpty: ofGroup
        case .fault: ofNodes.count == symptom.nodes.count ? ofNode : nil
        case .blockedWork: ofNode ?? (symptom.refusal?.code.remedy == .evidence ? ofGroup : nil)
        case .hold, .independent: nil
        }
    }

    mutating func note(_ symptom: Symptom, inFinding index: Int) {
        let role = symptom.code.role
        if symptom.severity == .notice, role != .hold { return }
        if role == .outageOfManagers { outageOfManagers = index }
        guard let cluster = symptom.cluster else { return }
        clusters.update(cluster, default: OfCluster()) { known in
            switch role {
            case .hold: for node in symptom.nodes { known.holds[node] = index }
            case .fault, .blockedWork:
                for node in symptom.nodes where known.nodes[node] == nil {
                    known.nodes[node] = index
                }
                for group in symptom.groups where known.groups[group] == nil {
                    known.groups[group] = index
                }
            case .outageOfManagers, .independent: break
            }
        }
    }
}
