internal import MusterModel

/// Turns observations into the groups that Muster protects and does not place: RabbitMQ's own groups, and
/// the streams, classic queues and retained messages of this broker.
struct ProtectionMemory: Sendable {
    private var ownGroups: [GroupKind: GroupProgress] = [:]
    private var streams: [QueueName: GroupProgress] = [:]

    /// Notes an observation, and returns the groups.
    ///
    /// - Parameter split: nil if all running brokers share their metadata.
    mutating func note(
        _ sight: BrokerSight, of own: NodeID, during split: MetadataSplit?, now: Duration
    )
        -> [ProtectedGroups]
    {
        // An outdated record names a writer that has ended, so the stream would seem to have no
        // working replica. The agents of the other side report it.
        var sight = sight
        sight.streams.removeAll { split?.isOutdated(about: $0.nodes) == true }
        let stores = sight.retained.map { $0.protected(on: own) }
        let groups =
            noteOwnGroups(sight, during: split, now: now) + noteStreams(sight, of: own, now: now)
            + sight.classics.map(\.protected) + stores
        return split?.marking(groups) ?? groups
    }

    private mutating func noteOwnGroups(
        _ sight: BrokerSight, during split: MetadataSplit?, now: Duration
    ) -> [ProtectedGroups] {
        let earlier = ownGroups
        ownGroups = [:]
        return sight.ownGroups.map { group in
            var progress = earlier[group.kind] ?? GroupProgress()
            // The member with the newest entry may be the one that does not answer.
            let missed = group.applied.count < group.members.count ? progress.position : nil
            let position = max(group.applied.values.max() ?? 0, missed ?? 0)
            progress.note(position, reached: group.applied, silent: group.silent, now: now)
            ownGroups[group.kind] = progress
            let copies = progress.copies
            var behind = Self.expected(in: group, among: sight.nodes).filter {
                !copies.contains($0)
            }
            // The side that stays never takes this side's metadata, so its permits would never end.
            if group.needed == 0 { behind.removeAll { split?.isOutdated(about: [$0]) == true } }
            return group.kind.group(nil, copies: copies, behind: behind, needed: group.needed)
        }
    }

    private mutating func noteStreams(_ sight: BrokerSight, of own: NodeID, now: Duration)
        -> [ProtectedGroups]
    {
        let (earlier, running) = (streams, Set(sight.connected + [own]))
        streams = [:]
        return sight.streams.filter { $0.nodes.contains(own) }.map { stream in
            var progress = earlier[stream.name] ?? GroupProgress()
            progress.note(
                stream.position, reached: stream.reached,
                silent: stream.nodes.filter(running.contains), now: now)
            streams[stream.name] = progress
            // A single replica has all that the stream has.
            let copies = stream.nodes == [own] ? [own] : progress.copies
            var group = GroupKind.stream.group(
                stream.name, copies: copies, behind: stream.nodes.filter { !copies.contains($0) })
            let possible = min(stream.replicasBeforeLoss, sight.nodes.count)
            group.wanted = UInt32(clamping: max(stream.nodes.count, possible))
            return group
        }
    }

    /// RabbitMQ adds each broker to the stream coordinator by itself. A coordinator that is about to get
    /// its third member must not pass for one that can never spare a member.
    private static func expected(in group: OwnGroupSight, among brokers: [NodeID]) -> [NodeID] {
        guard group.kind == .streamCoordinator, group.members.count < 3 else {
            return group.members
        }
        return Array(Set(group.members + brokers))
    }
}
