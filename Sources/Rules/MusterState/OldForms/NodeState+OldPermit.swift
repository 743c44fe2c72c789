package import MusterModel

// The old form of a permit is the node's ordinary hold, with a `PlannedStop` beside it.

extension NodeState {
    /// The event that turns it into a permit; nil if the node has none in the old form.
    package var grantOfOldPermit: NodeEvent? {
        guard let interval = ordinaryHold, let stop = plannedStop else { return nil }
        let id = RequestID(unchecked: "hold-\(interval.since)")
        var permit = Permit(id: id, interval: interval, ending: .back)
        if let away = stop.awaySince {
            // Its stop has come, so it only waits for the node to be healthy.
            permit.lastStop = away
            permit.finish = Permit.Finish(requests: [], at: away, settling: .zero, needsBoot: false)
        }
        let run = ServerRun(
            store: stop.identity.store, serverStart: stop.serverStart,
            process: stop.serverStart == nil ? stop.identity.start : nil)
        let grant = PermitGrant(permit, run: stop.awaySince == nil ? run : nil)
        return .stopAllowed(identity.node, grant: grant)
    }

    /// Applies what an event means for the old form.
    mutating func applyToOldPermit(_ event: NodeEvent, at now: Timestamp) {
        switch event {
        case .stopAllowed(_, let start, nil):
            plannedStop = PlannedStop(identity: identity, serverStart: start)
        case .stopAllowed(_, _, let grant?):
            if hasOldPermit && ordinaryHold != grant.permit.interval { return }
            if hasOldPermit { ordinaryHold = nil }
            plannedStop = nil
        case .held: plannedStop = nil
        case .wentAway: plannedStop?.awaySince = now
        case .released(_, let why, nil) where why != .back: plannedStop = nil
        default: break
        }
    }
}
