internal import MusterModel

/// Where may the rules wait for a person? The answers follow from the truth, and err towards "here".
/// Everywhere else, the operator does nothing, so that a list which waits without a reason is found.
struct NeedForHelp {
    /// The dead processes that were missing members at the last rest.
    private var missing: Set<Int> = []
    /// So many of them are surely replaced.
    private var replacedCount = 0
    /// The processes of the members that were not up at the last rest, whether they ran or not.
    private var absent: Set<Int> = []
    /// Rule 10.17: those of them that fell silent with no other source. They may have run on unheard.
    private var silentAlone: Set<Int> = []
    /// The processes of the members that were up at the last rest.
    private var present: Set<Int> = []
    private var version: UInt64 = 0
    /// The processes that were sound sources at the last rest.
    private var sources: Set<Int> = []
    /// The first rest at which each process was a source, since it last was none.
    private var sourceSince: [Int: Timestamp] = [:]
    /// The last rest at which no source of the rest before was left, or none that a silent member has run with.
    private var lastBreak = Timestamp.zero

    /// Call it after each rest.
    mutating func follow(_ history: ClusterHistory) {
        let previous = history.rest(before: history.end).at
        var (nowAbsent, nowMissing, nowSources) = (Set<Int>(), Set<Int>(), Set<Int>())
        var nowPresent = Set<Int>()
        let members = history.members
        for member in members {
            guard let holder = history.holder(of: member.node) else { continue }
            if member.isUp {
                nowPresent.insert(holder.number)
            } else {
                nowAbsent.insert(holder.number)
            }
            if !member.isUp && Self.mayBeMissing(holder, history) {
                nowMissing.insert(holder.number)
            }
            let wasInDoubt =
                holder.mutes.contains { $0.upperBound + .seconds(2) >= previous }
                || holder.signals.contains { $0.kind == .down && $0.at >= previous }
                || history.processes(of: member.node).contains {
                    $0.number != holder.number && $0.announced ?? .zero > previous
                }
            if member.isSynced && member.isUp && member.notReady != "displaced" && holder.isRunning
                && !wasInDoubt
            {
                nowSources.insert(holder.number)
            }
        }
        let additionCount = members.count { $0.memberSince ?? 0 > version }
        // A member that has returned or gone may have been the one that was replaced.
        replacedCount =
            missing.isSubset(of: nowMissing) ? min(replacedCount + additionCount, missing.count) : 0
        for source in nowSources.subtracting(sources) { sourceSince[source] = history.end }
        // A rival can get the name of a silent member at once, so that no rest shows that member as absent.
        let replaced = present.subtracting(nowPresent).filter { number in
            members.contains { $0.node == history.processes[number].name }
        }
        let newlyAlone = nowAbsent.subtracting(absent).union(replaced).filter { number in
            let silent = history.processes[number]
            guard let heard = silent.heartbeats.last, history.plan.isWatched(silent.name) else {
                return false
            }
            // A `nodeDown` that its heartbeats have refuted does not say when it has ended.
            let report = silent.last(of: .down, before: history.end)?.at ?? .zero
            guard heard >= report + history.plan.heartbeatInterval else { return false }
            return !nowSources.contains { sourceSince[$0] ?? history.end <= heard }
        }
        silentAlone = silentAlone.intersection(nowAbsent).union(newlyAlone)
        if !newlyAlone.isEmpty || sources.isDisjoint(with: nowSources) { lastBreak = history.end }
        (present, absent, missing, sources) = (nowPresent, nowAbsent, nowMissing, nowSources)
        version = max(version, members.last?.memberSince ?? 0)
    }

    /// A dead member that stays until a person acts; nil if all have to go by themselves.
    func protectedMember(_ history: ClusterHistory) -> String? {
        let members = history.members
        let dead = members.compactMap { member -> (PublishedNode, ProcessHistory)? in
            guard !history.running.contains(where: { $0.name == member.node }) else { return nil }
            return history.holder(of: member.node).map { (member, $0) }
        }
        // Rule 10.6.
        let upCount = members.count - dead.count
        let missingCount = dead.count { Self.mayBeMissing($0.1, history) } - replacedCount
        if upCount == 0 || missingCount > upCount { return dead.first?.0.node }
        guard history.plan.hasData else { return nil }
        // Rules 10.7, 10.16 and 10.17.
        let isVouchedFor = sources.contains {
            history.disks[history.processes[$0].disk].content.isVouchedFor
        }
        return dead.first { member, holder in
            let lastSign = (holder.ended ?? history.end) - history.plan.lease
            return member.isSynced
                && (lastSign <= lastBreak || silentAlone.contains(holder.number)
                    || history.plan.dialect.hidesDisks && !isVouchedFor)
        }?.0.node
    }

    /// Without data, a member whose end was reported in time is not missing.
    private static func mayBeMissing(_ process: ProcessHistory, _ history: ClusterHistory) -> Bool {
        guard let ended = process.ended else { return false }
        if history.plan.hasData { return true }
        let isReported = process.signals.contains {
            $0.kind == .down && $0.at >= ended && $0.at < ended + .seconds(1)
        }
        return history.plan.isWatched(process.name) && !(isReported && process.mutes.isEmpty)
    }
}
