package import MusterValues

/// A change of a `MemberList`. Nothing else changes it.
package enum ListEvent: Hashable, Sendable {
    case node(NodeID, OfNode)
    case list(OfList)
    case request(RequestID, OfRequest)

    /// What has happened to one node.
    package enum OfNode: Hashable, Sendable {
        // What lifecycle events say
        indirect case cameUp(NodeProfile)
        case wentDown(reason: String)
        case askedToLeave(reason: String)
        case ignored(LifecycleEvent.Kind, why: IgnoreReason)
        /// A member reports groups of a replicated store. All changes are suspended.
        case reportedGroups

        // What heartbeats show
        indirect case suspected(lastHeard: Timestamp, by: Principal?)
        case fellSilent(lastHeard: Timestamp)
        case returned
        case seenUp(by: Principal)

        indirect case standing(StandingChange)

        // Joining
        case joinRequested(RequestID)
        /// The requests for it have failed.
        case joinAbandoned
        indirect case joinRefused(ListRefusal)
        /// It joins only by request from now on.
        case excluded
        indirect case copyOrdered(CopyOrder)
        indirect case copyFailed(CopyFailure)
        case copyCancelled(CopyEnd)
        case dataGained(DataGain)
        case dataLost(DataLoss)
        indirect case added(MemberChange)

        // Going
        case removalScheduled(due: Timestamp)
        case removalRescheduled(due: Timestamp, why: DelayReason)
        case removalCancelled(why: CancelReason)
        indirect case removalBlocked(ListRefusal)
        indirect case leaveRefused(ListRefusal)
        indirect case removed(MemberChange, why: RemovalReason)
        case forgotten

        // What operators do
        indirect case held(Claim)
        indirect case holdEnded(RequestID?, why: ClaimEnd.Reason)
        /// Muster would have made the change. With a refusal, it only reports that.
        indirect case proposed(ListPolicy.Automation, withheld: ListRefusal?)
        /// Without a refusal, the proposal was approved.
        indirect case proposalEnded(ListPolicy.Automation, why: ListRefusal?)
    }

    /// What has happened to the whole list.
    package enum OfList: Hashable, Sendable {
        indirect case configured(ListPolicy)
        /// An operator has confirmed the members, which ends a suspension.
        case confirmed
        indirect case paused(Claim)
        indirect case pauseEnded(RequestID?, why: ClaimEnd.Reason)
        /// No node was heard for more than a lease. Only journals of 0.46.0 have it.
        case heartbeatsMissed(HeartbeatGap)
        indirect case blinded(Blindness)
        case sighted
        /// The topic `commands` has all additions and removals up to this version.
        case announced(MembershipVersion)
        /// The cluster is no list any more. Other events have forgotten its nodes.
        case ended
    }

    /// What has become of a request.
    package enum OfRequest: Hashable, Sendable {
        /// It is answered when its node has the data.
        case accepted
        indirect case rejected(ListRefusal)
        case completed
        indirect case failed(ListRefusal)
    }

    /// Why the deadline of a removal changes.
    package enum DelayReason: String, CaseIterable, Hashable, Sendable {
        /// The member could not have been heard for a while.
        case gap
        /// The manager has stopped being blind.
        case thaw
        /// Another node has reported the member as up.
        case evidence
        case extended
        /// Whatever has blocked the removal has ended.
        case released
    }

    /// Why a pending removal has ended.
    package enum CancelReason: String, CaseIterable, Hashable, Sendable {
        case heard, request
    }
}
