/// Which subjects must a running evaluation still ask the rules about?
///
/// An evaluation goes through its subjects in *passes*. The events of one pass determine the
/// subjects of the next pass. A pass without events is the last.
///
/// Invariant: a subject is skipped only if it has given no decision on the present state.
///
/// Example: of the subjects a, b and c, only a gives a decision. The next pass has the same
/// subjects, but skips b and c, unless a gives another decision.
package struct SubjectWorklist<Subject: Equatable & Sendable, Event: Sendable>: Sendable {
    /// All subjects of this pass.
    package private(set) var subjects: [Subject]
    /// The events that this pass has appended to the journal.
    package private(set) var events: [Event] = []
    /// The index after the last subject that gave a decision in this pass.
    private var next = 0
    /// This number of subjects at the end of the list gave no decision on the present state.
    private var unchangedSuffixLength = 0

    package init(_ subjects: [Subject]) { self.subjects = subjects }

    package var isAtEndOfPass: Bool { next >= subjects.count }

    /// The subjects that may give the next decision, with their indexes in `subjects`.
    package var candidates: ArraySlice<Subject> {
        subjects[next...].dropLast(unchangedSuffixLength)
    }

    /// The candidates, and the subject of the last decision, which may not have been appended.
    package var unfinished: ArraySlice<Subject> { subjects[max(0, next - 1)...] }

    /// Returns the candidate that has given a decision. The pass continues after that subject.
    package mutating func takeDecidingSubject(at index: Int) -> Subject {
        (next, unchangedSuffixLength) = (index + 1, 0)
        return subjects[index]
    }

    package mutating func noteAppended(_ appended: [Event]) { events += appended }

    /// - Parameter followUps: the subjects that the `events` of the finished pass affect.
    package mutating func beginNextPass(over followUps: [Subject]) {
        unchangedSuffixLength =
            zip(subjects[next...].reversed(), followUps.reversed()).prefix(while: ==).count
        (subjects, events, next) = (followUps, [], 0)
    }
}
