/// For how long somebody may stop a node. The node's agent keeps this on its disk, because the journal can
/// lose a permit while its owner still relies on it (rule 7.14).
package struct PermitSpan: Hashable, Sendable {
    /// When the newest permit was granted.
    package var since: Timestamp
    /// When the last permit expires.
    package var until: Timestamp

    package init(since: Timestamp, until: Timestamp) {
        self.since = since
        self.until = until
    }

    /// The hold that stands in for these permits after the journal has lost them.
    package var substituteHold: Interval {
        Interval(
            since: since, until: until, principal: Principal(unchecked: "muster"),
            reason: Self.reasonOfSubstituteHold)
    }

    fileprivate static let reasonOfSubstituteHold =
        "the journal has lost a permit, whose owner may still stop the node"
}

extension NodeState {
    /// The span of its permits, and of a hold that stands in for lost ones; nil if it has neither.
    package var permitSpan: PermitSpan? {
        var intervals = permits?.all.map(\.interval) ?? []
        if let ordinaryHold, ordinaryHold.reason == PermitSpan.reasonOfSubstituteHold {
            intervals.append(ordinaryHold)
        }
        guard let since = intervals.map(\.since).max(), let until = intervals.map(\.until).max()
        else { return nil }
        return PermitSpan(since: since, until: until)
    }
}
