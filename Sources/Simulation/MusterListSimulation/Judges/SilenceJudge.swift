internal import MusterModel

/// Does silence count only while the node could have been heard, and do dead members go in the end?
///
/// It assumes that a node whose own heartbeats are lost cannot be told from a dead one.
struct SilenceJudge {
    /// A longer outage of the log is a gap under each lease that a plan has.
    static let gapMin = ClusterPlan.defaultLease / 2
    /// A manager may act on what it has read so long ago.
    private static let readingLag = Duration.seconds(1)

    let history: ClusterHistory

    /// A member under whose name nothing runs.
    var deadMember: String? {
        let running = history.running
        return history.members.map(\.node).first { name in !running.contains { $0.name == name } }
    }

    func judge() throws(ListBreach) {
        var newest: [String: PublishedNode] = [:]
        for record in history.published.nodeRecords
        where record.seq > newest[record.node]?.seq ?? 0 {
            let before = newest.updateValue(record, forKey: record.node)
            if !record.isUp && before?.liveness != record.liveness { try judgeLiveness(record) }
        }
        for change in history.published.announcements where change.action == "removeMember" {
            try judgeRemoval(change)
        }
        if let deadMember {
            throw history.breach(.silence, at: history.end, "\(deadMember) is dead, and a member")
        }
    }

    private func judgeLiveness(_ record: PublishedNode) throws(ListBreach) {
        let window = history.window(endingAt: record.appended)
        let leases = record.liveness == "suspect" ? 1 : 3
        let isAbsent = history.possibleHolders(of: record.node, in: window).contains { process in
            absences(of: process, afterLeases: leases).contains { lagging(window).overlaps($0) }
        }
        if isAbsent { return }
        throw history.breach(
            .silence, at: record.appended,
            "\(record.node) is \(record.liveness), and was not silent for so long while the log worked"
        )
    }

    // MARK: Removals

    private func judgeRemoval(_ change: PublishedCommand) throws(ListBreach) {
        let window = history.window(of: change)
        let holders = history.possibleHolders(of: change.node, in: window)
        if history.isRequested(change) || holders.contains(where: { isLeaving($0, in: window) }) {
            return
        }
        let absences = holders.flatMap { self.absences(of: $0, afterLeases: 3) }
            .filter(lagging(window).overlaps)
        guard !absences.isEmpty else {
            throw history.breach(.silence, change, "the node is up and heard")
        }
        let delay = history.removalDelay(at: change.appended)
        let isOver = absences.contains {
            end(of: delay, from: $0.lowerBound, notBefore: window.lowerBound)
                <= min($0.upperBound + Self.readingLag, change.appended)
        }
        guard isOver else {
            throw history.breach(
                .silence, change, "the node was not down for \(delay) of a working log")
        }
        guard !isProtected(change.node, throughout: window) else {
            throw history.breach(.silence, change, "a hold or a pause is in force")
        }
        guard !isInOutage(change) else {
            throw history.breach(.silence, change, "most members are missing")
        }
    }

    /// The earliest end of a delay that each gap starts again.
    private func end(of delay: Duration, from start: Timestamp, notBefore earliest: Timestamp)
        -> Timestamp
    {
        gaps.reduce(max(start + delay, earliest - Self.readingLag)) { end, gap in
            gap.lowerBound + Self.gapMin < end ? max(end, gap.upperBound + delay) : end
        }
    }

    /// Rule 10.6. Each member that was added after the first of these deaths, or has returned, may have replaced one.
    private func isInOutage(_ change: PublishedCommand) -> Bool {
        let (window, rest) = (history.window(of: change), history.rest(before: change.appended))
        let members = history.published.announcedMembers(at: (change.version ?? 1) - 1).keys
        let dead = members.compactMap { name -> ProcessHistory? in
            let holders = history.possibleHolders(of: name, in: window)
            guard rest.nodes[name]?.isUp == false, holders.count == 1,
                holders[0].ended ?? rest.at < rest.at - history.plan.lease
            else { return nil }
            return holders[0]
        }
        let missing = dead.filter { process in
            history.plan.hasData || !process.signals.contains { $0.kind == .down }
        }
        let since = missing.map(lastTimeSurelyUp).min() ?? change.appended
        let additionCount = history.published.announcements.count {
            $0.action == "addMember" && $0.appended >= since
                && $0.version ?? 0 < change.version ?? 0
        }
        let upCount = members.count - dead.count
        let earlier = history.rest(before: since + .milliseconds(1)).nodes.values
        let returnCount = earlier.count { record in
            record.isMember && !record.isUp
                && !dead.contains { $0.name == record.node && $0.started < since }
        }
        return upCount == 0 || missing.count - additionCount - returnCount > upCount
    }

    private func lastTimeSurelyUp(_ process: ProcessHistory) -> Timestamp {
        history.rests.last {
            $0.at <= process.ended ?? .zero && $0.nodes[process.name]?.isUp == true
        }?
        .at ?? .zero
    }

    /// Another `nodeUp` takes a leave back.
    private func isLeaving(_ process: ProcessHistory, in window: ClosedRange<Timestamp>) -> Bool {
        process.last(of: .up, .leaving, before: window.lowerBound)?.kind == .leaving
            || process.signals.contains { $0.kind == .leaving && window.contains($0.at) }
    }

    private func isProtected(_ node: String, throughout window: ClosedRange<Timestamp>) -> Bool {
        let earliest = window.upperBound - SentRequest.claimLength
        return history.requests.contains { claim in
            guard claim.action == "pause" || claim.action == "hold" && claim.node == node,
                claim.outcome == .completed, earliest < claim.sent, claim.sent < window.lowerBound
            else { return false }
            let ending = claim.action == "pause" ? "resume" : "release"
            return !history.requests(ending, in: claim.sent...window.upperBound).contains {
                $0.node == claim.node
            }
        }
    }

    // MARK: Silence

    private var gaps: [ClosedRange<Timestamp>] {
        history.outages.filter { $0.upperBound - $0.lowerBound > Self.gapMin }
    }

    private func lagging(_ window: ClosedRange<Timestamp>) -> ClosedRange<Timestamp> {
        (window.lowerBound - Self.readingLag)...window.upperBound
    }

    /// The times after a `nodeDown` or so many leases of silence, each up to the next sign of life.
    private func absences(of process: ProcessHistory, afterLeases leases: Int)
        -> [ClosedRange<Timestamp>]
    {
        let isWatched = history.plan.isWatched(process.name)
        let heartbeats = isWatched ? process.heartbeats : []
        let starts = process.signals.filter { $0.kind == .up }.map(\.at)
        let end = history.end + .milliseconds(1)
        var absences = process.signals.filter { $0.kind == .down }.map { report, _ in
            // Rule 10.5: a heartbeat soon after a `nodeDown` does not count.
            let heard = heartbeats.first { $0 >= report + ClusterPlan.heartbeatIntervalMax }
            return report...min(heard ?? end, starts.first { $0 > report } ?? end)
        }
        guard isWatched else { return absences }
        let signs = (starts + heartbeats).sorted()
        for (last, next) in zip(signs, signs.dropFirst() + [end]) {
            // A process that runs and reaches the log is never silent, whatever happens to the log.
            let hasEnded = next == end || process.ended ?? end < next
            guard hasEnded || process.mutes.contains(where: (last...next).overlaps) else {
                continue
            }
            let begin = gaps.reduce(last + history.plan.lease * leases) { begin, gap in
                guard gap.lowerBound + history.plan.lease / 2 < begin, last < gap.upperBound else {
                    return begin
                }
                return begin + (gap.upperBound - max(gap.lowerBound, last))
            }
            if begin <= next { absences.append(begin...next) }
        }
        return absences
    }
}
