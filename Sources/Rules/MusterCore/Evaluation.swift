internal import MusterAllocator
package import MusterModel
internal import MusterState
internal import MusterVerdicts

/// Evaluates all wake-ups of a state. What several of them need is computed once.
package struct Evaluation {
    private let decider: Decider

    /// - Parameter earliest: the log's time. Answers are never before the state's `at`.
    package init(_ state: consuming ClusterState, evidence: Evidence, at earliest: Timestamp) {
        let moment = max(earliest, state.at)
        decider = state.decider(evidence, at: moment)
    }

    /// The answer to the first wake-up that leads to events.
    ///
    /// - Returns: its place in the list, the events and the evidence that was read; nil if none of
    ///   them leads to events.
    package func firstAnswer(
        to subjects: ArraySlice<Subject>
    ) -> (place: Int, events: [Event], read: Evidence?)? {
        for place in subjects.indices {
            decider.evidence.forget()
            let events = decider.decideWake(subjects[place])
            if !events.isEmpty { return (place, events, decider.evidence.read) }
        }
        return nil
    }

    /// The earliest time that the subjects which were evaluated wait for; nil if there is none.
    package var due: Timestamp? { decider.situation.due }
}
