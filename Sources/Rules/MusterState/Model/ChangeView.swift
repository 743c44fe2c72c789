package import MusterModel

/// A change with its current steps. It is computed from the seats, and never stored.
@dynamicMemberLookup
package struct ChangeView: Sendable {
    package let record: Change
    /// The step for the whole node; nil if there is none.
    package var whole: Step?
    /// The step in each group.
    package fileprivate(set) var steps: SortedMap<GroupID, Step>

    /// What the step in each group waits for now, in words; empty if nobody has asked the rules.
    package var waits = SortedMap<GroupID, String>()
    /// The same for the step for the whole node.
    package var wholeWait: String?

    /// A property of the record.
    package subscript<Value>(dynamicMember path: KeyPath<Change, Value>) -> Value {
        record[keyPath: path]
    }
}

extension Change {
    /// The change with the steps of its seats. Of two seats in a group, the one that works now counts.
    package func showing(_ seats: [Seat]) -> ChangeView {
        func rank(_ step: Step) -> Int {
            if step.name == .done { return 0 }
            if step.phase != .ready { return 4 }
            return step.name.isEntry || step.name == .takeBack ? 2 : step.blocked == nil ? 1 : 3
        }
        var result = ChangeView(record: self, whole: oldSteps.whole, steps: oldSteps.byGroup)
        for seat in seats {
            guard let group = seat.group else {
                result.whole = seat.step
                continue
            }
            result.steps.update(group, default: seat.step) { step in
                let removed = step.removed || seat.step.removed
                if rank(seat.step) > rank(step) { step = seat.step }
                step.removed = removed
            }
        }
        return result
    }
}
