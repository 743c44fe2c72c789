internal import MusterFleet
internal import MusterModel
internal import MusterState
internal import MusterTesting
import MusterViews

// Logs that lose entries on their disks: lost writes, or a restored backup under the same store. A
// voter with such a log may elect a leader that lacks entries which the voter had acknowledged. The
// fault causes this loss, not Muster. Muster must recognise such logs, must not rely on them, and
// must not suspect any other log.

/// A log of a store that lost entries.
struct ShortLog {
    let group: GroupID
    /// The last remaining entry.
    let left: UInt64
    /// The last committed entry before.
    let held: UInt64
    /// The first start of the node that can report it.
    let since: Incarnation
    /// Whether the disk lost the entries. Otherwise a leader without them cut them off.
    let isByFault: Bool
}

extension World {
    /// A node stops and returns with fewer entries. This is skipped if the groups have no majority
    /// without it, because recovery would be impossible.
    mutating func shortenLogs(_ index: Int) {
        let identity = nodes[index].identity
        let voter = SimulatedGroup.Seat(store: identity.store, role: .voter)
        for (_, model) in groups
        where model.members[identity.node] != voter || isNeeded(identity.node, model.latest)
            || isNeeded(identity.node, model.members)
        {
            return
        }
        if reference.state.nodeWithChange(involving: identity.node) != nil { return }
        powerOff(index)
        // The agent may run while the servers are down.
        crashAgent(index)
        let cut = UInt64(dice.one(of: [1, 30, 300, 3000]))
        for group in nodes[index].servers.keys {
            guard let log = nodes[index].servers[group]?.log, log > 1 else { continue }
            let left = log > cut ? log - cut : 1
            nodes[index].servers.update(group) { $0.log = left }
            noteShorter(index, group, from: log, to: left, isByFault: true)
            tell("the log of \(identity.node) in \(group) ends at \(left), not \(log)")
        }
    }

    /// Remembers that a log became shorter, if it lost entries that are committed or may be.
    mutating func noteShorter(
        _ index: Int, _ group: GroupID, from old: UInt64, to new: UInt64, isByFault: Bool
    ) {
        let identity = nodes[index].identity
        // Entries that were lost before and have not returned are missing too.
        let before = shortLogs[identity.store]?.filter { $0.group == group }.map(\.held).max() ?? 0
        // The leader may still commit an entry that the node acknowledged before the fault.
        let held = max(before, isByFault ? old : min(old, committed[group] ?? 0))
        guard new < held else { return }
        shortLogs[identity.store, default: []].append(
            ShortLog(
                group: group, left: new, held: held,
                since: isByFault ? identity.start.next : identity.start, isByFault: isByFault))
    }

    func hasLostEntries(_ store: StoreID) -> Bool {
        shortLogs[store]?.contains(where: \.isByFault) ?? false
    }

    /// Whether a running voter lacks committed entries that it had acknowledged.
    func hasShortVoter(_ group: GroupID) -> Bool {
        guard !shortLogs.isEmpty, let model = groups[group] else { return false }
        return running(group).contains { node, disk in
            let voter = SimulatedGroup.Seat(store: disk.store, role: .voter)
            // While a change is pending, both configurations vote.
            guard model.latest[node] == voter || model.members[node] == voter else { return false }
            return shortLogs[disk.store]?.contains {
                $0.isByFault && $0.group == group && disk.last < min($0.held, model.commit)
            } ?? false
        }
    }

    /// A group that Muster reports as lost, and that really needs the vote of a short log.
    var groupWithoutMajority: GroupID? {
        groups.first { group, model in
            model.members.keys.contains {
                state.nodes[$0]?.regressed != nil && isNeeded($0, model.members)
            }
                && ClusterProblems.loss(of: group, in: state, heard, now: logNow, nil) != nil
        }?.key
    }

    /// Whether a person must repair what a group has lost, and everything that depends on it.
    var isGivenUp: Bool {
        sinceDawn > options.calmAfter + .seconds(60)
            && (hasLostWrites || groupWithoutMajority != nil)
    }
}
