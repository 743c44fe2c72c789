internal import MusterJournal
internal import MusterModel

/// What has happened since a node or a group was last at rest, with repetitions folded.
struct Episode {
    /// After this time, what automation does is no longer taken as a sequel of earlier events.
    private static let quietTime = Duration.seconds(600)
    /// After this time, a new problem is no longer taken as a result of earlier events.
    private static let troubleDelayMax = Duration.seconds(30)
    /// Shorter waits of a step are mechanics.
    private static let waitMin = Duration.seconds(1)
    /// A longer episode loses its middle: the beginning has the cause, and the end the state.
    private static let linesKept = (first: 6, last: 14)

    /// The matters that have begun and not ended.
    private(set) var open: Set<Happening.Matter> = []
    private var drafts: [Draft] = []
    private var waiting: [Happening.Work: (draft: Int, since: Timestamp, reason: String)] = [:]

    /// A line that later decisions may add to.
    private struct Draft {
        var statement: Happening.Statement
        var at: Timestamp
        var latest: Timestamp
        var decisions: Set<SequenceNumber> = []
        var groups: Set<GroupID> = []
        var count = 0
        /// How long each work has waited; empty if the line is no wait.
        var waited: [Happening.Work: Duration] = [:]
        /// Whether the decision that ended one of these waits was not read.
        var hasUnreadEnd = false

        /// Whether it tells a part of some work. Such lines of several groups are interleaved.
        var isDetail: Bool { !groups.isEmpty || !waited.isEmpty }
    }

    /// Takes everything that one decision means.
    mutating func add(_ happenings: [Happening], of entry: HistoryEntry) {
        let now = entry.decision.at
        if open.isEmpty, happenings.contains(where: { beginsEpisode($0, at: now) }) {
            self = Episode()
        }
        for happening in happenings {
            switch happening {
            case .origin, .sequel, .trouble: continue
            case .opens(let matter):
                if case .move = matter { abandonWaits(of: matter) }
                open.insert(matter)
            case .closes(let matter):
                open.remove(matter)
                for work in waiting.keys where work.matter == matter { endWait(of: work, at: now) }
            case .tells(let statement): _ = record(statement, of: entry)
            case .waits(let work, let statement):
                endWait(of: work, at: now)
                let index = record(statement, of: entry, waiting: work)
                drafts[index].waited[work, default: .zero] += .zero
                waiting[work] = (index, now, statement.end)
            case .continues(let work): endWait(of: work, at: now)
            }
        }
    }

    /// Oldest first.
    func lines(endingIn present: ClusterState) -> [CausalLine] {
        let all = drafts.indices.compactMap { line($0, present) }.sorted { $0.at < $1.at }
        let (first, last) = Self.linesKept
        let middle = all.dropFirst(first).dropLast(last)
        guard middle.count > 1 else { return all }
        let gap = CausalLine(
            at: all[first].at, sentence: "\(middle.count) lines are left out here",
            decisions: Set(middle.flatMap(\.decisions)).sorted())
        return Array(all.prefix(first)) + [gap] + all.suffix(last)
    }

    private func beginsEpisode(_ happening: Happening, at now: Timestamp) -> Bool {
        switch happening {
        case .origin: true
        case .sequel: !drafts.reversed().contains { now - $0.latest <= Self.quietTime }
        case .trouble: !drafts.reversed().contains { now - $0.latest <= Self.troubleDelayMax }
        case .opens, .closes, .tells, .waits, .continues: false
        }
    }

    /// Returns the index of the line that has got the statement.
    private mutating func record(
        _ statement: Happening.Statement, of entry: HistoryEntry,
        waiting work: Happening.Work? = nil
    ) -> Int {
        let at = statement.at ?? entry.decision.at
        let index = indexOfLine(repeatedBy: statement, waiting: work) ?? drafts.count
        if index == drafts.count { drafts.append(Draft(statement: statement, at: at, latest: at)) }
        if statement.isResult { drafts[index].at = at }
        if let group = statement.group { drafts[index].groups.insert(group) }
        drafts[index].latest = at
        drafts[index].count += 1
        drafts[index].decisions.insert(entry.sequence)
        return index
    }

    /// A statement is never folded across a line about its own group, or one that is no detail.
    /// That would change the order.
    private func indexOfLine(
        repeatedBy statement: Happening.Statement, waiting work: Happening.Work?
    ) -> Int? {
        for index in drafts.indices.reversed() {
            let draft = drafts[index]
            if let group = statement.group ?? work?.group, draft.groups.contains(group) {
                return nil
            }
            if draft.statement.isLike(statement), draft.waited.keys.first?.node == work?.node {
                return index
            }
            if !draft.isDetail { return nil }
        }
        return nil
    }

    private mutating func endWait(of work: Happening.Work, at now: Timestamp) {
        guard let wait = waiting.removeValue(forKey: work) else { return }
        drafts[wait.draft].waited[work, default: .zero] += now - wait.since
    }

    /// A group has one move at a time. So if a move begins, the waits of the earlier move have ended.
    private mutating func abandonWaits(of matter: Happening.Matter) {
        for (work, wait) in waiting where work.matter == matter {
            drafts[wait.draft].hasUnreadEnd = true
            waiting[work] = nil
        }
    }

    private func line(_ index: Int, _ present: ClusterState) -> CausalLine? {
        let draft = drafts[index]
        var at = draft.at
        var middle = ""
        var end = draft.statement.end
        let unended = waiting.filter { $0.value.draft == index }
        let lasting = unended.filter { $0.key.goesOn(in: present) }.values
        if let wait = lasting.min(by: { ($0.since, $0.reason) < ($1.since, $1.reason) }) {
            at = wait.since
            end = wait.reason
            middle = " has been waiting since then"
        } else if !unended.isEmpty || draft.hasUnreadEnd {
            // The decision that ended it was not read.
            middle = " waited"
        } else if let longest = draft.waited.values.max() {
            let isOfStep = draft.waited.keys.allSatisfy { $0.matter != .removalDelay($0.node) }
            if longest == .zero || isOfStep && longest < Self.waitMin { return nil }
            middle = " waited " + Messages.length(longest)
        } else if !draft.groups.isEmpty {
            middle = " " + Messages.names(draft.groups.sorted())
        } else if draft.count > 1, !draft.statement.isState {
            middle = " (\(draft.count) times, last at \(Messages.moment(draft.latest)))"
        }
        return CausalLine(
            at: at, sentence: draft.statement.start + middle + end,
            decisions: draft.decisions.sorted(), refusal: draft.statement.refusal)
    }
}
