internal import MusterModel
package import MusterVerdicts

extension NodeChange {
    /// The events that end a change that an old release was rolling back; nil for all other changes.
    package var eventsEndingLegacyRollback: NonEmptyEvents? {
        if let refusal = change.oldFailure {
            return ChangeRecovery(self).eventsUndoingChange(refusal)
        }
        guard change.isCancelledRemoval else { return nil }
        return RequestsOnExistingChanges(allocator).eventsCancellingRemovalAndRejoining(
            change, .superseded(change.node))
    }
}
