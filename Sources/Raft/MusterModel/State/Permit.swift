/// One owner's permission to stop a node any number of times (rule 7.11). The node counts as away while it has one.
package struct Permit: Hashable, Sendable {
    /// The id of the request that got it.
    package var id: RequestID
    /// When it was granted, when it expires, and its owner.
    package var claim: Claim
    /// Only a stored permit has another ending than `finished`, and no rule reads it.
    package var ending = Ending.finished
    /// The process that asked for it; nil if the request did not say.
    package var sender: Request.Sender?
    /// The decision that granted it.
    package var granted = SequenceNumber(0)
    /// The count of an old permit for one restart. No rule reads it.
    package var stopsAwaited: UInt32 = 0
    /// When Muster last saw the server stop; nil if it has not since the grant.
    package var lastStop: Timestamp?
    /// The boot of the node's machine at the grant; nil if its agent did not tell.
    package var machineStart: UInt64?
    /// Nil until its owner says that the work is finished.
    package var finish: Finish?
    /// Whether it has taken the place of a permit with the same name.
    package var isRenewal = false

    /// The owner's word that the work is finished.
    package struct Finish: Hashable, Sendable {
        /// The requests that are answered when the permit ends.
        package var requests: [RequestID]
        package var at: Timestamp
        /// How long the server must run without a stop after that.
        package var settling: Duration
        /// Whether the machine must have booted since the grant.
        package var needsBoot: Bool
        /// When the settling time began; nil while the node is not healthy.
        package var steadySince: Timestamp?

        package init(requests: [RequestID], at: Timestamp, settling: Duration, needsBoot: Bool) {
            self.requests = requests
            self.at = at
            self.settling = settling
            self.needsBoot = needsBoot
        }

        /// Long enough for a reboot that a program has ordered just before its end.
        package static let settlingDefault = Duration.seconds(30)
    }

    /// How a permit has ended.
    package typealias End = ClaimEnd

    /// Why a permit was changed.
    package enum Amendment: String, CaseIterable, Hashable, Sendable {
        case finished
        case extended
        /// The settling time has begun.
        case steady
        /// The node was not healthy during the settling time, which will begin again.
        case unsteady
    }

    package init(id: RequestID, claim: Claim) {
        self.id = id
        self.claim = claim
    }
}

/// A new permit, with what its owner is told.
package struct PermitGrant: Hashable, Sendable {
    package var permit: Permit
    /// The run of the server that a stop would end; nil if it is not seen running.
    package var run: ServerRun?
    /// The groups that pause, and the harms that the request has accepted.
    package var harms: [Harm] = []
    /// Why the engine's own check was not asked; nil if it has agreed.
    package var unchecked: String?

    /// `unchecked` of a permit that the journal had lost (rule 7.14).
    package static let recordedAgain = "it was granted earlier, and is only recorded again"

    package init(_ permit: Permit, run: ServerRun?) {
        self.permit = permit
        self.run = run
    }
}
