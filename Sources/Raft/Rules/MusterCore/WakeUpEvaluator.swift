internal import MusterAllocator
package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Searches one state of a cluster for the next thing to do. Expensive values are computed once and
/// shared between the subjects.
package struct WakeUpEvaluator {
    private let decider: Decider

    /// - Parameter earliest: the time of the evaluation. The time of the last decision is used if
    ///   that is later.
    package init(_ state: consuming ClusterState, evidence: Evidence, at earliest: Timestamp) {
        let moment = max(earliest, state.at)
        decider = state.decider(evidence, at: moment)
    }

    /// Evaluates the subjects in order, until one of them produces events.
    ///
    /// - Returns: the index of that subject, its events, and the evidence that was read; nil if no
    ///   subject produces events.
    package func firstDecision(
        among subjects: ArraySlice<Subject>
    ) -> (place: Int, events: [Event], read: Evidence?)? {
        for place in subjects.indices {
            decider.evidence.resetRecordedReads()
            let events = decider.decideWakeUp(subjects[place])
            if !events.isEmpty { return (place, events, decider.evidence.partThatWasRead) }
        }
        return nil
    }

    /// When the evaluated subjects have to be evaluated again; nil if none of them waits for a
    /// time.
    package var nextWakeUp: Timestamp? { decider.situation.nextWakeUp }
}
