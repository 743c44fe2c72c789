package import MusterModel

/// Collects the findings of an audit, and marks those that the auditor accepts.
///
/// Only the first findings of each weight are kept, so that many light ones hide no heavier one.
package struct AuditFindings: Sendable {
    /// In the order of reading.
    package private(set) var kept: [AuditFinding] = []
    /// The number of all findings.
    package private(set) var count = 0
    /// The concessions that the auditor has not made, although findings need them.
    package private(set) var needed: Set<AuditFinding.Concession> = []
    package private(set) var accepted: Set<AuditFinding.Acceptable> = []
    private var counts: [AuditFinding.Weight: Int] = [:]
    private let concessions: Set<AuditFinding.Concession>
    private let known: Set<Hash>

    private static let keptMax = 1000

    /// - Parameters:
    ///   - concessions: what the auditor accepts now.
    ///   - known: the hashes of findings that earlier audits have accepted.
    package init(accepting concessions: Set<AuditFinding.Concession> = [], known: Set<Hash> = []) {
        self.concessions = concessions
        self.known = known
    }

    /// The greatest weight, where accepted findings are notes; nil if there is no finding.
    package var worst: AuditFinding.Weight? { counts.keys.max() }

    /// Takes the next finding.
    package mutating func add(_ finding: AuditFinding) {
        var finding = finding
        if let acceptable = finding.acceptable {
            finding.isAccepted = isAccepted(acceptable)
            if finding.isAccepted {
                accepted.insert(acceptable)
            } else {
                needed.insert(acceptable.concession)
            }
        }
        let weight = finding.isAccepted ? .note : finding.weight
        if counts[weight, default: 0] < Self.keptMax { kept.append(finding) }
        counts[weight, default: 0] += 1
        count += 1
    }

    private func isAccepted(_ acceptable: AuditFinding.Acceptable) -> Bool {
        // The acceptance of a record does not excuse that it is gone.
        concessions.contains(acceptable.concession)
            || acceptable.concession != .newHistory && known.contains(acceptable.hash)
    }
}
