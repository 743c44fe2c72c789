internal import MusterCommandLine
internal import MusterCore
internal import MusterFindings
internal import MusterModel
internal import MusterState

/// Puts a symptom into words. It decides nothing: the symptom has all that its sentences need.
struct SymptomWords {
    let symptom: Symptom
    let snapshot: ClusterSnapshot
    /// The cluster that commands have to name; nil: none.
    let named: ClusterID?

    var state: ClusterState { snapshot.state }
    /// The requests that help.
    var requests: [Remedy] { Remedy.requests(symptom.advice, in: named) }

    /// Whether all groups of the symptom have the same voters, so that the details of the first fit the others.
    var areGroupsAlike: Bool {
        let voters = symptom.groups.first.flatMap { state.groups[$0]?.voters }
        return symptom.groups.dropFirst().allSatisfy { state.groups[$0]?.voters == voters }
    }

    /// The step for the servers that somebody should look at; empty if there are none.
    var serverChecks: [Remedy] {
        Remedy.checkingServers(
            of: symptom.handwork.compactMap {
                if case .checkServer(let node) = $0 { node } else { nil }
            })
    }

    /// Nobody has to repair an outage that was announced.
    func unlessPlanned(_ step: Remedy) -> [Remedy] { symptom.severity == .planned ? [] : [step] }

    var wording: Wording {
        var wording =
            switch symptom.condition {
            case .node(let node, let condition):
                NodeWords(context: self, node: node).wording(condition)
            case .group(let group, let condition):
                GroupWords(context: self, group: group).wording(condition)
            case .copies(let condition): ProtectedGroupWords(context: self).wording(condition)
            case .work(let condition): WorkWords(context: self).wording(condition)
            case .cluster(let condition): ClusterWords(context: self).wording(condition)
            case .list(let condition): ListWords(context: self).wording(condition)
            case .inferred(let cause): ClusterWords(context: self).wording(cause)
            case .foundInLog: Wording(symptom.code.guide.meaning)
            }
        wording.cause += Messages.likewise(Array(symptom.groups.dropFirst()))
        return wording
    }

    /// The end of a sentence about a hold or a pause.
    static func until(_ claim: Claim) -> String {
        "until \(Messages.moment(claim.until)), as requested by \(claim.owner)"
            + (claim.name.map { " for \($0)" } ?? "")
            + (claim.reason.isEmpty ? "" : ": \(claim.reason)")
    }
}
