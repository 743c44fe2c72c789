import MusterValues

/// What has to be recorded about the whole list, although nobody has sent anything?
enum Upkeep {
    /// A node that is gone stays in the state for so long. Until then, its heartbeat alone brings it back.
    private static let retention: Duration = .seconds(24 * 60 * 60)
    private static let forgottenPerDecisionMax = 256
    /// Nodes that have gone one after another are forgotten together.
    private static let pauseMin: Duration = .seconds(60)

    static func checkPeriodically(_ draft: inout Draft) {
        let (list, now) = (draft.list, draft.now)
        // No event leads to a look at all nodes, so the nodes that come and go meanwhile rely on this wake-up.
        draft.wakeUp(at: now + retention)
        Holds.recordExpiries(&draft)
        let gone = list.nodes.sorted { endOfRetention(of: $0).map { $0 <= now } ?? false }
        if let next = list.nodes.all.lazy.compactMap(endOfRetention).min() {
            draft.wakeUp(at: max(next, now + pauseMin))
        }
        for node in gone.prefix(forgottenPerDecisionMax) {
            draft.record(.node(node.name, .forgotten))
        }
    }

    /// Rule 3.7: no member is removed for being down while the manager may be missing heartbeats.
    static func noteBlindness(_ why: Blindness?, _ draft: inout Draft) {
        switch (why, draft.list.blind) {
        case (let why?, nil): draft.record(.list(.blinded(why)))
        case (nil, _?):
            draft.record(.list(.sighted))
            draft.restartAllDelays(because: .thaw)
        case (nil, nil), (_?, _?): break
        }
    }

    /// Rule 10.12. Nobody answers `addMember` and `removeMember`, so only this event tells the next manager
    /// that they were published.
    static func notePublished(_ version: MembershipVersion, _ draft: inout Draft) {
        guard let oldest = draft.list.announcements.first?.version, oldest <= version else {
            return
        }
        draft.record(.list(.announced(version)))
    }

    /// Rule 10.8. An excluded or drained node stays, because it would otherwise return like a new one.
    private static func endOfRetention(of node: ListedNode) -> Timestamp? {
        guard !node.isMember, node.liveness == .down || node.isLeaving, !node.isExcluded,
            node.holds.all.isEmpty, node.drains.all.isEmpty, node.rival == nil
        else { return nil }
        return max(node.livenessSince, node.departure?.at ?? .zero) + retention
    }
}
