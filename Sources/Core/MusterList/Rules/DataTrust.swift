import MusterValues

/// Rules 10.2, 10.7, 10.16 and 10.17: how far can the list rely on the data of a member?
///
/// Unknown data is not empty, so no copy overwrites it. It is not current either, so no other member is given up for it.
enum DataTrust {
    /// What a start says about the data of a member.
    ///
    /// - Parameter before: the node before that start.
    static func noteStart(_ event: LifecycleEvent, of before: ListedNode, _ draft: inout NodeDraft)
    {
        guard draft.policy.hasData, draft.node.isSynced else { return }
        let known = before.profile.mark
        if event.mark.hasOtherDisk(than: known) { return noteLoss(.otherDisk, of: before, &draft) }
        if event.blank == true { return noteLoss(.blank, of: before, &draft) }
        let isOnSameDisk =
            event.store != nil && event.store == known.store
            || event.mark.namesSameProcess(as: known)
        if draft.node.isDataUnconfirmed {
            if confirms(event, draft.node) { draft.record(.dataConfirmed) }
        } else if event.blank == nil && !isOnSameDisk {
            draft.record(.dataUnconfirmed)
        }
    }

    /// Rule 10.16. A node cannot know whether the source of its copy had the data, so it cannot confirm such a copy.
    static func confirms(_ nodeUp: LifecycleEvent, _ node: ListedNode) -> Bool {
        nodeUp.blank == false && node.isDataUnconfirmed && !node.isCopyUnconfirmed
    }

    /// Rule 10.17: follows the event by which a node stops being a source.
    ///
    /// - Parameters:
    ///   - before: the node before that event.
    ///   - lastRan: until when it is known to have run.
    static func noteAbsence(of before: ListedNode, lastRan: Timestamp, _ draft: inout NodeDraft) {
        guard draft.policy.hasData, isLastWithItsWrites(before, lastRan: lastRan, draft) else {
            return
        }
        draft.record(.mayHaveNewestData)
        // These have gone while this node counted as a source, but may have outlived it.
        guard lastRan < draft.now else { return }
        protectAbsentMembers(&draft) { $0 > lastRan }
    }

    /// Rule 10.17: the members that went before this one may have passed their writes on to it alone.
    private static func noteLoss(_ how: DataLoss, of before: ListedNode, _ draft: inout NodeDraft) {
        draft.loseData(how)
        if before.mayHaveNewestData || isLastWithItsWrites(before, lastRan: draft.now, draft) {
            protectAbsentMembers(&draft) { $0 <= before.absentSince ?? $0 }
        }
    }

    /// Whether the node was present with the data, and no source is left that was up while it ran.
    private static func isLastWithItsWrites(
        _ node: ListedNode, lastRan: Timestamp, _ draft: NodeDraft
    ) -> Bool {
        let list = draft.list
        func hasItsWrites(_ name: NodeID) -> Bool {
            name != node.name && !draft.whole.isChanged(name)
                && list.nodes[name].map { $0.livenessSince <= lastRan } ?? false
        }
        return node.isSynced && !node.isAbsent
            && !list.index.sources.contains(where: hasItsWrites)
            && !list.index.unconfirmedSources.contains(where: hasItsWrites)
    }

    private static func protectAbsentMembers(
        _ draft: inout NodeDraft, absentSince isMeant: (Timestamp) -> Bool
    ) {
        let name = draft.name
        let others = draft.list.nodes.sorted {
            $0.name != name && $0.isSynced && $0.isAbsent && !$0.mayHaveNewestData
                && isMeant($0.absentSince ?? $0.livenessSince)
        }
        for other in others { draft.whole.record(.node(other.name, .standing(.mayHaveNewestData))) }
    }

    /// Rule 10.17: a member that has asked to leave may have died unnoticed before the other sources came up.
    static func refusalIfNotHeardBesideSource(_ draft: inout NodeDraft) -> ListRefusal? {
        let (node, policy) = (draft.node, draft.policy)
        let (heard, interval) = (
            node.lastSign(draft.whole.evidence.heartbeat), node.heartbeatInterval(under: policy)
        )
        // A `nodeLeaving` that no heartbeat comes close to has waited for the log.
        let lastRan = max(heard, min(node.leavingSince ?? .zero, heard + interval))
        guard policy.hasData, node.isWatched(under: policy),
            isLastWithItsWrites(node, lastRan: lastRan, draft)
        else { return nil }
        draft.whole.wakeUp(at: draft.now + interval / 2)
        return .newestData(node.name)
    }

    /// Why the data of the node must not be given up. A member that is down may never return, so only sources count.
    static func refusalIfDataIsNeeded(_ draft: NodeDraft) -> ListRefusal? {
        let (node, index) = (draft.node, draft.list.index)
        guard draft.policy.hasData, node.isSynced else { return nil }
        let hasEqual =
            index.sources.contains { $0 != node.name }
            || node.isDataUnconfirmed && draft.hasOtherSource
        if !hasEqual { return .lastCopy(node.name) }
        return node.mayHaveNewestData ? .newestData(node.name) : nil
    }
}
