package import MusterModel

// Applies decisions of old releases, which stored steps in `Change.oldSteps` and not in seats. If
// an event about a step or a command matches no seat, it updates `oldSteps`.

extension ClusterState {
    /// Whether any change or move still stores its steps in the format of old releases.
    package var hasLegacySteps: Bool {
        guard seats.all.isEmpty else { return false }
        if changes.hasValue({ !$0.oldSteps.isEmpty }) { return true }
        return isPlaced
            && moves.contains { !$0.change.oldSteps.isEmpty }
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
            storeWantedSeats(derived)
        }
    }

    /// The node under which the command's step is stored. That is the command's own node, except
    /// that old releases stored a successor's steps under the replaced node.
    func nodeUnderWhichStepIsStored(_ command: Command) -> NodeID {
        seats[command.node, command.group] == nil
            ? nodeWithChange(involving: command.node) ?? command.node : command.node
    }

    /// The node's step in the format of old releases; nil if it has no such step.
    func legacyStep(_ node: NodeID, _ group: GroupID?) -> Step? {
        guard let group else { return changes[node]?.oldSteps.whole }
        if let change = groups[group]?.move?.change, change.joins(node) {
            return change.oldSteps.byGroup.values.first
        }
        return changes[node]?.oldSteps.byGroup[group]
    }

    /// Updates a step that is stored in the format of old releases.
    ///
    /// - Parameter initial: the step to create if the change has none; nil to create nothing.
    mutating func updateLegacyStep(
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

    /// Whether an old release is rolling the change back, and has issued no command for this step.
    /// If so, finishing the step has removed no member.
    func isLegacyRollbackWithoutCommand(_ node: NodeID, _ group: GroupID?) -> Bool {
        changes.look(node) { $0.oldFailure != nil } == true && step(node, group)?.outstanding == nil
    }

    mutating func blockLegacyPromotions(of node: NodeID, _ refusal: Refusal?) {
        changes.update(node) { change in
            change.oldSteps.byGroup.updateAll { step in
                if step.name == .promote { step.blocked = refusal }
            }
        }
    }

    mutating func removeLegacySteps(in group: GroupID) {
        changes.updateAll { $0.oldSteps.byGroup[group] = nil }
    }
}

extension Change {
    /// Whether the change is active: it is not stalled, and no old release has begun to roll it
    /// back or has marked it as a cancelled removal.
    var isRunning: Bool { phase == .active && !isCancelledRemoval }
}
