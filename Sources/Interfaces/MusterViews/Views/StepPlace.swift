package import MusterModel

/// The node and the group of a step.
package struct StepPlace: Hashable {
    package let node: NodeID
    /// Nil: the step is for the whole node.
    package let group: GroupID?

    package init(_ node: NodeID, _ group: GroupID?) {
        self.node = node
        self.group = group
    }
}

extension Decision {
    /// The place of the step that its wake-up has advanced; nil if it has another cause.
    package var stepPlace: StepPlace? {
        guard case .timer(let subject) = cause else { return nil }
        return switch subject {
        case .change(let node): StepPlace(node, nil)
        case .seats(let group): events.first?.subject.node.map { StepPlace($0, group) }
        case .old(let old): old.node.map { StepPlace($0, old.group) }
        case .liveness, .removal, .blindness, .placement, .announcements, .request: nil
        }
    }
}
