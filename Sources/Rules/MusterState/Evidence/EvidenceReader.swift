package import MusterModel

/// The evidence as `decide` reads it. The reader notes what is read, and a decision stores only
/// that part.
package final class EvidenceReader {
    fileprivate let evidence: Evidence
    private var isUsed = false
    private var isSearching = false
    private var hasReadGap = false
    private var hasReadBehind = false
    private var hasReadServers = false
    private var unheededRead: [UnheededView] = []
    /// Which nodes were read, by position in the evidence; empty before the first one.
    private var nodes: [Bool] = []
    /// Keys are positions in the evidence.
    private var groups = SortedMap<Int, GroupReading>()

    package init(_ evidence: Evidence) { self.evidence = evidence }

    /// Searches among many groups without noting what is read of them.
    ///
    /// The caller reads what it finds again. So a decision stores its reasons, and not every group that has
    /// none. The search has to come to the same result with that part alone.
    package func searching<Result>(_ body: () -> Result) -> Result {
        let before = isSearching
        isSearching = true
        defer { isSearching = before }
        return body()
    }

    /// Begins another decision, for which nothing was read yet.
    package func forget() {
        if !isUsed { return }
        (isUsed, hasReadGap, hasReadBehind, hasReadServers) = (false, false, false, false)
        for place in nodes.indices { nodes[place] = false }
        if !groups.isEmpty { groups = SortedMap() }
        if !unheededRead.isEmpty { unheededRead = [] }
    }

    /// The number of groups whose evidence the decision contains so far.
    package var groupsRead: Int { groups.count }

    /// The newest heartbeat in the cluster; nil before the first.
    package var newest: Evidence.Heard? {
        isUsed = true
        return evidence.newest
    }

    /// The newest gap; nil if there was none.
    package var gap: Evidence.Gap? {
        isUsed = true
        hasReadGap = true
        return evidence.gap
    }

    /// The last heartbeat, if the log's clock went back; nil otherwise.
    package var behind: Evidence.Heard? {
        isUsed = true
        hasReadBehind = true
        return evidence.behind
    }

    /// The first view that the state does not reflect, and that matches. Only that one counts as read.
    package func firstUnheeded(where isWanted: (UnheededView) -> Bool) -> UnheededView? {
        guard let found = searching({ evidence.unheeded.first(where: isWanted) }) else {
            return nil
        }
        isUsed = true
        unheededRead = [found]
        return found
    }

    /// The evidence about a node; nil if there is none.
    package func node(_ node: NodeID) -> NodeEvidence? { look(node) { copy $0 } }

    /// The same with what it says about its server. Only decisions about permits contain that.
    package func aboutServer(of node: NodeID) -> NodeEvidence? {
        hasReadServers = true
        return self.node(node)
    }

    /// Reads the evidence about a node in place; nil if there is none.
    package func look<Result>(_ node: NodeID, _ body: (borrowing NodeEvidence) -> Result) -> Result?
    {
        isUsed = true
        guard let place = evidence.nodes.place(holding: node) else { return nil }
        if nodes.isEmpty { nodes = Array(repeating: false, count: evidence.nodes.count) }
        nodes[place] = true
        return evidence.nodes.look(at: place, body)
    }

    /// The evidence about a group. This call alone does not count as reading it.
    package func group(_ group: GroupID) -> GroupEvidenceReader {
        GroupEvidenceReader(reader: self, place: evidence.groups.place(holding: group))
    }

    fileprivate func note(_ place: Int?, _ change: (inout GroupReading) -> Void) {
        isUsed = true
        if let place, !isSearching { groups.update(place, default: GroupReading(), change) }
    }

    /// The part that was read; nil if nothing was. It always contains the newest heartbeat, which
    /// shows how far the manager had read.
    package var read: Evidence? {
        if !isUsed { return nil }
        var read = Evidence()
        read.newest = evidence.newest
        read.unheeded = unheededRead
        if hasReadGap { read.gap = evidence.gap }
        if hasReadBehind { read.behind = evidence.behind }
        for place in nodes.indices where nodes[place] {
            var known = evidence.nodes.values[place]
            if !hasReadServers {
                (known.serverStart, known.answersQuestions, known.answer) = (nil, false, nil)
            }
            _ = read.nodes.append(evidence.nodes.keys[place], known)
        }
        for (place, reading) in groups {
            let part = reading.partThatWasRead(of: evidence.groups.values[place])
            _ = read.groups.append(evidence.groups.keys[place], part)
        }
        return read
    }
}

/// The evidence about a group, as `decide` reads it.
package struct GroupEvidenceReader {
    fileprivate let reader: EvidenceReader
    /// Nil if nothing was heard about the group.
    fileprivate let place: Int?

    private func known<Part>(_ part: (borrowing GroupEvidence) -> Part) -> Part? {
        place.map { reader.evidence.groups.look(at: $0, part) }
    }

    /// The newest view of a leader; nil before the first.
    package var view: GroupEvidence.Observation? {
        reader.note(place) { $0.hasView = true }
        return known { $0.view } ?? nil
    }

    /// The same with this member only, and with what earlier views say about it.
    package func view(of node: NodeID) -> GroupEvidence.Observation? {
        reader.note(place) {
            $0.viewMembers[node] = true
            $0.members[node] = true
        }
        var view = known { $0.view } ?? nil
        view?.view.members.removeAll { $0.member.node != node }
        return view
    }

    /// The highest term that a member has reported.
    package var termMax: Term {
        reader.note(place) { _ in }
        return known { $0.termMax } ?? Term(0)
    }

    /// What successive views say about a member, without its own report; nil if nothing.
    package func member(_ node: NodeID) -> MemberEvidence? {
        reader.note(place) { $0.members[node] = true }
        var member = known { $0.members }?[node]
        member?.own = nil
        member?.allegiance = nil
        return member
    }

    /// The last report of the member's own agent; nil if there is none.
    package func own(_ node: NodeID) -> MemberEvidence.OwnReport? {
        reader.note(place) { $0.speakers[node] = true }
        return known { $0.members }?[node]?.own
    }

    /// The leadership in that report; nil if the server has no leader.
    package func allegiance(of node: NodeID) -> Allegiance? {
        reader.note(place) { $0.allegiances[node] = true }
        return known { $0.members }?[node]?.allegiance
    }

    /// Whether any report names another leader than that node. This call does not count as reading.
    package func namesLeader(otherThan node: NodeID) -> Bool {
        known { group in group.members.hasValue { $0.allegiance?.leader ?? node != node } } ?? false
    }
}

/// Which parts of a group's evidence were read.
private struct GroupReading {
    var hasView = false
    /// The members of the view that were read, if the whole view was not.
    var viewMembers = SortedMap<NodeID, Bool>()
    var members = SortedMap<NodeID, Bool>()
    /// The members whose own reports were read.
    var speakers = SortedMap<NodeID, Bool>()
    /// The members whose reported leader was read.
    var allegiances = SortedMap<NodeID, Bool>()

    func partThatWasRead(of known: GroupEvidence) -> GroupEvidence {
        var part = GroupEvidence()
        part.termMax = known.termMax
        if hasView || !viewMembers.isEmpty {
            part.view = known.view
            if !hasView {
                part.view?.view.members.removeAll { viewMembers[$0.member.node] == nil }
            }
        }
        for node in members.keys {
            guard var member = known.members[node] else { continue }
            (member.own, member.trend, member.bytesMost) = (nil, LagTrend(), 0)
            member.allegiance = nil
            part.members[node] = member
        }
        for node in speakers.keys {
            guard let own = known.members[node]?.own else { continue }
            part.members.update(node, default: MemberEvidence()) { $0.own = own }
        }
        for node in allegiances.keys {
            guard let allegiance = known.members[node]?.allegiance else { continue }
            part.members.update(node, default: MemberEvidence()) { $0.allegiance = allegiance }
        }
        return part
    }
}
