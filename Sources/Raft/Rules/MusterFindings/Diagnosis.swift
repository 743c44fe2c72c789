internal import MusterCore
package import MusterModel
internal import MusterState

/// What is wrong with this cluster?
///
/// A diagnosis is computed from the state, the evidence and the verdicts. Each search in the folder
/// `Symptoms` lists what it sees, without looking for causes. `Finding` then puts each effect under
/// its cause.
///
/// The module's invariants: nothing is remembered between diagnoses, so no symptom outlives its
/// cause. Each symptom belongs to exactly one finding, except that an inferred cause may be
/// dropped.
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
    /// Whether the health of some group is unknown, because no agent reports on that group.
    package let isHealthUnknown: Bool

    /// - Parameters:
    ///   - now: the current time of the log.
    ///   - healthTime: the moment as of which reports are judged. It can be before `now`,
    ///     because a reader of the log has not seen the newest heartbeats yet.
    package init(_ state: ClusterState, _ evidence: Evidence, now: Timestamp, healthTime: Timestamp)
    {
        let examined = ExaminedCluster(state, evidence, now: now, healthTime: healthTime)
        var found = Self.symptoms(of: examined)
        let onset = Onset(examined: examined)
        for (index, symptom) in found.enumerated() {
            found[index].cluster = state.id
            found[index].since = symptom.since ?? onset.time(of: symptom)
            if found[index].since == nil {
                found[index].firstSighting = onset.firstSighting(of: symptom)
            }
        }
        symptoms = found
        isHealthUnknown = found.contains { symptom in
            switch symptom.condition {
            case .group(_, .healthUnknown), .group(_, .silentMajority), .cluster(.noNodeIsUp): true
            default: false
            }
        }
    }

    private static func symptoms(of examined: ExaminedCluster) -> [Symptom] {
        let cluster = ClusterSymptoms(examined: examined)
        if let list = examined.state.memberList {
            return ListSymptoms(examined: examined, list: list).all
                + cluster.symptomsOfSuspendedRemovals + cluster.symptomsOfAutomationAndAddresses
        }
        let groups = GroupSymptoms(examined: examined)
        var found = groups.symptomsOfOutages
        found += ReportedSymptoms(examined: examined).all
        found += cluster.symptomsOfSuspendedRemovals
        found += NodeSymptoms(examined: examined).all
        found += groups.symptomsOfWeaknesses
        found += CopySymptoms(examined: examined).all
        found += WorkSymptoms(examined: examined).all(besides: found.flatMap(\.workItems))
        found += cluster.symptomsOfAutomationAndAddresses
        if found.allSatisfy({ $0.severity > .trouble }), let silence = cluster.symptomIfNoNodeIsUp {
            found.append(silence)
        }
        return found + InferredCauses(examined: examined).all
    }
}
