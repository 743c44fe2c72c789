package import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

/// Observes and controls a broker of RabbitMQ, whose quorum queues are the groups.
///
/// RabbitMQ knows its members by the names of their brokers alone. So each agent records the disk of
/// its broker in a parameter of RabbitMQ, which the agents of the leaders report.
///
/// An observation collects a `BrokerProbe`, and `BrokerMemory.step` draws the conclusions. The probe writes only
/// what it needs to see: an id for a new queue or disk, and a leader's counter of queries. `annotate` and `repair` do the rest.
package final class RabbitExecutor: Executor {
    let options: RabbitOptions
    let folder: NodeFolder
    let hooks: HookExecutor?
    let client: BrokerClient
    private let runtime: ErlangRuntime
    let memory = Mutex(BrokerMemory())
    let splitMemory: SplitMemory
    let exclusion = ExclusionCheck()
    let cookies: CookieCheck
    /// The start of the broker on this machine, for all commands that wait for it.
    let starting = Mutex<Task<CommandOutcome, Never>?>(nil)

    /// The time between two measurements of the queues. Each lists the files of all of them.
    private static let measuring = Duration.seconds(30)

    /// - Parameters:
    ///   - folder: the agent's folder, above the broker's.
    ///   - hooks: starts, stops and clears the broker; nil if the agent cannot do this.
    package init(options: RabbitOptions, folder: NodeFolder, hooks: HookExecutor?) {
        self.options = options
        self.folder = folder
        self.hooks = hooks
        splitMemory = SplitMemory(folder: folder)
        cookies = CookieCheck(options: options)
        runtime = ErlangRuntime(
            node: options.node.text, port: options.port, security: options.security)
        client = BrokerClient(options.node, runtime, cookie: options.cookie)
    }

    /// A client for the broker of another node.
    func client(of node: NodeID) -> BrokerClient {
        BrokerClient(node, runtime, cookie: options.cookie)
    }

    static var now: Duration { .nanoseconds(SystemClock.bootNanoseconds()) }

    /// As `Executor` has it.
    package func observe() async throws(ExecutorProblem) -> NodeObservation {
        let sight: BrokerSight
        do throws(ErlangProblem) {
            sight = try await client.look()
        } catch  where error.isPartialFailure {
            return try await observeSurvivingMembers(after: error)
        } catch {
            return try await unseen(error)
        }
        exclusion.reset()
        cookies.reset()
        try checkDisk(sight)
        try await noteData()
        let probe = try await probe(after: sight)
        var seen = memory.withLock { $0.step(probe) }
        seen.problems += await problemsOfFolder()
        seen.space = DiskSpace(of: folder.path)
        // The next observation reports a broker that has just stopped.
        seen.serverStart = try? await client.start()
        measureQueuesIfDue()
        return seen
    }

    /// Asks the further questions that the first answer of the broker raises.
    private func probe(after sight: BrokerSight) async throws(ExecutorProblem) -> BrokerProbe {
        let roster: SortedMap<NodeID, MemberRecord>
        do throws(ExecutorProblem) {
            roster = try await self.roster()
        } catch {
            // The same partition may have cut off the broker, whose own queues must still be remembered.
            _ = await splitWatch.split(of: sight, among: SortedMap())
            throw error
        }
        let split = await splitWatch.split(of: sight, among: roster)
        var probe = BrokerProbe(sight, roster: roster, mark: folder.mark, at: Self.now)
        probe.split = split
        probe.isBeingStarted = starting.withLock { $0 != nil }

        let overdue = memory.withLock { $0.queues.overdue(now: probe.now) }
        // In maintenance no member runs.
        if !overdue.isEmpty, !sight.isInMaintenance {
            probe.emptyQueues = await ifAnswered { try await client.emptyQueues(among: overdue) }
        }
        let coordinator = CoordinatorDiagnosis(probe: probe)
        if coordinator.lostMembers != nil {
            probe.canShrinkCoordinator = await ifAnswered {
                try await client.canShrinkCoordinator()
            }
        }
        if let broker = probe.abandonedBroker {
            probe.queuesOfAbandoned = await ifAnswered {
                try await client.lastCopies(on: broker, returns: false)
            }
        }
        if coordinator.hasFault || probe.emptyQueues != nil || probe.queuesOfAbandoned != nil {
            probe.module = await ifAnswered { try await client.module() }
        }
        if !probe.missingGroups.isEmpty {
            probe.witnesses = await ifAnswered { try await client.witnesses() }
        }
        return probe
    }

    private func ifAnswered<Answer>(_ question: () async throws -> Answer?) async -> Answer? {
        // The next probe repeats a question that fails here.
        try? await question()
    }

    /// The broker measures its queues beside the observations, which must not be late.
    private func measureQueuesIfDue() {
        let now = Self.now
        let isDue = memory.withLock { memory in
            if now < memory.sizes.due { return false }
            memory.sizes.due = now + Self.measuring
            return true
        }
        guard isDue else { return }
        Task {
            // The earlier sizes stay. If the broker does not answer, the next observation says so.
            if let new = try? await client.sizes() { memory.withLock { $0.sizes.all = new } }
        }
    }

    var splitWatch: SplitWatch {
        SplitWatch(own: options.node, memory: splitMemory, client: client) { self.client(of: $0) }
    }

    /// The nodes that Muster has now.
    func roster() async throws(ExecutorProblem) -> SortedMap<NodeID, MemberRecord> {
        do {
            return try await options.roster()
        } catch {
            throw .blocked(
                NodeProblem(
                    .unobserved, kind: "membersViewUnreadable",
                    "the members view of the log cannot be read: \(error)",
                    advice: "check the agent's connection to Muster's log"))
        }
    }
}
