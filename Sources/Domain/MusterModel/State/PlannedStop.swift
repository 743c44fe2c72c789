/// The stop that a hold until back allows (rule 7.11). It outlasts the hold only if the node came back.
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
    /// Whether its hold ends when it is back.
    package var isHeldUntilBack: Bool { hold != nil && plannedStop != nil }

    /// Whether its last hold has ended because it came back.
    package var cameBack: Bool { hold == nil && plannedStop != nil }
}
