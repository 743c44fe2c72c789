package import MusterValues

// What follows from the state of a node. Nothing of this is stored.

extension ListedNode {
    /// Rule 10.5: whether its silence means anything.
    package func isWatched(under policy: ListPolicy) -> Bool {
        switch policy.liveness {
        case .events: false
        case .heartbeats: true
        case .auto: heartbeatKind != nil || profile.lease != nil
        }
    }

    /// How long its heartbeats count.
    package func lease(under policy: ListPolicy) -> Duration {
        profile.lease.map { min(max($0, ListPolicy.leaseMin), policy.lease) } ?? policy.lease
    }

    func heartbeatInterval(under policy: ListPolicy) -> Duration {
        guard profile.lease != nil else { return policy.heartbeatInterval }
        return min(policy.heartbeatInterval, lease(under: policy) / 3)
    }

    /// When its present process last showed that it runs.
    package func lastHeard(_ heartbeat: Timestamp?) -> Timestamp {
        max(started, liveness == .up ? livenessSince : started, heartbeat ?? started)
    }

    /// The log's time of the `nodeUp` of its present process. That of a rival is earlier than `started`.
    var announced: Timestamp { startPlace?.time ?? started }

    /// Like `lastHeard`, but it does not count as a sign of life that a rival has got the name.
    package func lastSign(_ heartbeat: Timestamp?) -> Timestamp {
        let heard = lastHeard(heartbeat)
        return heard > started ? heard : max(announced, heartbeat ?? .zero)
    }

    /// Whether a heartbeat with this mark is from its present process.
    package func isMeant(by stated: ProcessMark) -> Bool {
        stated.counts(for: profile.mark) && rival?.isMeant(by: stated, beside: profile.mark) != true
    }

    /// Whether it is not up only because its heartbeats are missing.
    package var isSilent: Bool { liveness != .up && !isSaidToBeDown }

    /// Whether it gets no writes of the other members.
    var isAbsent: Bool { liveness != .up || displacement != nil }

    /// Whether it is a member with the data that others can copy from.
    package var isSource: Bool { isSynced && liveness == .up && !isPlaceInDoubt }

    /// Rule 10.3: whether it has said that it has data, which is not the rest of a copy.
    var hasOwnData: Bool { profile.blank == false && !(isMember && isDataGivenUp) }

    /// Nil if it is ready for traffic.
    package var notReady: NotReady? {
        if !isMember { return .notMember }
        if isLeaving { return .leaving }
        if liveness == .down && isSaidToBeDown { return .down }
        if !drains.all.isEmpty { return .drained }
        if isPlaceInDoubt { return .displaced }
        if !isSynced { return .notSynced }
        if profile.unreadyReason != nil { return .unready }
        return liveness == .up ? nil : .silent
    }

    /// Rules 10.13 and 10.14: whether something else may answer at its address, or use its disk.
    private var isPlaceInDoubt: Bool {
        displacement != nil || rival.map(mayBeReplaced(by:)) == true
    }

    /// Whether the rival may be a restart of the node at its address, without its data.
    func mayBeReplaced(by rival: Rival) -> Bool {
        guard !rival.isRefused, rival.place.time >= announced, profile.keepsData else {
            return false
        }
        let hasOtherData = rival.mark.hasOtherDisk(than: profile.mark) || rival.nodeUp.blank == true
        return hasOtherData && !rival.mark.hasOtherAddress(than: profile.mark)
    }
}
