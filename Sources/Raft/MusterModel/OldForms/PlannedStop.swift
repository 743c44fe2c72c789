/// An old form of a permit: the node's ordinary hold, with this beside it. It outlasts the hold only if
/// the node came back.
package struct PlannedStop: Hashable, Sendable {
    /// The disk and the start of the agent when the stop was allowed.
    package var identity: NodeIdentity
    /// The start of its server then; nil if the engine does not tell.
    package var serverStart: UInt64?
    /// When Muster saw that the server had stopped; nil if it has not.
    package var awaySince: Timestamp?

    package init(identity: NodeIdentity, serverStart: UInt64?) {
        self.identity = identity
        self.serverStart = serverStart
    }
}

extension NodeState {
    /// Whether its ordinary hold is the old form of a permit.
    package var hasOldPermit: Bool { ordinaryHold != nil && plannedStop != nil }
}
