package import MusterModel

// Rules 1.11, 2.2 and 2.8: which reports are about the known group. The same answer decides what
// becomes evidence and what changes the state.

/// What an agent's report about one group is worth.
enum ReportStanding {
    case counts
    /// The server is an outsider, so its term and its leader say nothing about the group.
    case hearsay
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
    static let reportDelayMax = Duration.seconds(60)

    /// How long before the first report that it needs a reader has to begin, to understand repetitions.
    package var reportLookBack: Duration {
        groups.count < RepeatedReport.groupsMin ? .zero : RepeatedReport.lookBack
    }

    /// The valid part of a report. Reports from another store of the observer, or from another
    /// cluster, do not count.
    ///
    /// - Parameter said: the append time, if the report may be from before a restore or a deletion;
    ///   nil: now.
    package func credible(_ report: GroupsReport, said: Timestamp? = nil) -> GroupsReport? {
        if let said, let engineSince, said < engineSince { return nil }
        if !listens(to: report.observer) { return nil }
        let entries = report.groups.span
        var rest = report
        var next = 0
        for index in entries.indices {
            switch standing(of: entries[index], by: report.observer, said ?? at, next: &next) {
            // The journal decides the order of leaderships that agents have numbered.
            case .counts where entries[index].view?.missing[.term] == true:
                if groups[entries[index].group]?.term == entries[index].term { continue }
            case .counts: continue
            case .hearsay, .stray: break
            case .otherIncarnation, .successor:
                // The node runs no server of the known group.
                (rest.groups[index].state, rest.groups[index].applied) = (.stopped, nil)
            }
            rest.groups[index].term = Term(0)
            rest.groups[index].leader = nil
            rest.groups[index].view = nil
        }
        for cut in breaks.reversed() {
            guard let said, said <= cut.at else { break }
            rest.groups.removeAll { $0.group == cut.group }
        }
        return rest
    }

    /// Drops the evidence of those groups in which the latest term came from a server that does not count.
    ///
    /// Reports are heard before the facts that preceded them are decided. A stray or removed server may
    /// have counted then, and its term would hide all views of the real leader.
    package func dropHearsay(about outranked: [GroupID], from evidence: inout Evidence) {
        for group in outranked {
            guard let known = groups[group], let seen = evidence.groups[group] else { continue }
            if isHearsay(seen, of: group, known) { evidence.groups[group] = nil }
        }
    }

    private func isHearsay(_ seen: GroupEvidence, of group: GroupID, _ known: GroupState) -> Bool {
        guard seen.termMax > known.term else { return false }
        if let last = seen.view, last.term > known.term {
            let members = last.view.members.map { $0.member.named(by: last.leader) }
            return known.configuration?.isAbandoned(by: members) ?? false
        }
        guard let node = seen.termMaxSource, let own = seen.members[node]?.own else { return false }
        let entry = GroupReport(
            group: group, state: own.state, term: seen.termMax, leader: nil, applied: nil, view: nil
        )
        return isOutsider(own.identity, entry, known)
    }

    func listens(to observer: NodeIdentity) -> Bool {
        nodes.look(observer.node) { known in
            known.identity.store == observer.store
                && (engine == nil || known.engine == nil || known.engine == engine || known.blank)
        } ?? true
    }

    /// - Parameter next: where the search for the group begins. Reports are in group order.
    func standing(
        of entry: borrowing GroupReport, by observer: NodeIdentity, _ said: Timestamp,
        next: inout Int
    ) -> ReportStanding {
        guard let place = groups.place(holding: entry.group, next: &next) else {
            return hasEnded(entry, said) ? .otherIncarnation : .counts
        }
        return groups.look(at: place) { known in
            if let other = otherIncarnation(entry, known, said) { return other }
            // Two agents may choose the same number. The second one then chooses again.
            if entry.view?.missing[.term] == true, entry.term == known.term,
                known.leader != observer.node
            {
                return .hearsay
            }
            if isStray(entry, by: observer, known) { return .stray }
            if entry.state == .leader, isStranger(observer.node, to: entry.group, known) {
                let hasItself = entry.view?.members.contains { $0.member.node == observer.node }
                return hasItself == true && entry.term >= known.term ? .stray : .hearsay
            }
            return known.term < entry.term && isOutsider(observer, entry, known)
                ? .hearsay : .counts
        }
    }

    // MARK: Incarnations

    /// Nil if the report may be about the known incarnation.
    private func otherIncarnation(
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
        guard old.isAbandoned(by: members) else { return false }
        // The view is late, or the known leader has made several changes since its last report.
        let isKnown =
            entry.term < known.term || entry.term == known.term && known.leader == observer.node
        return !isKnown || !old.hasVoter(among: members)
    }

    /// Whether only the node's own word could connect it with the group: it is no member of the cluster,
    /// nobody adds it, and no member has named it as the leader.
    package func isStranger(_ node: NodeID, to group: GroupID) -> Bool {
        groups.look(group) { isStranger(node, to: group, $0) } ?? false
    }

    private func isStranger(_ node: NodeID, to group: GroupID, _ known: borrowing GroupState)
        -> Bool
    {
        // After a person has accepted other data, the group has no leader until one of that data reports.
        guard let leader = known.leader, known.configuration != nil else { return false }
        return leader != node && !known.has(node) && !isMember(node)
            && step(node, group)?.added != true
    }

    /// A removed server may request votes forever, each time in a later term. So may a disk that was
    /// never a member.
    private func isOutsider(
        _ observer: NodeIdentity, _ entry: borrowing GroupReport, _ known: borrowing GroupState
    ) -> Bool {
        let (node, group) = (observer.node, entry.group)
        if known.configuration == nil { return false }
        if entry.view?.members.contains(where: { $0.member.node == node }) == true { return false }
        if entry.state != .follower, stray(node, in: group) != nil { return true }
        if let member = known.member(node) { return !member.isOn(observer.store) }
        return step(node, group)?.added != true
    }

    /// The view of the node's server that does not count; nil if there is none.
    package func stray(_ node: NodeID, in group: GroupID) -> Stray? {
        nodes.look(node) { $0.strays }?.first { $0.group == group }
    }
}

extension GroupReport {
    /// Whether it comes from a leader that a majority has just confirmed.
    var isConfirmed: Bool { state == .leader && view?.confirmed == true }
}
