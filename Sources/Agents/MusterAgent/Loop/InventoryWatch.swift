internal import MusterModel

/// Decides when the inventory of the node is published. What the log has is read from the members view,
/// so a lost message is repeated.
///
/// A new risk is published at once. Groups come and go, and copies fall behind and catch up all the time,
/// so other news waits. An engine that is starting may list nothing for a moment, so groups count as
/// deleted only when they have been missing for a while.
struct InventoryWatch: Sendable {
    private var told: (inventory: Inventory, at: Duration)?

    /// The copies that were behind within the last hour.
    private var lags: [Copy: Lag] = [:]

    /// The groups of the last observations by their first names, and since when each has been missing.
    private var recent: [String: (group: ProtectedGroups, missing: Duration?)]?

    private struct Copy: Hashable {
        let group: [String]
        let node: NodeID
    }

    private struct Lag {
        var seen: Duration
        /// How long the copy still counts as behind. It doubles with each relapse.
        var doubt: Duration
    }

    /// The shortest time between two messages without a new risk.
    private static let pause = Duration.seconds(10)
    /// The same if only names and numbers of groups differ.
    private static let pauseOfNames = Duration.seconds(600)
    /// How long groups have to be missing in every observation.
    private static let deletion = Duration.seconds(5)
    private static let namesMax = 3
    /// The same for last copies, which refusals and the journal have to name.
    private static let namesOfLastCopiesMax = 100
    /// The room in an input.
    private static let bytesMax = 40_000

    /// The inventory to publish; nil if there is no news.
    mutating func news(
        in seen: NodeObservation, on store: StoreID, after recorded: Inventory?, now: Duration
    ) -> Inventory? {
        var known = recorded ?? Inventory()
        known.ids.removeAll { $0.store != store }
        var present = known
        if let id = seen.id { present.ids = [Inventory.MemberID(id, store: store)] }
        if let groups = seen.protected {
            let steady = steadied(groups, now: now)
            present.protected = Self.summary(of: withMissing(steady, of: known.protected, now: now))
        }
        if present == known { return nil }
        if let told {
            let shapes = Set(present.protected.map(\.shape))
            let isRisk =
                present.ids != told.inventory.ids
                || shapes.contains { new in !told.inventory.protected.contains { $0.covers(new) } }
            let isSame =
                present.ids == known.ids && shapes == Set(known.protected.map(\.shape))
                && present.protected.filter(\.isLastCopy) == known.protected.filter(\.isLastCopy)
            if !isRisk, now - told.at < (isSame ? Self.pauseOfNames : Self.pause) { return nil }
        }
        told = (present, now)
        return present
    }

    /// The same groups, in which a copy counts as up to date only after it has been so for a while.
    private mutating func steadied(_ groups: [ProtectedGroups], now: Duration) -> [ProtectedGroups]
    {
        lags = lags.filter { now - $0.value.seen < .seconds(3600) }
        return groups.map { group in
            for copy in group.behind.map({ Copy(group: group.names, node: $0) }) {
                let lag = lags[copy] ?? Lag(seen: now, doubt: .seconds(5))
                lags[copy] = Lag(
                    seen: now, doubt: now - lag.seen < lag.doubt ? lag.doubt : lag.doubt * 2)
            }
            let doubted = group.copies.filter { node in
                lags[Copy(group: group.names, node: node)].map { now - $0.seen < $0.doubt } ?? false
            }
            var steady = group
            steady.copies.removeAll(where: doubted.contains)
            steady.behind = (group.behind + doubted).sorted()
            return steady
        }
    }

    /// The groups, and those that have not been missing for long.
    ///
    /// - Parameter recorded: what an earlier agent has seen.
    private mutating func withMissing(
        _ groups: [ProtectedGroups], of recorded: [ProtectedGroups], now: Duration
    ) -> [ProtectedGroups] {
        let earlier = recent.map { Array($0.values) } ?? recorded.map { ($0, nil) }
        var next: [String: (group: ProtectedGroups, missing: Duration?)] = [:]
        for group in groups { next[group.firstName] = (group, nil) }
        var kept: [ProtectedGroups] = []
        for (group, missing) in earlier where next[group.firstName] == nil {
            let since = missing ?? now
            guard now - since < Self.deletion else { continue }
            next[group.firstName] = (group, since)
            kept.append(group)
        }
        recent = next
        return groups + kept
    }

    /// One entry for all groups with the same copies. Those that do not fit count as one group on all their
    /// nodes, which can spare no more nodes than any of them. The engine's own groups always fit.
    private static func summary(of groups: [ProtectedGroups]) -> [ProtectedGroups] {
        let weakestFirst = Dictionary(grouping: groups, by: \.shape).values.map(joined)
            .sorted { ($0.spare, $0.names[0]) < ($1.spare, $1.names[0]) }
        let all =
            weakestFirst.filter(\.belongsToEngine) + weakestFirst.filter { !$0.belongsToEngine }
        var room = bytesMax
        let fitting = all.prefix { each in
            let texts = each.names.prefix(namesMax) + (each.copies + each.behind).map(\.text)
            room -= texts.reduce(100) { $0 + $1.utf8.count + 3 }
            return room > 0
        }
        let rest = Array(all.dropFirst(fitting.count))
        guard let weakest = rest.first else { return named(all, within: room) }
        var last = joined(rest)
        last.copies = Set(rest.flatMap { $0.copies + $0.behind }).sorted()
        (last.kind, last.storage, last.belongsToEngine) = ("", nil, false)
        (last.wanted, last.isProved) = (nil, rest.allSatisfy(\.isProved))
        (last.behind, last.needed) = ([], UInt32(clamping: last.copies.count - weakest.spare))
        return named(fitting + [last], within: 0)
    }

    /// The entries with their first names. Last copies get more, as long as the bytes last.
    private static func named(_ entries: [ProtectedGroups], within bytes: Int) -> [ProtectedGroups]
    {
        var room = bytes
        return entries.map { entry in
            var entry = entry
            let more = entry.names.dropFirst(namesMax).prefix { name in
                guard entry.isLastCopy else { return false }
                room -= name.utf8.count + 3
                return room > 0
            }
            entry.names = Array(entry.names.prefix(namesMax + more.count))
            return entry
        }
    }

    private static func joined(_ groups: [ProtectedGroups]) -> ProtectedGroups {
        var joined = groups[0]
        joined.names = Array(Set(groups.flatMap(\.names)).sorted().prefix(namesOfLastCopiesMax))
        joined.count = groups.reduce(0) { $0 + $1.count }
        return joined
    }
}

extension ProtectedGroups {
    /// What the rules read.
    fileprivate var shape: ProtectedGroups {
        var shape = self
        (shape.names, shape.count) = ([], 0)
        return shape
    }

    /// Whether it forbids everything that the other one does.
    fileprivate func covers(_ other: ProtectedGroups) -> Bool {
        (kind, storage, outlivesRemoval) == (other.kind, other.storage, other.outlivesRemoval)
            && wanted == other.wanted
            && needed >= other.needed && copies.allSatisfy(other.copies.contains)
            && (other.copies + other.behind).allSatisfy(isOn)
    }

    fileprivate var firstName: String { names.first ?? "" }

    /// Whether it has a single copy, which outlives a restart.
    fileprivate var isLastCopy: Bool { copies.count + behind.count == 1 && storage != .memory }

    fileprivate var spare: Int { copies.count - Int(needed) }
}
