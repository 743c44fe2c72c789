package import MusterModel

/// A change with its current steps. It is computed from the seats, and never stored.
@dynamicMemberLookup
package struct ChangeView: Sendable {
    package let record: Change
    /// The step that stops the node's servers or clears its disk; nil if there is no such step.
    package var nodeLevelStep: Step?
    /// The step in each group.
    package fileprivate(set) var steps: SortedMap<GroupID, Step>

    /// For each group, a sentence that says what its step waits for. Empty until a caller fills it
    /// in.
    package var waitDescriptions = SortedMap<GroupID, String>()
    /// A sentence that says what the step in `nodeLevelStep` waits for.
    package var nodeLevelWaitDescription: String?

    /// Forwards to the properties of the underlying `Change`.
    package subscript<Value>(dynamicMember path: KeyPath<Change, Value>) -> Value {
        record[keyPath: path]
    }
}

extension Change {
    /// Combines this change with the current steps of its seats. A replacement has two seats in a
    /// group; the result shows the step with the higher `displayPriority`.
    package func withProgress(_ seats: [Seat]) -> ChangeView {
        func displayPriority(_ step: Step) -> Int {
            if step.name == .done { return 0 }
            if step.phase != .ready { return 4 }
            return step.name.isEntry || step.name == .takeBack ? 2 : step.blocked == nil ? 1 : 3
        }
        var result = ChangeView(
            record: self, nodeLevelStep: oldSteps.whole, steps: oldSteps.byGroup)
        for seat in seats {
            guard let group = seat.group else {
                result.nodeLevelStep = seat.step
                continue
            }
            result.steps.update(group, default: seat.step) { step in
                let removed = step.removed || seat.step.removed
                if displayPriority(seat.step) > displayPriority(step) { step = seat.step }
                step.removed = removed
            }
        }
        return result
    }
}
