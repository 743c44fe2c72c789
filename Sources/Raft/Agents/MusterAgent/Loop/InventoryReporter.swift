package import MusterModel

/// When is the node's inventory published? The inventory has the engine's id of the member, and the
/// groups that the engine places itself.
///
/// The observed inventory is compared with the members view, so a lost message is repeated. The first
/// list and a new risk are published at once. Other changes wait, because groups come and go, and copies fall
/// behind and catch up all the time. An engine that is starting may list nothing for a moment, so a
/// group counts as deleted only when it has been missing for a while.
///
/// Example: one of three copies of a stream falls behind, which is published at once. The copy
/// catches up a second later, which is published ten seconds after the first message.
package struct InventoryReporter: Sendable {
    private var lastPublished: (inventory: Inventory, at: Duration)?

    /// The copies that were behind within the last hour.
    private var lags: [Copy: Lag] = [:]

    /// The recently observed groups, by the first name of each entry.
    private var recentGroups: [String: (group: ProtectedGroups, missingSince: Duration?)]?

    private struct Copy: Hashable {
        let group: [String]
        let node: NodeID
    }

    private struct Lag {
        var seen: Duration
        /// Doubles whenever the copy falls behind again.
        var countsAsBehindFor: Duration
    }

    /// The shortest time between two messages without a new risk.
    private static let intervalMin = Duration.seconds(10)
    /// The shortest time between two messages that differ only in the names and counts of groups.
    private static let intervalMinIfOnlyNamesChange = Duration.seconds(600)
    /// How long a group must be missing from every observation to count as deleted.
    private static let absenceBeforeDeletion = Duration.seconds(5)
    private static let namesMax = 3
    /// Entries with a single copy list more names, because refusals and the journal must name what
    /// would be lost.
    private static let namesOfLastCopiesMax = 100
    /// How many bytes of an input the inventory may take.
    private static let bytesMax = 40_000

    package init() {}

    /// Returns nil if the inventory is unchanged, or if its change has to wait.
    package mutating func inventoryToPublish(
        in seen: NodeObservation, on store: StoreID, after recorded: Inventory?, now: Duration
    ) -> Inventory? {
        var known = recorded ?? Inventory()
        known.ids.removeAll { $0.store != store }
        var present = known
        if let id = seen.id { present.ids = [Inventory.MemberID(id, store: store)] }
        if let groups = seen.protected {
            present.isListed = !seen.copiesOutliveRemoval
            let steady = keepingRecentLags(groups, now: now)
            present.protected = Self.summary(
                of: keepingRecentlyMissing(steady, of: known.protected, now: now))
        }
        if present == known { return nil }
        if let lastPublished {
            let shapes = Set(present.protected.map(\.withoutNames))
            let hasNewRisk =
                present.ids != lastPublished.inventory.ids
                || present.isListed != lastPublished.inventory.isListed
                || shapes.contains { new in
                    !lastPublished.inventory.protected.contains { $0.isAtLeastAsStrict(as: new) }
                }
            let isSame =
                present.ids == known.ids && present.isListed == known.isListed
                && shapes == Set(known.protected.map(\.withoutNames))
                && present.protected.filter(\.isLastCopy) == known.protected.filter(\.isLastCopy)
            if !hasNewRisk,
                now - lastPublished.at
                    < (isSame ? Self.intervalMinIfOnlyNamesChange : Self.intervalMin)
            {
                return nil
            }
        }
        lastPublished = (present, now)
        return present
    }

    /// The same groups, in which a copy counts as up to date only after it has been so for a while.
    private mutating func keepingRecentLags(_ groups: [ProtectedGroups], now: Duration)
        -> [ProtectedGroups]
    {
        lags = lags.filter { now - $0.value.seen < .seconds(3600) }
        return groups.map { group in
            for copy in group.behind.map({ Copy(group: group.names, node: $0) }) {
                let lag = lags[copy] ?? Lag(seen: now, countsAsBehindFor: .seconds(5))
                lags[copy] = Lag(
                    seen: now,
                    countsAsBehindFor: now - lag.seen < lag.countsAsBehindFor
                        ? lag.countsAsBehindFor : lag.countsAsBehindFor * 2)
            }
            let recentlyBehind = group.copies.filter { node in
                lags[Copy(group: group.names, node: node)].map {
                    now - $0.seen < $0.countsAsBehindFor
                } ?? false
            }
            var steady = group
            steady.copies.removeAll(where: recentlyBehind.contains)
            steady.behind = (group.behind + recentlyBehind).sorted()
            return steady
        }
    }

    /// Adds the groups that have been missing for too short a time to count as deleted.
    ///
    /// - Parameter recorded: what an earlier agent has seen.
    private mutating func keepingRecentlyMissing(
        _ groups: [ProtectedGroups], of recorded: [ProtectedGroups], now: Duration
    ) -> [ProtectedGroups] {
        let earlier = recentGroups.map { Array($0.values) } ?? recorded.map { ($0, nil) }
        var next: [String: (group: ProtectedGroups, missingSince: Duration?)] = [:]
        for group in groups { next[group.firstName] = (group, nil) }
        var kept: [ProtectedGroups] = []
        for (group, missingSince) in earlier where next[group.firstName] == nil {
            let since = missingSince ?? now
            guard now - since < Self.absenceBeforeDeletion else { continue }
            next[group.firstName] = (group, since)
            kept.append(group)
        }
        recentGroups = next
        return groups + kept
    }

    /// Merges all groups with the same copies into one entry. The entries that do not fit into an
    /// input become one last entry on all their nodes, which can spare no more nodes than the
    /// weakest of them. The engine's own groups always fit.
    private static func summary(of groups: [ProtectedGroups]) -> [ProtectedGroups] {
        let weakestFirst = Dictionary(grouping: groups, by: \.withoutNames).values.map(merged)
            .sorted { ($0.spareCopies, $0.names[0]) < ($1.spareCopies, $1.names[0]) }
        let all =
            weakestFirst.filter(\.belongsToEngine) + weakestFirst.filter { !$0.belongsToEngine }
        var bytesLeft = bytesMax
        let fitting = all.prefix { each in
            let texts = each.names.prefix(namesMax) + (each.copies + each.behind).map(\.text)
            bytesLeft -= texts.reduce(100) { $0 + $1.utf8.count + 3 }
            return bytesLeft > 0
        }
        let rest = Array(all.dropFirst(fitting.count))
        guard let weakest = rest.first else { return truncatingNames(all, within: bytesLeft) }
        var last = merged(rest)
        last.copies = Set(rest.flatMap { $0.copies + $0.behind }).sorted()
        (last.kind, last.storage, last.belongsToEngine) = ("", nil, false)
        (last.wanted, last.isProved) = (nil, rest.allSatisfy(\.isProved))
        (last.behind, last.needed) = ([], UInt32(clamping: last.copies.count - weakest.spareCopies))
        return truncatingNames(fitting + [last], within: 0)
    }

    /// Shortens the list of names in each entry. Entries with a single copy keep more names, up to
    /// `bytes` in total.
    private static func truncatingNames(_ entries: [ProtectedGroups], within bytes: Int)
        -> [ProtectedGroups]
    {
        var bytesLeft = bytes
        return entries.map { entry in
            var entry = entry
            let more = entry.names.dropFirst(namesMax).prefix { name in
                guard entry.isLastCopy else { return false }
                bytesLeft -= name.utf8.count + 3
                return bytesLeft > 0
            }
            entry.names = Array(entry.names.prefix(namesMax + more.count))
            return entry
        }
    }

    private static func merged(_ groups: [ProtectedGroups]) -> ProtectedGroups {
        var merged = groups[0]
        merged.names = Array(Set(groups.flatMap(\.names)).sorted().prefix(namesOfLastCopiesMax))
        merged.count = groups.reduce(0) { $0 + $1.count }
        return merged
    }
}

extension ProtectedGroups {
    /// The part of the entry that the membership rules depend on.
    fileprivate var withoutNames: ProtectedGroups {
        var withoutNames = self
        (withoutNames.names, withoutNames.count) = ([], 0)
        return withoutNames
    }

    /// Whether this entry forbids every stop and removal that the other entry forbids.
    fileprivate func isAtLeastAsStrict(as other: ProtectedGroups) -> Bool {
        (kind, storage, outlivesRemoval) == (other.kind, other.storage, other.outlivesRemoval)
            && wanted == other.wanted
            && needed >= other.needed && copies.allSatisfy(other.copies.contains)
            && (other.copies + other.behind).allSatisfy(isOn)
    }

    fileprivate var firstName: String { names.first ?? "" }

    /// Whether the groups have a single copy, and that copy is on a disk.
    fileprivate var isLastCopy: Bool { copies.count + behind.count == 1 && storage != .memory }

    fileprivate var spareCopies: Int { copies.count - Int(needed) }
}
