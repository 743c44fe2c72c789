internal import MusterCommandLine
internal import MusterModel
internal import MusterState

/// Whether a person may empty the disk of a node. That cannot be undone, so no source may speak against it.
struct DiskAdvice {
    let node: NodeID
    let state: ClusterState
    /// Nil for an answer from the journal alone.
    let evidence: Evidence?

    var mayBeEmptied: Bool {
        DiskDependents(state).canClearDiskSafely(of: node) && contradicting.isEmpty
    }

    /// The groups whose leader names the present disk as a member, although the journal does not.
    private var contradicting: [GroupID] {
        guard let known = state.nodes[node], known.strays.isEmpty else { return [] }
        func isPresentDisk(_ member: Member) -> Bool {
            member.node == node && member.store == known.identity.store
        }
        return state.groups(of: node).filter { group in
            let reported = evidence?.groups[group]?.view?.view.members.map(\.member) ?? []
            let recorded = state.groups[group]?.configuration?.members ?? []
            return reported.contains(where: isPresentDisk)
                && !recorded.contains(where: isPresentDisk)
        }
    }

    /// How a person gives the node an empty disk, without touching other data; or why that has to wait.
    ///
    /// - Parameter rest: the end of the sentence if the disk may be emptied.
    func sentence(then rest: String) -> String {
        if let reasonToKeep { return reasonToKeep }
        return (evidence == nil ? "if `muster status` says so too, " : "")
            + "stop the server of \(node.text) and move its data away (only what the group replicates, "
            + "such as etcd's folder \"member\"; not the partitions of a Kafka broker)" + rest
    }

    /// Why the disk may not be emptied now; nil if it may.
    var reasonToKeep: String? {
        let relying = DiskDependents(state).groupsRelying(on: node)
        if !relying.isEmpty {
            return "keep the data of \(node.text) for now, because \(names(relying)) would lose "
                + "the majority without it; add voters there first"
        }
        let unconfirmed = DiskDependents(state).unconfirmedGroups(of: node)
        if !unconfirmed.isEmpty {
            return "keep the data of \(node.text) until a leader has reported the members of "
                + names(unconfirmed)
        }
        if !contradicting.isEmpty {
            return "keep the data of \(node.text), because the leader of \(names(contradicting)) "
                + "reports this disk as a member"
        }
        let only = DiskDependents(state).groupsWithOnlyCopy(on: node)
        if only.isEmpty { return nil }
        return "keep the data of \(node.text), because no other node has a working copy of these "
            + "protected groups: \(only.named)"
    }

    private func names(_ groups: [GroupID]) -> String { Messages.brief(groups.map(\.text)) }
}
