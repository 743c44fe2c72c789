package import MusterModel

// Rules 1.11, 2.2, 2.8 and 2.10: which reports may Muster believe? The same check filters both the
// evidence and the facts that change the state.

/// Whether an agent's report about one group can be believed, and if not, why.
package enum ReportCredibility {
    case credible
    /// The reporting server is not part of the recorded group, so the term and the leader that it
    /// names are ignored.
    case fromOutsider
    /// A majority has contradicted the reporting node, but the node still claims another leader or
    /// term.
    case overruled
    /// The group's members are not known yet, and the reporting node is not allowed to introduce
    /// new groups.
    case fromUnauthorizedNode
    /// The server claims to lead, but is not a member, or lists members that cannot have evolved
    /// from the recorded configuration.
    case stray
    /// The server belongs to an earlier or later group with the same name.
    case otherIncarnation
    /// The server leads a recreated group with the same name, which replaces the recorded group.
    case newIncarnation
}

extension ClusterState {
    /// How long reports about a group may still arrive after it was deleted or recreated. If a
    /// majority confirms its leader after this time, Muster concludes that the group still exists.
    package static let reportDelayMax = Duration.seconds(60)

    /// How much earlier a reader has to start reading the log to decode all reports. Agents with
    /// many groups abbreviate a report that repeats an earlier one, so the reader needs both.
    package var reportLookBack: Duration {
        groups.count < RepeatedReport.groupsMin ? .zero : RepeatedReport.lookBack
    }

    /// The report without the terms and views that must not be believed. Nil if the whole report is
    /// ignored, for example because it comes from a replaced disk or another cluster.
    ///
    /// - Parameter appendedAt: when the report was appended to the log; nil to treat it as current.
    func crediblePart(_ report: GroupsReport, appendedAt: Timestamp? = nil) -> GroupsReport? {
        if let appendedAt, let engineSince, appendedAt < engineSince { return nil }
        if !acceptsReports(from: report.observer) { return nil }
        let entries = report.groups.span
        var filtered = report
        var next = 0
        let sender = reportSender(report.observer)
        for index in entries.indices {
            switch credibility(of: entries[index], by: sender, appendedAt ?? at, next: &next) {
            // This engine has no terms, so the agent has made one up. Such a term counts only after
            // the journal has recorded it.
            case .credible where entries[index].view?.missing[.term] == true:
                if groups[entries[index].group]?.term == entries[index].term { continue }
            case .credible: continue
            case .fromOutsider, .stray, .fromUnauthorizedNode: break
            case .overruled: filtered.groups[index].state = .candidate
            case .otherIncarnation, .newIncarnation:
                // The server belongs to another group with the same name, so treat it as stopped in
                // the recorded group.
                (filtered.groups[index].state, filtered.groups[index].applied) = (.stopped, nil)
            }
            // Strip the term and the view from this entry. Term 0 marks it as not credible.
            filtered.groups[index].term = Term(0)
            if entries[index].state == .leader {
                filtered.groups[index].leader =
                    entries[index].isConfirmed ? report.observer.node : nil
            }
            filtered.groups[index].view = nil
        }
        for reset in breaks.reversed() {
            guard let appendedAt, appendedAt <= reset.at else { break }
            filtered.groups.removeAll { $0.group == reset.group }
        }
        return filtered
    }

    /// For each listed group, checks whether its highest term came from a server outside the group.
    /// If so, discards the group's views and terms.
    ///
    /// A report can enter the evidence before the manager has learned that its server is an
    /// outsider. The term in that report would make all views of the real leader look outdated.
    package func dropTermsFromOutsiders(
        about groupsWithLaterTerm: [GroupID], from evidence: inout Evidence
    ) {
        for group in groupsWithLaterTerm {
            guard let groupState = groups[group], let groupEvidence = evidence.groups[group] else {
                continue
            }
            if isLatestTermFromOutsider(groupEvidence, of: group, groupState) {
                evidence.groups[group] = groupEvidence.withSelfReportsOnly
            }
        }
    }

    private func isLatestTermFromOutsider(
        _ groupEvidence: GroupEvidence, of group: GroupID, _ groupState: GroupState
    ) -> Bool {
        guard groupEvidence.termMax > groupState.term else { return false }
        if let source = groupEvidence.sourceOfLatestTerm, isOverruled(source, in: group) {
            return true
        }
        if let last = groupEvidence.view, last.term > groupState.term {
            let members = last.view.members.map { $0.member.withDiskFilledIn(from: last.leader) }
            return groupState.configuration?.isMajorityAbsent(from: members) == true
                || isOutsider(last.leader, to: group, groupState)
        }
        guard let node = groupEvidence.termMaxSource,
            let selfReport = groupEvidence.members[node]?.own
        else { return false }
        return isOutsider(selfReport.identity, to: group, groupState)
            || selfReport.state != .follower && strayView(node, in: group) != nil
    }

    /// Whether reports from `observer` count at all. False if the state has another disk for the
    /// node, or if the node has the data of another cluster. True for an unknown node.
    package func acceptsReports(from observer: NodeIdentity) -> Bool {
        nodes.look(observer.node) { nodeState in
            nodeState.identity.store == observer.store
                && (engine == nil || nodeState.engine == nil || nodeState.engine == engine
                    || nodeState.blank)
        } ?? true
    }

    /// Decides whether a report about one group can be believed.
    ///
    /// - Parameters:
    ///   - appendedAt: when the report was appended to the log.
    ///   - next: where the search in the sorted groups continues, to speed up successive calls.
    package func credibility(
        of groupReport: borrowing GroupReport, by sender: ReportSender, _ appendedAt: Timestamp,
        next: inout Int
    ) -> ReportCredibility {
        let observer = sender.identity
        guard let position = groups.place(holding: groupReport.group, next: &next) else {
            if isAboutEndedIncarnation(groupReport, appendedAt) { return .otherIncarnation }
            return sender.mayIntroduceGroups ? .credible : .fromUnauthorizedNode
        }
        return groups.look(at: position) { groupState in
            if let other = credibilityIfFromOtherIncarnation(groupReport, groupState, appendedAt) {
                return other == .newIncarnation && !sender.belongsToCluster ? .stray : other
            }
            let isAnotherLeader = groupReport.state == .leader && groupState.leader != observer.node
            // On an engine without terms, two agents may make up the same term. Ignore the second
            // claim: its agent will choose another term.
            if isAnotherLeader, groupReport.term == groupState.term,
                groupReport.view?.missing[.term] == true
            {
                return .fromOutsider
            }
            if leadsSeparateGroup(groupReport, by: observer, groupState) { return .stray }
            if groupState.configuration == nil {
                return sender.mayIntroduceGroups ? .credible : .fromUnauthorizedNode
            }
            if isOutsider(observer, to: groupReport.group, groupState) {
                let leads = groupReport.state == .leader && groupReport.listsMember(observer.node)
                return leads && groupReport.term >= groupState.term ? .stray : .fromOutsider
            }
            guard isAnotherLeader || groupReport.term > groupState.term else { return .credible }
            if sender.isOverruled(in: groupReport.group, at: appendedAt) { return .overruled }
            // A server that has split off from the group may campaign forever with rising terms.
            // Ignore those terms.
            let isInSeparateGroup =
                groupReport.term > groupState.term && groupReport.state != .follower
                && !groupReport.listsMember(observer.node)
                && strayView(observer.node, in: groupReport.group) != nil
            return isInSeparateGroup ? .fromOutsider : .credible
        }
    }

    // MARK: Incarnations

    /// Classifies a report about an earlier or later group with the same name. Nil if the report
    /// may be about the recorded group.
    private func credibilityIfFromOtherIncarnation(
        _ groupReport: borrowing GroupReport, _ groupState: borrowing GroupState,
        _ appendedAt: Timestamp
    ) -> ReportCredibility? {
        guard let reportedIncarnation = groupReport.incarnation,
            reportedIncarnation != groupState.incarnation
        else { return nil }
        if isAboutEndedIncarnation(groupReport, appendedAt) { return .otherIncarnation }
        if groupState.incarnation != nil {
            return groupReport.isConfirmed ? .newIncarnation : .otherIncarnation
        }
        // The group has no recorded incarnation to compare with, so compare the terms. Within one
        // incarnation, a majority cannot confirm a leader of an older term. Such a report therefore
        // means that the group was recreated.
        return groupReport.isConfirmed && groupReport.term < groupState.term ? .newIncarnation : nil
    }

    /// Whether the report names an incarnation that is recorded as ended. A confirmed report that
    /// comes more than `reportDelayMax` after that end is exempt: it shows that the group exists.
    private func isAboutEndedIncarnation(
        _ groupReport: borrowing GroupReport, _ appendedAt: Timestamp
    ) -> Bool {
        guard let reportedIncarnation = groupReport.incarnation else { return false }
        let group = groupReport.group
        guard let end = breaks.last(where: { $0.group == group && $0.ended == reportedIncarnation })
        else { return false }
        return !groupReport.isConfirmed || appendedAt - end.at <= Self.reportDelayMax
    }

    // MARK: Split groups

    private func leadsSeparateGroup(
        _ groupReport: borrowing GroupReport, by observer: NodeIdentity,
        _ groupState: borrowing GroupState
    ) -> Bool {
        guard groupReport.state == .leader, let view = groupReport.view,
            let old = groupState.configuration
        else { return false }
        let members = view.members.lazy.map { $0.member.withDiskFilledIn(from: observer) }
        guard old.isMajorityAbsent(from: members) else { return false }
        // Most recorded voters are missing from the view. That is plausible if the view has an
        // older term, or comes from the recorded leader, which may have made several changes since
        // its last report. Even then, a recorded member must be among the view's voters.
        let isOldOrFromRecordedLeader =
            groupReport.term < groupState.term
            || groupReport.term == groupState.term && groupState.leader == observer.node
        return !isOldOrFromRecordedLeader || !old.hasAnyMemberAmongVoters(in: members)
    }

    /// The recorded view with which the node claims to lead a separate group of this name; nil if
    /// it makes no such claim.
    package func strayView(_ node: NodeID, in group: GroupID) -> Stray? {
        nodes.look(node) { $0.strays }?.first { $0.group == group }
    }
}

extension GroupReport {
    /// Whether this report comes from a leader that a majority has just confirmed.
    package var isConfirmed: Bool { state == .leader && view?.confirmed == true }

    /// Whether this report contains a leader's view that lists `node` as a member.
    package func listsMember(_ node: NodeID) -> Bool {
        view?.members.contains { $0.member.node == node } ?? false
    }
}

extension GroupEvidence {
    /// What each member has said about itself, without any view or term of the group.
    fileprivate var withSelfReportsOnly: GroupEvidence {
        var filtered = GroupEvidence()
        (filtered.oldest, filtered.incarnation) = (oldest, incarnation)
        for (node, member) in members where member.own != nil {
            var kept = MemberEvidence()
            (kept.own, kept.allegiance) = (member.own, member.allegiance)
            filtered.members[node] = kept
        }
        return filtered
    }

    /// The node that has reported the latest term; nil if that is not known.
    var sourceOfLatestTerm: NodeID? {
        termMaxSource ?? view.flatMap { $0.term == termMax ? $0.leader.node : nil }
    }
}
