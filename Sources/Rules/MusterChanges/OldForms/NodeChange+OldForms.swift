internal import MusterModel
package import MusterVerdicts

extension NodeChange {
    /// Ends a change that a release without seats was taking back; nil for all others.
    package var endOfOldForm: Events? {
        if let refusal = change.oldFailure { return ChangeRecovery(self).giveUp(refusal) }
        guard change.isCancelledRemoval else { return nil }
        return ChangeRequests(allocator).cancelRemovalAndRejoin(change, .superseded(change.node))
    }
}
