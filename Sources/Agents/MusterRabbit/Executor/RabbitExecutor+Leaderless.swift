internal import MusterAgent
internal import MusterModel
internal import MusterWire
internal import Synchronization

// Groups that never get a leader by themselves, and for which RabbitMQ has no command. Where the advice calls a
// function of `BrokerModule`, that function looks at the members again, because a person may run it much later.

extension RabbitExecutor {
    /// Replaces the problems of empty quorum queues by their cause. A restart does not help them.
    func explainingEmptyQueues(
        _ problems: [NodeProblem], _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) async -> [NodeProblem] {
        let overdue = memory.withLock { $0.overdue(now: Self.now) }
        // In maintenance no member runs. After a failure, the next observation asks again.
        guard !overdue.isEmpty, !sight.isInMaintenance,
            let found = try? await client.emptyQueues(among: overdue), !found.isEmpty,
            let finish = try? await client.command(calling: "finish_declarations()")
        else { return problems }
        // An empty member on a new disk says nothing about the messages on the earlier one.
        let replaced = brokersOnNewDisks(sight, roster)
        let isProved = { (queue: EmptyQueue) in
            Set(queue.empty).subtracting(replaced).count >= queue.needed
        }
        // The command finishes all declarations.
        let mayFinish = found.filter { $0.cause == .halfDeclared }.allSatisfy(isProved)
        let queues = found.filter { $0.cause == .halfDeclared ? mayFinish : isProved($0) }
        let groups = Set(queues.map(\.name.group))
        let own = queues.filter { overdue.contains($0.name) && isReporter(among: $0.empty, roster) }
        return problems.filter { !($0.group.map(groups.contains) ?? false) }
            + own.sorted { $0.name.group < $1.name.group }.prefix(3).map {
                problem(of: $0, finish: finish)
            }
    }

    private func problem(of queue: EmptyQueue, finish: String) -> NodeProblem {
        let group = queue.name.group
        let interrupted = "the declaration of the quorum queue \(group) was interrupted"
        return switch queue.cause {
        case .halfDeclared:
            NodeProblem(
                .alarm, group: group, "\(interrupted), so it elects no leader",
                advice:
                    "to complete it and others like it, run `\(finish)` on its machine; this deletes nothing"
            )
        case .unshared:
            NodeProblem(
                .alarm, group: group, "\(interrupted), and too few of its brokers know it",
                advice: "it has no messages; delete \(group) at the broker \(options.node)")
        case .halfDeleted:
            NodeProblem(
                .alarm, group: group,
                "the quorum queue \(group) still has its record, but most of its members have no data",
                advice:
                    "if a client was deleting the queue \(group), delete it again at the broker \(options.node)"
            )
        }
    }

    /// Reports a stream coordinator without a majority, if none of its missing members can return.
    func problemsOfLostCoordinator(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) async -> [NodeProblem] {
        guard let group = sight.ownGroups.first(where: { $0.kind == .streamCoordinator }),
            group.applied.count < Int(group.needed), group.silent.isEmpty,
            isReporter(among: group.applied.keys.sorted(), roster)
        else { return [] }
        let replaced = brokersOnNewDisks(sight, roster)
        let missing = group.members.filter { group.applied[$0] == nil }
        let areLost = missing.allSatisfy { node in
            if replaced.contains(node) || !sight.nodes.contains(node) { return true }
            guard let record = roster[node] else { return false }
            return record.membership == .removed
                || record.problems.contains(where: BrokerSight.problemOfCoordinator.isSame)
        }
        let names = missing.map { "\"\($0)\"" }.joined(separator: ", ")
        // The next observation asks again.
        guard areLost,
            let command = try? await client.command(calling: "shrink_coordinator([\(names)])")
        else { return [] }
        return [
            NodeProblem(
                .other,
                "the stream coordinator has no majority, and its missing members were removed or have lost their disks",
                advice:
                    "if one of these disks still exists, start its broker with it; otherwise run `\(command)` "
                    + "on its machine, and the other members continue with what they know")
        ]
    }

    /// The brokers whose members were on another disk than their present one.
    func brokersOnNewDisks(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) -> [NodeID] {
        disks(sight, roster).filter { roster[$0.key]?.store != $0.value }.map(\.key)
    }

    /// Whether this agent reports what all of these brokers see. If none of them is active, all do.
    private func isReporter(among nodes: [NodeID], _ roster: SortedMap<NodeID, MemberRecord>)
        -> Bool
    {
        guard let first = nodes.first(where: { roster[$0]?.isActive ?? false }) else {
            return nodes.contains(options.node)
        }
        return first == options.node
    }
}
