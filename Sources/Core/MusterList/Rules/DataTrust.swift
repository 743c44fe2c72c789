import MusterValues

/// Rules 10.2, 10.7, 10.16 and 10.17: how far can the list rely on the data of a member?
///
/// Unknown data is not empty, so no copy overwrites it. It is not current either, so no other member is given up for it.
enum DataTrust {
    /// What a start says about the data of a member.
    static func noteStart(
        _ event: LifecycleEvent, after known: ProcessMark, _ draft: inout NodeDraft
    ) {
        guard draft.policy.hasData, draft.node.isSynced else { return }
        if event.mark.hasOtherDisk(than: known) { return draft.loseData(.otherDisk) }
        if event.blank == true { return draft.loseData(.blank) }
        let isOnSameDisk =
            event.store != nil && event.store == known.store
            || event.mark.namesSameProcess(as: known)
        if draft.node.isDataUnconfirmed {
            if event.blank == false { draft.record(.dataConfirmed) }
        } else if event.blank == nil && !isOnSameDisk {
            draft.record(.dataUnconfirmed)
        }
    }

    /// Rule 10.17: follows the event by which a node stops being a source.
    ///
    /// - Parameters:
    ///   - before: the node before that event.
    ///   - lastRan: until when it is known to have run.
    static func noteAbsence(of before: ListedNode, lastRan: Timestamp, _ draft: inout NodeDraft) {
        guard draft.policy.hasData, before.isSynced, before.liveness == .up,
            before.displacement == nil
        else { return }
        let list = draft.list
        func hasItsWrites(_ name: NodeID) -> Bool {
            name != before.name && !draft.whole.isChanged(name)
                && list.nodes[name].map { $0.livenessSince <= lastRan } ?? false
        }
        if list.index.sources.keys.contains(where: hasItsWrites) { return }
        if list.index.unconfirmedSources.keys.contains(where: hasItsWrites) { return }
        draft.record(.mayHaveNewestData)
        // These have gone while this node counted as a source, but may have outlived it.
        guard lastRan < draft.now else { return }
        let others = list.nodes.sorted {
            $0.isSynced && $0.liveness != .up && $0.livenessSince > lastRan && !$0.mayHaveNewestData
        }
        for other in others { draft.whole.record(.node(other.name, .standing(.mayHaveNewestData))) }
    }

    /// Why the data of the node must not be given up. A member that is down may never return, so only sources count.
    static func refusalIfDataIsNeeded(_ draft: NodeDraft) -> ListRefusal? {
        let (node, index) = (draft.node, draft.list.index)
        guard draft.policy.hasData, node.isSynced else { return nil }
        let hasEqual =
            index.sources.keys.contains { $0 != node.name }
            || node.isDataUnconfirmed && draft.hasOtherSource
        if !hasEqual { return .lastCopy(node.name) }
        return node.mayHaveNewestData ? .newestData(node.name) : nil
    }
}
