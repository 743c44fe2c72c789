package import MusterModel

// Old releases stored a permit to stop a node as a maintenance hold plus a `PlannedStop`.

extension NodeState {
    /// The event that converts a permit of an old release to the present format; nil if the node
    /// has no such permit.
    package var eventConvertingLegacyPermit: NodeEvent? {
        guard let claim = ordinaryHold, let stop = plannedStop else { return nil }
        let id = RequestID(unchecked: "hold-\(claim.since)")
        var permit = Permit(id: id, claim: claim)
        permit.lastStop = stop.awaySince
        let run = ServerRun(
            store: stop.identity.store, serverStart: stop.serverStart,
            process: stop.serverStart == nil ? stop.identity.start : nil)
        let grant = PermitGrant(permit, run: stop.awaySince == nil ? run : nil)
        return .stopAllowed(identity.node, grant: grant)
    }

    /// Updates a permit that is stored in the format of old releases.
    mutating func applyToLegacyPermit(_ event: NodeEvent, at now: Timestamp) {
        switch event {
        case .stopAllowed(_, let start, nil):
            plannedStop = PlannedStop(identity: identity, serverStart: start)
        case .stopAllowed(_, _, let grant?):
            if hasOldPermit && ordinaryHold != grant.permit.claim { return }
            if hasOldPermit { ordinaryHolds[nil] = nil }
            plannedStop = nil
        case .held: plannedStop = nil
        case .wentAway: plannedStop?.awaySince = now
        case .released(_, let why, nil) where why != .back: plannedStop = nil
        default: break
        }
    }
}
