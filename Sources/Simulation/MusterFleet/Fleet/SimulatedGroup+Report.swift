package import MusterModel

// What agents observe of a group: the leader's view of its members, and the state of each server.

extension SimulatedGroup {
    /// The report of a node's agent about its server.
    ///
    /// - Parameters:
    ///   - disks: the disks of the running servers that reach each other.
    ///   - isCut: whether the other nodes cannot reach this one.
    package func report(
        of node: NodeID, _ server: SimulatedNode.Server, _ disks: @autoclosure () -> Disks,
        at now: Timestamp, isCut: Bool = false
    ) -> GroupReport {
        let seat = members[node]
        let isLeader = leader == node && server.isRunning && !isCut
        let state: ServerState
        if !server.isRunning {
            state = .stopped
        } else if isLeader {
            state = .leader
        } else if isCut {
            state = .candidate
        } else {
            state = seat?.role == .voter ? .follower : .learner
        }
        return GroupReport(
            group: id, state: state, term: Term(term),
            leader: server.isRunning && seat != nil && !isCut ? leader : nil,
            applied: server.log.map { LogIndex($0) },
            view: isLeader ? view(disks(), at: now) : nil)
    }

    /// The version in a view: that of the configuration, or else the point at which it is read.
    private var reportedVersion: ConfigurationVersion {
        guard capabilities.configurationVersion == .readPoint else { return version }
        return ConfigurationVersion(term: Term(term), index: max(version.index, LogIndex(commit)))
    }

    /// Whether a view with that version has shown the present members.
    package func isInForce(_ reported: ConfigurationVersion) -> Bool {
        guard capabilities.configurationVersion == .readPoint else { return reported == version }
        return reported.term == Term(term) && version.index <= reported.index
    }

    private func view(_ disks: Disks, at now: Timestamp) -> LeaderView {
        let seen = members.map { node, seat in
            let known = progress[node]
            return MemberView(
                member: Member(node: node, store: seat.store, role: seat.role),
                match: known.map { LogIndex($0.match) },
                contactAge: known.map { max(.zero, now - $0.contact) })
        }
        return LeaderView(
            confirmed: liveVoters(disks) >= quorum, changePermitted: isChangePermitted,
            pending: pending != nil, version: reportedVersion, commit: LogIndex(commit),
            firstIndex: LogIndex(firstIndex), members: seen)
    }
}
