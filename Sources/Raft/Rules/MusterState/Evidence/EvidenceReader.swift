package import MusterModel

/// Gives the rules access to the evidence, and records which parts they read. A decision stores
/// only those parts.
package final class EvidenceReader {
    fileprivate let evidence: Evidence
    private var hasReadAnything = false
    private var isRecordingSuspended = false
    private var hasReadGap = false
    private var hasReadClockRegression = false
    private var hasReadServers = false
    private var unrecordedViewsRead: [UnrecordedView] = []
    /// The positions of the nodes that a rule has read.
    private var nodesRead = SortedMap<Int, Bool>()
    /// The parts of each group's evidence that were read, keyed by the group's position in the
    /// evidence.
    private var groupsRead = SortedMap<Int, AccessedGroupEvidence>()

    package init(_ evidence: Evidence) { self.evidence = evidence }

    /// Runs `body` without recording which groups it reads, so that a search through many groups
    /// does not enlarge the decision.
    ///
    /// Afterwards, the caller must read the groups that it has found once more. A replay sees only
    /// those groups, and has to get the same result.
    package func withoutRecordingReads<Result>(_ body: () -> Result) -> Result {
        let before = isRecordingSuspended
        isRecordingSuspended = true
        defer { isRecordingSuspended = before }
        return body()
    }

    /// Forgets what was read so far. Call this before the next decision.
    package func resetRecordedReads() {
        if !hasReadAnything { return }
        (hasReadAnything, hasReadGap, hasReadClockRegression, hasReadServers) = (
            false, false, false, false
        )
        nodesRead.removeAllKeepingCapacity()
        if !groupsRead.isEmpty { groupsRead = SortedMap() }
        if !unrecordedViewsRead.isEmpty { unrecordedViewsRead = [] }
    }

    /// The number of groups whose evidence the decision contains so far.
    package var countOfGroupsRead: Int { groupsRead.count }

    /// The newest heartbeat in the cluster; nil before the first.
    package var newestHeartbeat: Evidence.Heard? {
        hasReadAnything = true
        return evidence.newest
    }

    /// The latest period in which no node sent a heartbeat; nil if there was none.
    package var latestHeartbeatGap: Evidence.Gap? {
        hasReadAnything = true
        hasReadGap = true
        return evidence.gap
    }

    /// The latest heartbeat, if its append time shows that the log's clock went back by more than a
    /// lease; nil otherwise.
    package var heartbeatAfterClockRegression: Evidence.Heard? {
        hasReadAnything = true
        hasReadClockRegression = true
        return evidence.behind
    }

    /// The first matching leader's view that the journal has not recorded. Only the returned view
    /// is marked as read.
    package func firstUnrecordedView(where isWanted: (UnrecordedView) -> Bool) -> UnrecordedView? {
        guard let view = withoutRecordingReads({ evidence.unheeded.first(where: isWanted) }) else {
            return nil
        }
        hasReadAnything = true
        unrecordedViewsRead = [view]
        return view
    }

    /// The evidence about a node; nil if there is none.
    package func node(_ node: NodeID) -> NodeEvidence? { withNodeEvidence(node) { copy $0 } }

    /// The evidence about a node, including the state of its server. A decision stores the state of
    /// servers only if it calls this function.
    package func serverEvidence(of node: NodeID) -> NodeEvidence? {
        hasReadServers = true
        return self.node(node)
    }

    /// Passes the evidence about a node to `body` without copying it. Returns nil if there is no
    /// evidence about the node.
    package func withNodeEvidence<Result>(
        _ node: NodeID, _ body: (borrowing NodeEvidence) -> Result
    ) -> Result? {
        hasReadAnything = true
        guard let position = evidence.nodes.place(holding: node) else { return nil }
        nodesRead[position] = true
        return evidence.nodes.look(at: position, body)
    }

    /// Whether the node was heard after a moment, or a second process has used its name.
    ///
    /// This marks no evidence as read, so that a decision does not store the last heartbeat of every
    /// node that is gone. If the answer is yes, the caller must read the node, so that a replay gets
    /// the same answer.
    package func hasNews(of node: NodeID, after moment: Timestamp) -> Bool {
        evidence.nodes.look(node) { $0.heard.appended > moment || $0.rival != nil } ?? false
    }

    /// A reader for the evidence about a group. Nothing is marked as read until that reader is
    /// used.
    package func group(_ group: GroupID) -> GroupEvidenceReader {
        GroupEvidenceReader(reader: self, position: evidence.groups.place(holding: group))
    }

    fileprivate func recordRead(_ position: Int?, _ change: (inout AccessedGroupEvidence) -> Void) {
        hasReadAnything = true
        if let position, !isRecordingSuspended {
            groupsRead.update(position, default: AccessedGroupEvidence(), change)
        }
    }

    /// The part of the evidence that the rules have read; nil if they read nothing. It always
    /// includes the newest heartbeat, to show how far the manager had read the log.
    package var partThatWasRead: Evidence? {
        if !hasReadAnything { return nil }
        var part = Evidence()
        part.newest = evidence.newest
        part.unheeded = unrecordedViewsRead
        if hasReadGap { part.gap = evidence.gap }
        if hasReadClockRegression { part.behind = evidence.behind }
        for position in nodesRead.keys {
            var nodeEvidence = evidence.nodes.values[position]
            if !hasReadServers {
                (nodeEvidence.serverStart, nodeEvidence.answersQuestions, nodeEvidence.answer) = (
                    nil, false, nil
                )
            }
            _ = part.nodes.append(evidence.nodes.keys[position], nodeEvidence)
        }
        for (position, reading) in groupsRead {
            let groupPart = reading.partThatWasRead(of: evidence.groups.values[position])
            _ = part.groups.append(evidence.groups.keys[position], groupPart)
        }
        return part
    }
}

/// Gives the rules access to the evidence about one group, and records which parts they read.
package struct GroupEvidenceReader {
    fileprivate let reader: EvidenceReader
    /// The position of the group in the evidence; nil if no agent has reported the group.
    fileprivate let position: Int?

    private func withGroupEvidence<Part>(_ part: (borrowing GroupEvidence) -> Part) -> Part? {
        position.map { reader.evidence.groups.look(at: $0, part) }
    }

    /// The newest report of a leader about its group; nil if no leader has reported yet.
    package var view: GroupEvidence.Observation? {
        reader.recordRead(position) { $0.hasReadWholeView = true }
        return withGroupEvidence { $0.view } ?? nil
    }

    /// The leader's newest report, reduced to one member, so that the decision stores less
    /// evidence.
    package func view(of node: NodeID) -> GroupEvidence.Observation? {
        reader.recordRead(position) {
            $0.viewMembersRead[node] = true
            $0.memberProgressRead[node] = true
        }
        var view = withGroupEvidence { $0.view } ?? nil
        view?.view.members.removeAll { $0.member.node != node }
        return view
    }

    /// The highest term that a member has reported.
    package var termMax: Term {
        reader.recordRead(position) { _ in }
        return withGroupEvidence { $0.termMax } ?? Term(0)
    }

    /// The member's progress and contact times, as tracked across the leader's reports; nil if
    /// there is no evidence about the member.
    package func member(_ node: NodeID) -> MemberEvidence? {
        reader.recordRead(position) { $0.memberProgressRead[node] = true }
        var member = withGroupEvidence { $0.members }?[node]
        member?.own = nil
        member?.allegiance = nil
        return member
    }

    /// The last report of the member's own agent; nil if there is none.
    package func selfReport(_ node: NodeID) -> MemberEvidence.OwnReport? {
        reader.recordRead(position) { $0.selfReportsRead[node] = true }
        return withGroupEvidence { $0.members }?[node]?.own
    }

    /// The leader and term that the member's own agent last reported; nil if its server has no
    /// leader.
    package func acceptedLeader(of node: NodeID) -> AcceptedLeader? {
        reader.recordRead(position) { $0.acceptedLeadersRead[node] = true }
        return withGroupEvidence { $0.members }?[node]?.allegiance
    }

    /// Whether any member reports a leader other than `node`. This marks no evidence as read.
    package func anyReportNamesLeader(otherThan node: NodeID) -> Bool {
        withGroupEvidence { group in
            group.members.hasValue { $0.allegiance?.leader ?? node != node }
        } ?? false
    }
}

/// Which parts of a group's evidence were read.
private struct AccessedGroupEvidence {
    var hasReadWholeView = false
    /// The members whose entries in the leader's view were read individually.
    var viewMembersRead = SortedMap<NodeID, Bool>()
    /// The members whose progress and contact times were read.
    var memberProgressRead = SortedMap<NodeID, Bool>()
    /// The members whose own reports were read.
    var selfReportsRead = SortedMap<NodeID, Bool>()
    /// The members whose reported leader was read.
    var acceptedLeadersRead = SortedMap<NodeID, Bool>()

    func partThatWasRead(of groupEvidence: GroupEvidence) -> GroupEvidence {
        var part = GroupEvidence()
        part.termMax = groupEvidence.termMax
        if hasReadWholeView || !viewMembersRead.isEmpty {
            part.view = groupEvidence.view
            if !hasReadWholeView {
                part.view?.view.members.removeAll { viewMembersRead[$0.member.node] == nil }
            }
        }
        for node in memberProgressRead.keys {
            guard var member = groupEvidence.members[node] else { continue }
            (member.own, member.trend, member.bytesMost) = (nil, LagTrend(), 0)
            (member.allegiance, member.behindSince) = (nil, nil)
            part.members[node] = member
        }
        for node in selfReportsRead.keys {
            guard let selfReport = groupEvidence.members[node]?.own else { continue }
            part.members.update(node, default: MemberEvidence()) { $0.own = selfReport }
        }
        for node in acceptedLeadersRead.keys {
            guard let allegiance = groupEvidence.members[node]?.allegiance else { continue }
            part.members.update(node, default: MemberEvidence()) { $0.allegiance = allegiance }
        }
        return part
    }
}
