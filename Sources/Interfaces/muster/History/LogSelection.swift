import MusterJournal
import MusterModel
import MusterViews
import MusterWire

/// Collects the rows of `muster log`. It also gets the decisions that the filter leaves out, because
/// they tell who has asked for later ones.
struct LogSelection {
    private let filter: LogFilter
    private let inputs = InputReader()
    private var authors = RequestAuthors()
    private var transitions = MemberTransitions()
    private var rows: [LogRow] = []

    init(_ filter: LogFilter) { self.filter = filter }

    /// Takes the next decision of a history that is read from its start.
    mutating func take(_ entry: HistoryEntry, _ after: AnyCluster) {
        guard filter.isOfMembership else { return take(entry) }
        let found = transitions.next(entry, after)
        if filter.admits(entry) {
            rows += found.filter(filter.admits).map { LogRow($0, in: entry, inputs) }
        }
        // Changes of the membership may be missing before such a decision.
        if let gap = JournalGap(recordedBy: entry.decision, after: after.at),
            filter.admits(gap, of: entry)
        {
            rows += LogRow.all(of: entry, inputs)
        }
    }

    /// Takes the next decision, and collects its events.
    mutating func take(_ entry: HistoryEntry) {
        let author = authors.author(of: entry.decision)
        guard filter.admits(entry), filter.mayAdmitRows(of: entry.decision) else { return }
        rows += LogRow.all(of: entry, inputs, author: author).filter(filter.admits)
    }

    /// The number of rows that `drain` would return.
    var count: Int { rows.count }

    /// The rows since the last call, oldest first.
    mutating func drain() -> [LogRow] {
        defer { rows = [] }
        return rows.sorted {
            ($0.entry.decision.at, $0.entry.position) < ($1.entry.decision.at, $1.entry.position)
        }
    }
}
