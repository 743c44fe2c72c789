package import MusterModel
package import MusterVerdicts

extension Change {
    /// A change that starts now.
    ///
    /// - Parameter request: nil if automation starts it.
    package init(
        _ kind: Kind, of node: NodeID, on store: StoreID, role: Role, because reason: Reason,
        for request: Request? = nil, groups: GroupSelection = .all, in situation: Situation
    ) {
        self.init(
            kind: kind, node: node, store: store, reason: reason, principal: request?.principal,
            requests: request.map { [$0.id] } ?? [], role: role, groups: groups,
            overrides: request?.overrides ?? [], began: situation.now,
            correlation: situation.correlation)
        riskedGroups = request?.riskedGroups ?? []
    }

    /// The event that records these seats as wanted by this change; empty if there are none.
    package func eventsRequestingSeats(_ wanted: [Seat]) -> [Event] {
        var wanted = wanted
        for index in wanted.indices { wanted[index].step.blockedSince = nil }
        return wanted.isEmpty ? [] : [.seats(.wanted(wanted, of: node))]
    }
}
