internal import MusterAgent
internal import MusterModel
internal import MusterWire
internal import Synchronization

// Brokers that have left Muster's cluster also leave RabbitMQ's. Otherwise they would count for the
// majority that RabbitMQ's metadata needs.

/// A removal from RabbitMQ's cluster that failed. It is tried again after a pause, because RabbitMQ may
/// take long to refuse it.
struct FailedDismissal: Sendable {
    var problem: NodeProblem
    var node: NodeID
    var until: Duration

    static let pause = Duration.seconds(60)
    /// Streams may need the broker only until they have elected a writer.
    static let pauseForQueues = Duration.seconds(10)
}

extension RabbitExecutor {
    /// Removes a broker that has left Muster's cluster and does not run. One agent does this for all.
    ///
    /// This completes a removal that the journal has decided. A broker that has only lost its last queue by
    /// hand stays.
    ///
    /// - Returns: why it is still there, and which streams have lost a replica with such a broker.
    func dismissRemoved(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) async -> [NodeProblem] {
        let removed = removals.withLock { $0.note(roster) }
        let running = [options.node] + sight.connected
        let first = running.filter {
            roster[$0].map { $0.isActive && !$0.hasDoomedMetadata } ?? false
        }.min()
        guard first == options.node else { return [] }
        await makeUpStreams(sight, roster)
        // Streams may keep a broker that somebody else has removed from RabbitMQ's cluster.
        let gone = (sight.nodes + sight.streams.flatMap(\.nodes)).first {
            !running.contains($0) && removed.contains($0)
        }
        guard let gone else {
            return await problemsOfAbandoned(sight, roster) + sight.problemsOfLosses
        }
        let risks = roster[gone]?.givenUp ?? AcceptedRisks()
        return await dismiss(gone, sight, accepting: risks) + sight.problemsOfLosses
    }

    /// Names a broker that nothing starts or removes: it has lost its disk, and its node is no member.
    private func problemsOfAbandoned(
        _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) async -> [NodeProblem] {
        let abandoned = brokersOnNewDisks(sight, roster).first {
            roster[$0]?.membership == .known && sight.nodes.contains($0)
                && !sight.connected.contains($0)
        }
        // The next observation asks again.
        guard let node = abandoned,
            let queues = try? await client.lastCopies(on: node, returns: false),
            let command = try? await client.command(calling: "dismiss(\"\(node)\")")
        else { return [] }
        let text = "RabbitMQ's cluster still counts the broker \(node), which has lost its disk"
        // `dismiss` deletes no queue, not even one whose messages were given up.
        var problem =
            queues.harms(beyond: AcceptedRisks()).isEmpty
            ? NodeProblem(
                .other, kind: "lostBrokerCounted", about: [node.text], text,
                advice: "to take it out instead of adding it, run `\(command)`")
            : NodeProblem(
                .other, kind: "lostBrokerCounted.withQueues", about: [node.text],
                "\(text) and still has queues",
                advice:
                    "add it, because taking it out would delete these queues with their bindings")
        problem.awaited = [node]
        return [problem]
    }

    /// A broker without quorum queues may be drained, so it gets no streams either.
    private func makeUpStreams(_ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>)
        async
    {
        guard sight.streams.contains(where: { $0.lost != nil }) else { return }
        let takers = roster.values.filter { record in
            record.isActive && record.hasQueue && record.removalDue == nil
                && !record.problems.contains(where: \.code.isTrouble)
        }
        // The next observation tries again.
        try? await client.makeUpStreams(on: takers.map(\.node))
    }

    private func dismiss(_ gone: NodeID, _ sight: BrokerSight, accepting risks: AcceptedRisks) async
        -> [NodeProblem]
    {
        let now = Self.now
        if let last = dismissal.withLock({ $0 }), last.node == gone, now < last.until {
            return [last.problem]
        }
        var pause = FailedDismissal.pause
        do throws(ErlangProblem) {
            guard sight.keepsMajority(without: gone, seenBy: options.node) else {
                throw .failed("its metadata has no majority of its \(sight.nodes.count) brokers")
            }
            let queues = try await client.lastCopies(on: gone, returns: false)
            try await client.giveUp(queues.givenUp(by: risks))
            if case let harms = queues.harms(beyond: risks), !harms.isEmpty {
                // It stays in the cluster, and leaves only the streams that can do without it.
                _ = try? await client.forget(gone, isLost: false)
                pause = FailedDismissal.pauseForQueues
                throw .failed("without it, \(harms.sentence)")
            }
            // If it still has members of quorum queues, the manager moves them first.
            _ = try await client.forget(gone, isLost: false)
            return []
        } catch {
            let problem = self.problem(ofStaying: gone, error, sight)
            let failed = FailedDismissal(problem: problem, node: gone, until: now + pause)
            dismissal.withLock { $0 = failed }
            return [problem]
        }
    }

    private func problem(
        ofStaying gone: NodeID, _ cause: ErlangProblem, _ sight: BrokerSight
    ) -> NodeProblem {
        guard sight.nodes.contains(gone) else {
            return NodeProblem(
                .other, kind: "removedBrokerInStreams", about: [gone.text],
                "streams still list the removed broker \(gone): \(cause)",
                advice: "start their other brokers, and let their replicas catch up")
        }
        let request = CommandText("remove", gone.text, of: folder.mark.cluster)
            .overriding(["risk-group=NAME"])
        return NodeProblem(
            .other, kind: "removedBrokerInCluster", about: [gone.text],
            "the removed broker \(gone) is still in RabbitMQ's cluster: \(cause)",
            advice:
                "start the brokers that do not run; if its disk is lost, give each queue up with "
                + "`\(request)`")
    }
}
