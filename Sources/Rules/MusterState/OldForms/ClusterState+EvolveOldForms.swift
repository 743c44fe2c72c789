package import MusterModel

// The fold of decisions of releases without seats. An event about a step or a command that finds no
// seat is about the `OldSteps` of a change.

extension ClusterState {
    /// Whether the record of a change contains steps.
    package var hasOldSteps: Bool {
        guard seats.all.isEmpty else { return false }
        if changes.hasValue({ !$0.oldSteps.isEmpty }) { return true }
        return isPlaced && moves.contains { !$0.change.oldSteps.isEmpty }
    }

    /// Applies an event that only earlier releases have written, or that translates their state.
    package mutating func apply(_ event: OldEvent) {
        switch event {
        case .sagaRollingBack(let node, let refusal):
            changes.update(node) { $0.phase = .old(.rollingBack(refusal)) }
        case .sagaResumed(let node):
            changes.update(node) { $0.phase = .active }
        case .moveRollingBack(let group, let refusal):
            groups.update(group) { $0.move?.change.phase = .old(.rollingBack(refusal)) }
        case .seatsDerived(let derived):
            changes.updateAll { $0.oldSteps = OldSteps() }
            groups.updateAll { $0.move?.change.oldSteps.byGroup = SortedMap() }
            want(derived)
        }
    }

    /// The node that the events about a command name: that of its seat, or else that of the change.
    func nodeNamedInEvents(_ command: Command) -> NodeID {
        seats[command.node, command.group] == nil
            ? changeOwner(involving: command.node) ?? command.node : command.node
    }

    /// The step of the node in the record of a change; nil if there is none.
    func oldStep(_ node: NodeID, _ group: GroupID?) -> Step? {
        guard let group else { return changes[node]?.oldSteps.whole }
        if let change = groups[group]?.move?.change, change.joins(node) {
            return change.oldSteps.byGroup.values.first
        }
        return changes[node]?.oldSteps.byGroup[group]
    }

    /// - Parameter initial: the step of a node's change that has none there; nil: none begins.
    mutating func changeOldStep(
        _ node: NodeID, _ group: GroupID?, default initial: Step?, _ body: (inout Step) -> Void
    ) {
        if let group, groups.look(group, { $0.move?.change.joins(node) }) == true {
            groups.update(group) { $0.move?.change.oldSteps.byGroup.update(group, body) }
            return
        }
        changes.update(node) { change in
            if let group {
                if let initial, change.oldSteps.byGroup[group] == nil {
                    change.oldSteps.byGroup[group] = initial
                }
                change.oldSteps.byGroup.update(group, body)
            } else if var whole = change.oldSteps.whole ?? initial {
                body(&whole)
                change.oldSteps.whole = whole
            }
        }
    }

    /// Whether a rollback ends the step before a command is issued. Then no member was removed.
    func isOldRollbackWithoutCommand(_ node: NodeID, _ group: GroupID?) -> Bool {
        changes.look(node) { $0.oldFailure != nil } == true && step(node, group)?.outstanding == nil
    }

    mutating func blockOldPromotions(of node: NodeID, _ refusal: Refusal?) {
        changes.update(node) { change in
            change.oldSteps.byGroup.updateAll { step in
                if step.name == .promote { step.blocked = refusal }
            }
        }
    }

    mutating func forgetOldSteps(in group: GroupID) {
        changes.updateAll { $0.oldSteps.byGroup[group] = nil }
    }
}

extension Change {
    /// Whether it works towards its seats: it is not stalled, and is not being taken back.
    var isRunning: Bool { phase == .active && !isCancelledRemoval }
}
