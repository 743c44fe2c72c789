extension LifecycleEvent {
    /// The lifecycle event in a fact, which may have the full identity; nil for other facts.
    package init?(_ fact: Fact) {
        switch fact {
        case .lifecycle(let event): self = event
        case .nodeUp(let up):
            self.init(.nodeUp, up.identity)
            (blank, role, address, zone) = (up.blank, up.role, up.address, up.zone)
        case .nodeStopping(let identity): self.init(.nodeDown, identity)
        case .nodeLeaving(let identity, let reason):
            self.init(.nodeLeaving, identity, reason: reason)
        case .synced(let identity, _, _, let command): self.init(.synced, identity, command)
        case .syncFailed(let identity, _, let reason, _, let command):
            self.init(.syncFailed, identity, command, reason: reason)
        case .commandSucceeded(let report): self.init(.synced, report.executor, report.command)
        case .commandFailed(let report, _), .commandOutcomeUnknown(let report):
            self.init(.syncFailed, report.executor, report.command, reason: report.detail)
        case .nodeGroups, .nodeReportedDown, .nodeReportedUp, .groupObserved, .groupDeleted,
            .syncStarted:
            return nil
        }
    }

    private init(
        _ kind: Kind, _ identity: NodeIdentity, _ command: CommandID? = nil, reason: String = ""
    ) {
        self.init(kind, of: identity.node)
        (store, start) = (identity.statedStore, identity.statedStart)
        self.command = command
        self.reason = reason
    }
}

extension Heartbeat {
    /// The process that it is from, as a list tells them apart.
    package var mark: ProcessMark {
        ProcessMark(
            store: identity.statedStore, start: identity.statedStart, process: process,
            address: address)
    }
}

extension NodeIdentity {
    /// An identity in which zeros stand for what nobody has stated. No agent has these zeros.
    package init(_ node: NodeID, store: StoreID? = nil, start: Incarnation? = nil) {
        self.init(node: node, store: store ?? .unknown, start: start ?? Incarnation(0))
    }

    package var statedStore: StoreID? { store == .unknown ? nil : store }
    package var statedStart: Incarnation? { start.value == 0 ? nil : start }
}
