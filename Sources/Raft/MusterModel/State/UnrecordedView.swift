/// A view that a leader calls confirmed, and that the state of the cluster does not reflect (rules 2.10 and 2.11).
///
/// Most of them end within a second, because a fact was on its way or the report was late. One that lasts is
/// either wrong, or is hidden by a wrong report of another node. The members decide which.
package struct UnrecordedView: Hashable, Sendable {
    package var observer: NodeIdentity
    /// The newest report of the observer about the group.
    package var report: GroupReport
    /// The append time of the first report with this term and these members, without a pause of more than a lease,
    /// but not before the decision that it was compared with.
    package var since: Timestamp
    /// The append time of the newest one.
    package var heard: Timestamp
    /// Whether it is to be recorded as soon as it counts. A heartbeat alone changes no known group.
    package var isDeferred = false
    /// The node that has reported a later term; nil if none has.
    package var outrankedBy: NodeID?

    package init(observer: NodeIdentity, report: GroupReport, since: Timestamp) {
        self.observer = observer
        self.report = report
        self.since = since
        heard = since
    }

    /// The word of a member that the group is deleted. Its report has no view.
    package init(
        deletionOf group: GroupID, _ incarnation: GroupIncarnation?, by observer: NodeIdentity,
        at moment: Timestamp
    ) {
        let report = GroupReport(
            group: group, state: .stopped, term: Term(0), leader: nil, applied: nil, view: nil,
            incarnation: incarnation)
        self.init(observer: observer, report: report, since: moment)
    }

    /// Whether it stands for such a word.
    package var isDeletion: Bool { report.state == .stopped }
}

/// The leadership that a server accepts, according to its own agent.
package struct AcceptedLeader: Hashable, Sendable {
    /// Nil if the report names none.
    package var leader: NodeID?
    /// Zero if the report has no term that counts.
    package var term: Term

    package init(leader: NodeID?, term: Term) {
        self.leader = leader
        self.term = term
    }

    /// Whether both can be the same leadership.
    package func agrees(with other: AcceptedLeader) -> Bool {
        (leader == nil || other.leader == nil || leader == other.leader)
            && (term == Term(0) || other.term == Term(0) || term == other.term)
    }
}

extension [Event] {
    /// Whether the reports of members may put these events off, so that their input has no decision. They cannot
    /// do that for an election.
    package var mayBeDeferred: Bool {
        if case .group(.recreated)? = first { return true }
        if case .group(.deleted)? = first { return true }
        return allSatisfy { event in
            switch event {
            case .group(.leaderObserved): false
            case .group: true
            default: false
            }
        }
    }
}
