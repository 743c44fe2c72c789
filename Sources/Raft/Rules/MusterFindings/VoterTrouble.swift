package import MusterModel
internal import MusterState

/// Why a voter does not take part in its group, as far as the reports of agents show it.
package enum VoterTrouble: Sendable {
    case serverStopped
    case outOfContact
    /// The number of committed entries that it lacks; nil if the engine does not report that.
    case behind(entries: UInt64?)
    /// Its leader reaches it, but it has stood for election a moment ago.
    case campaigning

    /// Nil if the reports show none of these reasons.
    package init?(of voter: NodeID, in group: GroupID, _ state: ClusterState, _ evidence: Evidence)
    {
        guard let reports = evidence.groups[group] else { return nil }
        if reports.members[voter]?.own?.state == .stopped {
            self = .serverStopped
            return
        }
        guard let view = reports.view?.view,
            let member = view.members.first(where: { $0.member.node == voter })
        else { return nil }
        if member.contactAge.map({ $0 > state.lease }) ?? true {
            self = .outOfContact
        } else if let match = member.match, match < view.commit {
            self = .behind(entries: view.commit.value - match.value)
        } else if member.isCurrent == false {
            self = .behind(entries: nil)
        } else if reports.members[voter]?.own?.state == .candidate {
            self = .campaigning
        } else {
            return nil
        }
    }
}
