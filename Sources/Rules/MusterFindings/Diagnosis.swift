internal import MusterCore
package import MusterModel
internal import MusterState

/// What is wrong with this cluster?
///
/// A diagnosis is computed from the state, the evidence and the verdicts. Nothing is remembered, so no
/// symptom outlives its cause. Each search in `Symptoms` lists what it sees, and does not ask why.
/// `Finding` then puts each effect under its cause.
///
/// For example, the machine n3 of three fails. The searches find three symptoms, which become one finding:
///
/// ```
/// memberDown: n3
///   ├─ voterUnhealthy: n3 in g1 and g2
///   └─ removalBlocked: n3, because g1 would become too small
/// ```
package struct Diagnosis: Sendable {
    package let symptoms: [Symptom]
    /// Whether nobody is heard who could tell whether a group works.
    package let isHealthUnknown: Bool

    /// - Parameters:
    ///   - now: the current time of the log.
    ///   - healthTime: the moment as of which reports are judged. A reader is always slightly late.
    package init(_ state: ClusterState, _ evidence: Evidence, now: Timestamp, healthTime: Timestamp)
    {
        let examined = ExaminedCluster(state, evidence, now: now, healthTime: healthTime)
        let (groups, whole) = (
            GroupSymptoms(examined: examined), ClusterSymptoms(examined: examined)
        )
        var found = groups.outages
        found += ReportedSymptoms(examined: examined).all
        found += whole.suspensions
        found += NodeSymptoms(examined: examined).all
        found += groups.weaknesses
        found += CopySymptoms(examined: examined).all
        found += WorkSymptoms(examined: examined).all(besides: found.flatMap(\.workItems))
        found += whole.others
        if found.allSatisfy({ $0.severity > .trouble }), let silence = whole.totalSilence {
            found.append(silence)
        }
        found += InferredCauses(examined: examined).all
        for index in found.indices { found[index].cluster = state.id }
        symptoms = found
        isHealthUnknown = found.contains { symptom in
            switch symptom.condition {
            case .group(_, .healthUnknown), .cluster(.noNodeIsUp): true
            default: false
            }
        }
    }
}
