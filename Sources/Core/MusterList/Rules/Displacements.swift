import MusterValues

/// Rule 10.14: which of two nodes has an address or a disk?
///
/// The one that starts has it, because the other one is probably dead. A heartbeat of the other one refutes
/// that. If both run, the older one keeps it, so the list does not flap between them.
enum Displacements {
    /// Displaces all others that have the address or the disk of the node.
    static func claim(_ draft: inout NodeDraft) {
        displace(holders(ofPlaceOf: draft.node.profile.mark, beside: draft), by: draft.name, &draft)
    }

    /// A rival has got its name. It is displaced itself if another node has started in its place since it was last heard.
    ///
    /// - Parameter before: the node with its earlier process. The list may know of such a start only by that.
    static func claim(
        afterWaiting lastHeard: Timestamp, for before: ListedNode, _ draft: inout NodeDraft
    ) {
        let (name, mark) = (draft.name, draft.node.profile.mark)
        // A node that the rival has displaced was there first, even if both have started in one millisecond.
        var starts = holders(ofPlaceOf: mark, beside: draft)
            .filter { other, _ in other.displacement?.by != name }
            .map { Displacement(by: $0.name, from: $1, since: $0.announced) }
        if let earlier = before.displacement, earlier.by != name,
            earlier.from == .address
                ? mark.address == before.profile.mark.address
                : mark.store == before.profile.mark.store
        {
            starts.append(earlier)
        }
        guard let later = starts.first(where: { $0.since >= lastHeard }) else {
            return claim(&draft)
        }
        displace(by: later.by, from: later.from, lastRan: lastHeard, &draft)
    }

    /// A rival has to wait for its name, but it already answers at its address, and uses its disk.
    static func claim(for rival: Rival, _ draft: inout NodeDraft) {
        let earlier = holders(ofPlaceOf: rival.mark, beside: draft).filter { holder, _ in
            holder.announced <= rival.place.time
        }
        displace(earlier, by: draft.name, &draft)
    }

    /// The list forgets a rival when it ends or another one follows. It may still answer in the place of the holder.
    static func keepClaimOfRival(followedBy next: Rival?, _ draft: inout NodeDraft) {
        let node = draft.node
        guard let earlier = node.rival, node.displacement == nil,
            node.mayBeReplaced(by: earlier), next.map(node.mayBeReplaced) != true
        else { return }
        displace(by: node.name, from: .address, lastRan: earlier.place.time, &draft)
    }

    /// Lets a displaced node count again that is heard.
    static func advance(_ draft: inout NodeDraft) {
        let node = draft.node
        guard let displacement = node.displacement, node.liveness == .up,
            node.isWatched(under: draft.policy), let heard = draft.whole.evidence.heartbeat,
            heard - displacement.since >= node.heartbeatInterval(under: draft.policy)
        else { return }
        let hasSenior = holders(ofPlaceOf: node.profile.mark, beside: draft).contains { other, _ in
            other.liveness == .up && (other.started, other.name) < (node.started, node.name)
        }
        if hasSenior { return }
        draft.record(.reinstated)
        claim(&draft)
    }

    private static func displace(
        _ holders: [(ListedNode, Displacement.Object)], by name: NodeID, _ draft: inout NodeDraft
    ) {
        for (other, object) in holders {
            draft.whole.decide(about: other) {
                displace(by: name, from: object, lastRan: $0.now, &$0)
            }
        }
    }

    private static func displace(
        by other: NodeID, from object: Displacement.Object, lastRan: Timestamp,
        _ draft: inout NodeDraft
    ) {
        let before = draft.node
        draft.record(.displaced(Displacement(by: other, from: object, since: draft.now)))
        draft.cancelCopiesFromNode(.sourceGone)
        DataTrust.noteAbsence(of: before, lastRan: lastRan, &draft)
    }

    private static func holders(ofPlaceOf mark: ProcessMark, beside draft: NodeDraft) -> [(
        ListedNode, Displacement.Object
    )] {
        let onDisk = draft.list.index.onDisk[mark.store]
        let atAddress = draft.list.index.atAddress[mark.address]
            .filter { !onDisk.contains($0) }
        let names = onDisk.map { ($0, Displacement.Object.disk) } + atAddress.map { ($0, .address) }
        return names.compactMap { name, object in
            name == draft.name ? nil : draft.list.nodes[name].map { ($0, object) }
        }
    }
}
