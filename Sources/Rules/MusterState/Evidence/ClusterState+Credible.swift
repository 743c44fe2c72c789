package import MusterModel

// Rules 1.11, 2.2, 2.8 and 2.10: which reports are about the known group. The same answer decides what
// becomes evidence and what changes the state.

/// What an agent's report about one group is worth.
package enum ReportStanding {
    case counts
    /// The server is an outsider, so its term and its leader say nothing about the group.
    case hearsay
    /// A majority has contradicted the node, and it still claims another leadership.
    case overruled
    /// The group has no known configuration, and this node may not make groups known.
    case unvouched
    /// The server leads with a view that cannot follow from the known configuration, or its node is a stranger.
    case stray
    /// The server belongs to another incarnation of the group.
    case otherIncarnation
    /// The server leads another incarnation, which takes the place of the known one.
    case successor
}

extension ClusterState {
    /// How long a report about an incarnation may still arrive after its end. If a majority confirms
    /// its leader even later, the incarnation has not ended: a late report has displaced it.
    package static let reportDelayMax = Duration.seconds(60)

    /// A reader has to begin this much earlier than the first report that it needs, so that it can decode repeated
    /// reports.
    package var reportLookBack: Duration {
        groups.count < RepeatedReport.groupsMin ? .zero : RepeatedReport.lookBack
    }

    /// The valid part of a report. Reports from another store of the observer, or from another
    /// cluster, do not count.
    ///
    /// - Parameter said: the append time, if the report may be from before a restore or a deletion;
    ///   nil: now.
    func credible(_ report: GroupsReport, said: Timestamp? = nil) -> GroupsReport? {
        if let said, let engineSince, said < engineSince { return nil }
        if !listens(to: report.observer) { return nil }
        let entries = report.groups.span
        var rest = report
        var next = 0
        let speaker = speaker(report.observer)
        for index in entries.indices {
            switch standing(of: entries[index], by: speaker, said ?? at, next: &next) {
            // The journal decides the order of leaderships that agents have numbered.
            case .counts where entries[index].view?.missing[.term] == true:
                if groups[entries[index].group]?.term == entries[index].term { continue }
            case .counts: continue
            case .hearsay, .stray, .unvouched: break
            case .overruled: rest.groups[index].state = .candidate
            case .otherIncarnation, .successor:
                // The node runs no server of the known group.
                (rest.groups[index].state, rest.groups[index].applied) = (.stopped, nil)
            }
            rest.groups[index].term = Term(0)
            if entries[index].state == .leader {
                rest.groups[index].leader = entries[index].isConfirmed ? report.observer.node : nil
            }
            rest.groups[index].view = nil
        }
        for cut in breaks.reversed() {
            guard let said, said <= cut.at else { break }
            rest.groups.removeAll { $0.group == cut.group }
        }
        return rest
    }

    /// Drops the views and terms of those groups in which the latest term came from a server that does not count.
    ///
    /// Reports are heard before the facts that preceded them are decided. A stray or removed server may
    /// have counted then, and its term would hide all views of the real leader.
    package func dropHearsay(about outranked: [GroupID], from evidence: inout Evidence) {
        for group in outranked {
            guard let known = groups[group], let seen = evidence.groups[group] else { continue }
            if isHearsay(seen, of: group, known) { evidence.groups[group] = seen.ownReportsOnly }
        }
    }

    private func isHearsay(_ seen: GroupEvidence, of group: GroupID, _ known: GroupState) -> Bool {
        guard seen.termMax > known.term else { return false }
        if let source = seen.sourceOfLatestTerm, isOverruled(source, in: group) { return true }
        if let last = seen.view, last.term > known.term {
            let members = last.view.members.map { $0.member.named(by: last.leader) }
            return known.configuration?.hasMajorityMissing(from: members) == true
                || isStranger(last.leader, to: group, known)
        }
        guard let node = seen.termMaxSource, let own = seen.members[node]?.own else { return false }
        return isStranger(own.identity, to: group, known)
            || own.state != .follower && stray(node, in: group) != nil
    }

    /// Whether reports from this disk of the node count at all: it is the present disk, and has the data of this cluster.
    package func listens(to observer: NodeIdentity) -> Bool {
        nodes.look(observer.node) { known in
            known.identity.store == observer.store
                && (engine == nil || known.engine == nil || known.engine == engine || known.blank)
        } ?? true
    }

    /// What a report about one group is worth.
    ///
    /// - Parameters:
    ///   - said: when the report was appended.
    ///   - next: the index at which the search for the group begins. Reports are in group order.
    package func standing(
        of entry: borrowing GroupReport, by speaker: Speaker, _ said: Timestamp, next: inout Int
    ) -> ReportStanding {
        let observer = speaker.identity
        guard let place = groups.place(holding: entry.group, next: &next) else {
            if hasEnded(entry, said) { return .otherIncarnation }
            return speaker.mayBringGroups ? .counts : .unvouched
        }
        return groups.look(at: place) { known in
            if let other = standingIfFromOtherIncarnation(entry, known, said) {
                return other == .successor && !speaker.belongsToCluster ? .stray : other
            }
            let isAnotherLeader = entry.state == .leader && known.leader != observer.node
            // Two agents may choose the same number. The second one then chooses again.
            if isAnotherLeader, entry.term == known.term, entry.view?.missing[.term] == true {
                return .hearsay
            }
            if isStray(entry, by: observer, known) { return .stray }
            if known.configuration == nil { return speaker.mayBringGroups ? .counts : .unvouched }
            if isStranger(observer, to: entry.group, known) {
                let leads = entry.state == .leader && entry.hasInView(observer.node)
                return leads && entry.term >= known.term ? .stray : .hearsay
            }
            guard isAnotherLeader || entry.term > known.term else { return .counts }
            if speaker.isOverruled(in: entry.group, at: said) { return .overruled }
            // A stray server may request votes forever, each time in a later term.
            let isApart =
                entry.term > known.term && entry.state != .follower
                && !entry.hasInView(observer.node) && stray(observer.node, in: entry.group) != nil
            return isApart ? .hearsay : .counts
        }
    }

    // MARK: Incarnations

    /// Nil if the report may be about the known incarnation.
    private func standingIfFromOtherIncarnation(
        _ entry: borrowing GroupReport, _ known: borrowing GroupState, _ said: Timestamp
    ) -> ReportStanding? {
        guard let stated = entry.incarnation, stated != known.incarnation,
            !DeliberateBug.incarnationIgnored.isOn
        else { return nil }
        if hasEnded(entry, said) { return .otherIncarnation }
        if known.incarnation != nil { return entry.isConfirmed ? .successor : .otherIncarnation }
        // No majority confirms an earlier term: the group was replaced before anybody stated this.
        return entry.isConfirmed && entry.term < known.term ? .successor : nil
    }

    private func hasEnded(_ entry: borrowing GroupReport, _ said: Timestamp) -> Bool {
        guard let stated = entry.incarnation else { return false }
        let group = entry.group
        guard let end = breaks.last(where: { $0.group == group && $0.ended == stated }) else {
            return false
        }
        return !entry.isConfirmed || said - end.at <= Self.reportDelayMax
    }

    // MARK: Histories

    private func isStray(
        _ entry: borrowing GroupReport, by observer: NodeIdentity, _ known: borrowing GroupState
    ) -> Bool {
        guard entry.state == .leader, let view = entry.view, let old = known.configuration,
            !DeliberateBug.strayBelieved.isOn
        else { return false }
        let members = view.members.lazy.map { $0.member.named(by: observer) }
        guard old.hasMajorityMissing(from: members) else { return false }
        // The view is late, or the known leader has made several changes since its last report.
        let isKnown =
            entry.term < known.term || entry.term == known.term && known.leader == observer.node
        return !isKnown || !old.hasVoter(among: members)
    }

    /// The view of the node's server that does not count; nil if there is none.
    package func stray(_ node: NodeID, in group: GroupID) -> Stray? {
        nodes.look(node) { $0.strays }?.first { $0.group == group }
    }
}

extension GroupReport {
    /// Whether it comes from a leader that a majority has just confirmed.
    package var isConfirmed: Bool { state == .leader && view?.confirmed == true }

    /// Whether it has a view with that member.
    package func hasInView(_ node: NodeID) -> Bool {
        view?.members.contains { $0.member.node == node } ?? false
    }
}

extension GroupEvidence {
    /// What each member has said about itself, without any view or term of the group.
    fileprivate var ownReportsOnly: GroupEvidence {
        var rest = GroupEvidence()
        (rest.oldest, rest.incarnation) = (oldest, incarnation)
        for (node, member) in members where member.own != nil {
            var kept = MemberEvidence()
            (kept.own, kept.allegiance) = (member.own, member.allegiance)
            rest.members[node] = kept
        }
        return rest
    }

    /// The node that has reported the latest term; nil if that is not known.
    var sourceOfLatestTerm: NodeID? {
        termMaxSource ?? view.flatMap { $0.term == termMax ? $0.leader.node : nil }
    }
}
