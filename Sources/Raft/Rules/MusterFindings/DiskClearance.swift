package import MusterModel
internal import MusterState

/// May a person empty the disk of this node? Emptying cannot be undone, so it is allowed only if
/// neither the journal nor a leader's report shows that a group needs the disk.
package enum DiskClearance: Sendable {
    case mayBeEmptied
    /// These groups would lose their majority.
    case neededBy([GroupID])
    /// No leader has reported the members of these groups.
    case unconfirmedIn([GroupID])
    /// The leaders of these groups name the disk as a member, although the journal does not.
    case reportedAsMemberOf([GroupID])
    /// The server was recovered by force, and the other voters of these groups may lack some of its writes.
    case hasLastWritesOf([GroupID])
    case hasOnlyCopyOf([ProtectedGroups])

    /// - Parameter evidence: nil for an answer from the journal alone.
    package init(of node: NodeID, in state: ClusterState, _ evidence: Evidence?) {
        let dependents = DiskDependents(state)
        if case let groups = dependents.groupsRelying(on: node), !groups.isEmpty {
            self = .neededBy(groups)
        } else if case let groups = Self.groupsWithLastWrites(on: node, state), !groups.isEmpty {
            self = .hasLastWritesOf(groups)
        } else if case let groups = dependents.unconfirmedGroups(of: node), !groups.isEmpty {
            self = .unconfirmedIn(groups)
        } else if case let groups = Self.groupsReportingDisk(of: node, state, evidence),
            !groups.isEmpty
        {
            self = .reportedAsMemberOf(groups)
        } else if case let groups = dependents.groupsWithOnlyCopy(on: node), !groups.isEmpty {
            self = .hasOnlyCopyOf(groups)
        } else {
            self = .mayBeEmptied
        }
    }

    package var allowsEmptying: Bool { if case .mayBeEmptied = self { true } else { false } }

    /// A write is known to be elsewhere only if the voters that are away or without their data are no majority.
    private static func groupsWithLastWrites(on node: NodeID, _ state: ClusterState) -> [GroupID] {
        let recovered = (state.nodes[node]?.strays ?? []).filter {
            state.recordedGroupMayHaveEvolved(into: $0, reportedBy: node)
        }
        return recovered.map(\.group).filter { id in
            guard let group = state.groups[id], group.voters.contains(node) else { return false }
            let others = group.voters.filter { $0 != node }.compactMap { state.nodes[$0] }.count {
                $0.agent.isHeard && group.member($0.identity.node).map($0.hasData) == true
            }
            return group.voters.count - others >= Proof.quorum(of: group.voters.count)
        }
    }

    private static func groupsReportingDisk(
        of node: NodeID, _ state: ClusterState, _ evidence: Evidence?
    ) -> [GroupID] {
        guard let nodeState = state.nodes[node], nodeState.strays.isEmpty else { return [] }
        func isPresentDisk(_ member: Member) -> Bool {
            member.node == node && member.store == nodeState.identity.store
        }
        return state.groups(of: node).filter { group in
            let reported = evidence?.groups[group]?.view?.view.members.map(\.member) ?? []
            let recorded = state.groups[group]?.configuration?.members ?? []
            return reported.contains(where: isPresentDisk)
                && !recorded.contains(where: isPresentDisk)
        }
    }
}
