/// The last committed entry of a group that a member's store has, as reported by the leader. A
/// store that returns with less has lost acknowledged entries.
package struct LogMatch: Hashable, Sendable {
    package var group: GroupID
    package var index: LogIndex
    /// The term of that leader.
    package var term: Term
    /// The last applied entry by the report of the member itself; nil if it has stated none.
    package var ownWord: LogIndex?

    package init(group: GroupID, index: LogIndex, term: Term) {
        self.group = group
        self.index = index
        self.term = term
    }
}

/// A `LogMatch` that was noted when the node became silent, with the time. Starts that were
/// announced earlier are not compared with it.
package struct NotedMatch: Hashable, Sendable {
    package var match: LogMatch
    /// When it was decided.
    package var noted: Timestamp

    package init(_ match: LogMatch, noted: Timestamp) {
        self.match = match
        self.noted = noted
    }

    /// The maximum number for one group.
    static let most = 4
}

extension NodeState {
    /// The last committed entries that its store had when it became silent, in group order.
    package var matches: [LogMatch] {
        var newest = SortedMap<GroupID, LogMatch>()
        for note in notes {
            if let old = newest[note.match.group], old.index >= note.match.index { continue }
            newest[note.match.group] = note.match
        }
        return newest.map(\.value)
    }

    /// The highest index that was noted for a group up to a moment.
    package func noted(_ group: GroupID, until moment: Timestamp) -> LogIndex? {
        notes.lazy.filter { $0.match.group == group && $0.noted <= moment }.map(\.match.index).max()
    }

    /// Notes what the store has, at the moment when the node became silent.
    package mutating func note(_ matches: [LogMatch], at moment: Timestamp) {
        var known = SortedMap<GroupID, (newest: LogMatch, count: Int)>()
        for match in self.matches { _ = known.append(match.group, (match, 0)) }
        for note in notes { known.update(note.match.group) { $0.count += 1 } }
        var full = SortedMap<GroupID, Bool>()
        for match in matches where known[match.group]?.newest != match {
            notes.append(NotedMatch(match, noted: moment))
            if known[match.group]?.count ?? 0 >= NotedMatch.most { full[match.group] = true }
        }
        // Each of these groups loses its oldest note.
        notes = notes.filter { note in
            full.update(note.match.group) { isDue in
                defer { isDue = false }
                return !isDue
            } ?? true
        }
    }
}
