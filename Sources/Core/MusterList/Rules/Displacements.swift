import MusterValues

/// Rule 10.14: which of two nodes has an address or a disk?
///
/// The one that starts has it, because the other one is probably dead. A heartbeat of the other one refutes
/// that. If both run, the older one keeps it, so the list does not flap between them.
enum Displacements {
    /// Displaces all others that have the address or the disk of the node.
    static func claim(_ draft: inout NodeDraft) {
        for (other, object) in holders(beside: draft) {
            let displacement = Displacement(by: draft.name, from: object, since: draft.now)
            draft.whole.decide(about: other) { other in
                let before = other.node
                other.record(.displaced(displacement))
                other.cancelCopiesFromNode(.sourceGone)
                DataTrust.noteAbsence(of: before, lastRan: other.now, &other)
            }
        }
    }

    /// Lets a displaced node count again that is heard.
    static func advance(_ draft: inout NodeDraft) {
        let node = draft.node
        guard let displacement = node.displacement, node.liveness == .up,
            node.isWatched(under: draft.policy), let heard = draft.whole.evidence.heartbeat,
            heard - displacement.since >= node.heartbeatInterval(under: draft.policy)
        else { return }
        let hasSenior = holders(beside: draft).contains { other, _ in
            other.liveness == .up && (other.started, other.name) < (node.started, node.name)
        }
        if hasSenior { return }
        draft.record(.reinstated)
        claim(&draft)
    }

    private static func holders(beside draft: NodeDraft) -> [(ListedNode, Displacement.Object)] {
        let (index, profile) = (draft.list.index, draft.node.profile)
        let onDisk = index.onDisk[profile.store]
        let atAddress = index.atAddress[profile.address].filter { !onDisk.contains($0) }
        let names = onDisk.map { ($0, Displacement.Object.disk) } + atAddress.map { ($0, .address) }
        return names.compactMap { name, object in
            name == draft.name ? nil : draft.list.nodes[name].map { ($0, object) }
        }
    }
}
