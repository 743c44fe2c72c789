internal import MusterAgent
internal import MusterModel
internal import MusterWire
internal import Synchronization

// Starts the broker on this machine. RabbitMQ knows its members by name alone: a broker on an empty disk
// would vote in the queues of the earlier one, without their messages. So it leaves them before it starts.

extension RabbitExecutor {
    /// Starts the broker once for all commands that come at the same time, one for each queue.
    func start(_ work: Work) async -> CommandOutcome {
        let task = starting.withLock { task in
            if let task { return task }
            let new = Task { await self.startBroker(work) }
            task = new
            return new
        }
        let outcome = await withTaskCancellationHandler {
            await task.value
        } onCancel: {
            task.cancel()
        }
        starting.withLock { if $0 == task { $0 = nil } }
        return outcome
    }

    private func startBroker(_ work: Work) async -> CommandOutcome {
        let store = folder.mark.identity.store
        do throws(ErlangProblem) {
            let sight = await sight()
            if let sight, try await recordedDisk(sight) == store, sight.nodes.count > 1 {
                memory.withLock { $0.refusedStart = nil }
                if sight.ownGroups.contains(where: \.isReset) {
                    try await client.joinStreamCoordinator()
                }
                return .succeeded(detail: "the broker runs")
            }
            let other = try await otherBroker()
            if other != nil, sight == nil, await holdsNoData { try await checkStrangers() }
            if let other {
                try await leaveEarlierDisk(at: other, sight, accepting: work.command.risks)
            }
            if sight == nil, let hooks {
                let outcome = await hooks.carryOutHere(work) { _ in }
                guard case .succeeded = outcome else { return outcome }
            }
            guard let sight = await waitForBroker() else {
                return .failed(
                    .failed,
                    hooks == nil
                        ? "nobody has started the broker, and the agent has no --hooks to do it"
                        : "the broker was started and does not answer")
            }
            if let other, sight.nodes == [options.node] {
                try await checkStrangers()
                try await checkJoin(to: other.node)
                try await client.join(other.node)
            }
            // The broker has the records of the cluster now.
            try await recordDisk()
            try await client.joinStreamCoordinator()
            return .succeeded(detail: "the broker runs")
        } catch {
            return .failed(.failed, "the broker cannot be started: \(error)")
        }
    }

    private func recordDisk() async throws(ErlangProblem) {
        let disks = try await disks(client.look())
        var isRecorded = disks.stores[options.node] == folder.mark.identity.store
        if let note = disks.missingNote, await write(note) { isRecorded = true }
        if !isRecorded { throw .failed("its new disk is not recorded in RabbitMQ yet") }
    }

    /// Why the broker was not started on this disk.
    var problemOfEarlierDisk: NodeProblem? {
        let store = folder.mark.identity.store
        return memory.withLock { $0.problemOfEarlierDisk(than: store) }
    }

    /// Takes what the cluster knows of an earlier disk out of it. That disk may only be unmounted, so
    /// nothing is changed while it has last copies that no person has given up.
    ///
    /// - Parameter sight: nil if the own broker does not answer.
    private func leaveEarlierDisk(
        at other: (node: NodeID, sight: BrokerSight), _ sight: BrokerSight?,
        accepting risks: AcceptedRisks
    ) async throws(ErlangProblem) {
        let (own, store) = (options.node, folder.mark.identity.store)
        let isNew = await isOnNewDisk(try await recordedDisk(other.sight))
        let willJoin = if let sight { sight.nodes == [own] } else { await holdsNoData }
        guard isNew || willJoin else { return }
        var copies = try await client(of: other.node).lastCopies(on: own, returns: true)
        if sight != nil, !willJoin { copies = copies.ofQuorumQueues }
        let stopped = try await stoppedBrokersWithTheirDisks(seenBy: other)
        let problem =
            copies.problemOfEarlierDisk(accepting: risks, in: folder.mark.cluster)
            ?? copies.problemOfCopies(onStopped: stopped)
        memory.withLock { $0.refusedStart = problem.map { (store, $0) } }
        if let problem { throw .failed(problem.sentence) }
        if willJoin { try await client(of: other.node).checkAdmission(of: own) }
        try await client(of: other.node).giveUp(copies)
        if willJoin { try await checkStoppedBrokers(at: other) }
        guard isNew else { return }
        try await replaceDisk(at: other.node, isRunning: sight != nil)
        // A broker may have stopped meanwhile.
        if willJoin { try await checkStoppedBrokers(at: other) }
    }

    /// The other brokers that do not run, although their agents run on the disks of their members.
    private func stoppedBrokersWithTheirDisks(seenBy other: (node: NodeID, sight: BrokerSight))
        async throws(ErlangProblem) -> [NodeID]
    {
        let roster = try await members()
        let disks = BrokerDisks(sight: other.sight, roster: roster, mark: folder.mark)
        let excluded = [options.node, other.node] + other.sight.connected + disks.brokersOnNewDisks
        return roster.values.filter { $0.liveness == .up && $0.membership != .removed }
            .map(\.node).filter { !excluded.contains($0) }
    }

    /// Fails if the join would keep a stopped broker from ever starting again.
    private func checkStoppedBrokers(at other: (node: NodeID, sight: BrokerSight))
        async throws(ErlangProblem)
    {
        let roster = try await members()
        let departing = roster.values.filter {
            [.leaving, .removing, .removed].contains($0.membership)
        }
        let disks = BrokerDisks(sight: other.sight, roster: roster, mark: folder.mark)
        let unexpected = departing.map(\.node) + disks.brokersOnNewDisks
        let stopped = try await client(of: other.node).lockedOut(
            by: options.node, unexpected: unexpected)
        guard let first = stopped.first else { return }
        throw .failed(
            "in this release of RabbitMQ, the stopped broker \(first) could never start again after the join; start or remove \(first) first"
        )
    }

    /// Fails if the broker would not go on running after its join. RabbitMQ would count it for its
    /// majorities and give it members of new queues nevertheless.
    private func checkJoin(to other: NodeID) async throws(ErlangProblem) {
        if let own = try await members()[options.node], own.membership == .removed,
            own.store == folder.mark.identity.store
        {
            throw .failed("its node was removed meanwhile")
        }
        if try await client(of: other).hasStartBlocker() {
            throw .failed(BrokerSight.problemOfStartBlocker.text)
        }
    }

    /// Fails if the broker would delete files of others when it joins the cluster.
    private func checkStrangers() async throws(ErlangProblem) {
        if let problem = await problemOfStrangers() { throw .failed(problem.sentence) }
    }

    /// The disk on which this broker has its members, as a broker knows it.
    func recordedDisk(_ sight: BrokerSight) async throws(ErlangProblem) -> StoreID? {
        try await disks(sight).stores[options.node]
    }

    private func disks(_ sight: BrokerSight) async throws(ErlangProblem) -> BrokerDisks {
        BrokerDisks(sight: sight, roster: try await members(), mark: folder.mark)
    }

    /// Whether members that RabbitMQ has on this broker are not on this disk.
    private func isOnNewDisk(_ recorded: StoreID?) async -> Bool {
        guard let recorded else { return await isBlank }
        return recorded != folder.mark.identity.store
    }

    /// What the broker says; nil if it does not answer.
    private func sight() async -> BrokerSight? { try? await client.look() }

    func waitForBroker() async -> BrokerSight? {
        let end = ContinuousClock.now + options.startLimit
        while ContinuousClock.now < end, !Task.isCancelled {
            if let sight = await sight() { return sight }
            // The loop ends if the task was cancelled.
            try? await Task.sleep(for: .milliseconds(500))
        }
        return nil
    }

    // MARK: The others

    /// A broker of the cluster, with what it knows; nil if this node is the first one.
    func otherBroker() async throws(ErlangProblem) -> (node: NodeID, sight: BrokerSight)? {
        let roster = try await members()
        return try await roster.brokerToJoin(from: options.node) { node in
            if roster[node]?.hasDoomedMetadata == true { return nil }
            // Another one may answer.
            return try? await client(of: node).look()
        }
    }

    private func members() async throws(ErlangProblem) -> SortedMap<NodeID, MemberRecord> {
        do {
            return try await options.roster()
        } catch {
            throw .absent("the members view of the log cannot be read: \(error)")
        }
    }

    /// Records this disk in place of the earlier one. A broker that does not run yet gets no members
    /// meanwhile.
    private func replaceDisk(at other: NodeID, isRunning: Bool) async throws(ErlangProblem) {
        let client = client(of: other)
        for _ in 0..<5 {
            try await leave(other, isRunning: isRunning)
            let edits = try await disks(client.look()).edits
            if try await client.record(edits, forNewDiskOf: options.node) { return }
            // After a cancellation, the remaining attempts come at once.
            try? await Task.sleep(for: .milliseconds(300))
        }
        throw .failed("a queue still has a member on the earlier disk of \(options.node)")
    }

    /// Removes the broker's earlier disk from all queues, and from RabbitMQ's cluster.
    private func leave(_ other: NodeID, isRunning: Bool) async throws(ErlangProblem) {
        var left = 0
        // The last answer counts. A new broker that is alone knows no queue, so it is asked first.
        for other in try await members().others(than: options.node).reversed() {
            // A broker that does not answer leads no queue.
            if let count = try? await client(of: other.node).release(options.node) {
                left = count
            }
        }
        if left > 0 {
            throw .failed(
                "the earlier disk of \(options.node) cannot leave \(counted(left, "queue")), because too few other "
                    + "members answer; start their brokers")
        }
        if isRunning { return }
        guard try await client(of: other).forget(options.node, isLost: true) else {
            throw .failed("queues have got a member on it again")
        }
    }
}
