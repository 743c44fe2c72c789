package import MusterAgent
internal import MusterModel
internal import MusterRuntime
internal import MusterWire
internal import Synchronization

/// Observes and controls a broker of RabbitMQ, whose quorum queues are the groups.
///
/// RabbitMQ knows its members by the names of their brokers alone. So each agent records the disk of
/// its broker in a parameter of RabbitMQ, which the agents of the leaders report.
package final class RabbitExecutor: Executor {
    let options: RabbitOptions
    let folder: NodeFolder
    let hooks: HookExecutor?
    let client: BrokerClient
    private let runtime: ErlangRuntime
    let memory = Mutex(QueueMemory())
    private let protection = Mutex(ProtectionMemory())
    private let deletions = Mutex(DeletionWatch())
    private let exclusion = ExclusionCheck()
    private let startWatch = StartWatch()
    private let cookies: CookieCheck
    let sizes = Mutex(Sizes())
    /// The start of the broker on this machine, for all commands that wait for it.
    let starting = Mutex<Task<CommandOutcome, Never>?>(nil)
    /// The last start of the agent that has seen files of the stopped broker. The manager may know that start
    /// as not blank, even if the broker has never run.
    let startWithFiles = Mutex<NodeIdentity?>(nil)
    /// Why the last start on this store was refused; nil if the earlier disk had no last copy.
    let refusedStart = Mutex<(store: StoreID, problem: NodeProblem)?>(nil)
    let dismissal = Mutex<FailedDismissal?>(nil)
    let splitMemory: SplitMemory
    let removals = Mutex(RemovalWatch())
    /// The identity for a new disk that was noticed, until the agent uses it.
    let renewed = Mutex<NodeIdentity?>(nil)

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
        startWatch.reset()
        cookies.reset()
        try checkDisk(sight)
        try await noteData()
        let roster: SortedMap<NodeID, MemberRecord>
        do throws(ExecutorProblem) {
            roster = try await self.roster()
        } catch {
            // The same partition may have cut off the broker, whose own queues must still be remembered.
            _ = await splitWatch.split(of: sight, among: SortedMap())
            throw error
        }
        let split = await splitWatch.split(of: sight, among: roster)
        var problems = await problems(of: sight, during: split, among: roster)
        problems += await problemsOfFolder()
        problems += await dismissRemoved(sight, roster)
        let disks = await recordDisk(sight, roster)
        let now = Self.now
        let capabilities = RabbitOptions.capabilities(
            hasLearners: sight.hasLearners, reconciles: sight.reconciles)
        // Clients may declare queues at a new broker before it joins. These are no groups of the cluster.
        let queues = awaitsJoin(sight, roster) ? [] : sight.queues
        let reports = memory.withLock { memory in
            memory.capabilities = capabilities
            memory.note(queues, now: now)
            return queues.compactMap { queue in
                memory.report(
                    queue, disks, own: options.node, permitsChange: !sight.reconciles,
                    now: now)
            }
        }
        // Members that were on an earlier disk are not here, whatever the broker has made of them.
        let store = folder.mark.identity.store
        let isHere = (disks[options.node] ?? store) == store
        let list = (isHere ? queues : []).map {
            NodeGroup(group: $0.name.group, capabilities: capabilities, applied: $0.applied)
        }
        let isBlank = list.isEmpty && folder.mark.engine == nil
        var seen = NodeObservation(
            blank: isBlank, engine: isBlank ? nil : engine(sight.cluster),
            list: list.sorted { $0.group < $1.group },
            groups: reports.sorted { $0.group < $1.group },
            member: isBlank ? nil : sight.disk, problems: problems)
        seen.unreached = sight.nodes.filter { $0 != options.node && !sight.connected.contains($0) }
        addSpace(to: &seen)
        seen.settings = sight.software?.settings
        // The next observation reports a broker that has just stopped.
        seen.serverStart = try? await client.start()
        seen.protected = protection.withLock {
            $0.note(sight, of: options.node, during: split, now: now)
        }
        // A broker in another cluster knows nothing about the queues of this one.
        if let own = folder.mark.engine, own == sight.cluster {
            seen.deleted = await deleted(list, sight, roster)
        }
        return seen
    }

    var splitWatch: SplitWatch {
        SplitWatch(own: options.node, memory: splitMemory, client: client) { self.client(of: $0) }
    }

    private func problems(
        of sight: BrokerSight, during split: MetadataSplit?,
        among roster: SortedMap<NodeID, MemberRecord>
    ) async -> [NodeProblem] {
        var problems = memory.withLock {
            sight.problems(of: options.node, among: roster, after: $0, during: split)
        }
        // A broker that is being started joins the others then.
        if starting.withLock({ $0 != nil }) { problems.removeAll { $0.code == .wrongServer } }
        // A node in trouble gets no replica, and without a replica this broker would never join.
        if awaitsJoin(sight, roster), sight.ownQueues.isEmpty,
            roster[options.node]?.hasQueue == false,
            let index = problems.firstIndex(where: { $0.code == .wrongServer })
        {
            problems[index].code = .other
        }
        problems += [problemOfEarlierDisk].compactMap(\.self)
        let context = BrokerContext(
            own: options.node, client: client, sight: sight, roster: roster,
            onNewDisks: brokersOnNewDisks(sight, roster))
        let overdue = memory.withLock { $0.overdue(now: Self.now) }
        problems = await EmptyQueueDiagnosis(context: context, overdue: overdue).explaining(
            problems)
        return await problems + CoordinatorDiagnosis(context: context).problems()
    }

    /// Whether Muster knows this disk as a blank one, and its broker is still apart from those with the queues.
    private func awaitsJoin(_ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>) -> Bool
    {
        let (own, mark) = (options.node, folder.mark)
        return sight.nodes == [own] && mark.engine == nil
            && roster[own]?.store == mark.identity.store
            && roster.others(than: own).contains(where: \.hasQueue)
    }

    private func engine(_ cluster: String?) -> EngineIdentity? {
        (cluster ?? folder.mark.engine).map { EngineIdentity(cluster: $0, recoveryEpoch: 0) }
    }

    /// The groups of this node whose queues do not exist any more.
    private func deleted(
        _ list: [NodeGroup], _ sight: BrokerSight, _ roster: SortedMap<NodeID, MemberRecord>
    ) async -> [GroupID] {
        let here = Set(list.map(\.group))
        let known = roster[options.node]?.groups.filter { $0.role != nil }.map(\.group) ?? []
        let gone = known.filter { !here.contains($0) }
        // A look without an answer proves nothing, so the time begins again.
        guard !gone.isEmpty, let witnesses = try? await client.witnesses() else {
            deletions.withLock { $0 = DeletionWatch() }
            return []
        }
        let identity = folder.mark.identity
        let hasKeptDisk = { (node: NodeID) in
            guard let record = roster[node], node != identity.node || record.store == identity.store
            else { return false }
            return record.groups.contains { $0.role != nil && $0.store == nil }
        }
        let running = roster.values.filter { $0.liveness == .up && $0.hasRunningBroker != false }
            .map { (node: $0.node, groups: Set($0.groups.filter { $0.role != nil }.map(\.group))) }
        return deletions.withLock {
            $0.note(
                gone, by: witnesses, of: sight.nodes.count, hasKeptDisk: hasKeptDisk,
                runningHosts: { group in running.filter { $0.groups.contains(group) }.map(\.node) },
                now: Self.now)
        }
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

    // MARK: Without an answer

    /// What the disk says while the broker does not run: its members are still there.
    private func lastKnown(
        _ problem: NodeProblem
    ) async throws(ExecutorProblem) -> NodeObservation {
        if await isBlank {
            let problems = [await problemOfStrangers(), problemOfEarlierDisk, problem]
            var seen = NodeObservation(blank: true, problems: problems.compactMap(\.self))
            seen.settings = options.disk.settings.installation.software.settings
            return seen
        }
        // Without the log, the general advice is still right.
        let others = (try? await roster()) ?? SortedMap()
        let cause =
            BrokerSight.problemOfBlockedStart(of: options.node, among: others)
            ?? problemOfExclusion(among: others) ?? problem
        var groups = memory.withLock { $0.groups }
        if groups.isEmpty {
            let record = try await roster()[options.node]
            groups = record?.groups.filter { $0.role != nil }.map(\.group) ?? []
        }
        let (capabilities, reports) = memory.withLock { memory in
            (memory.capabilities, memory.stopped(groups, now: Self.now))
        }
        var seen = NodeObservation(
            blank: false, engine: engine(nil),
            list: groups.map {
                NodeGroup(group: $0, capabilities: capabilities, applied: nil)
            }, groups: reports, problems: [problemOfEarlierDisk, cause].compactMap(\.self))
        // A stopped member keeps its demands. Any other broker may be prepared for a join meanwhile.
        if [.known, .removed].contains(others[options.node]?.membership) {
            seen.settings = options.disk.settings.installation.software.settings
        }
        seen.space = DiskSpace(of: folder.path)
        return seen
    }

    private func problemOfExclusion(among roster: SortedMap<NodeID, MemberRecord>) -> NodeProblem? {
        let own = options.node
        guard let record = roster[own], record.membership != .removed,
            starting.withLock({ $0 == nil }), !options.disk.hasOnlyRemains
        else { return nil }
        let isExcluded = exclusion.lastAnswer { [self] in
            // Without an answer, the general advice stands.
            guard let other = try? await otherBroker() else { return false }
            return other.sight.hasMajority(seenBy: other.node) && !other.sight.nodes.contains(own)
        }
        return isExcluded ? ExclusionCheck.problem(on: options.disk) : nil
    }

    private func observeSurvivingMembers(after cause: ErlangProblem) async throws(ExecutorProblem)
        -> NodeObservation
    {
        let roster = try await roster()
        let failure = PartialFailure(own: options.node, cause: cause, roster: roster)
        var problem = await splitWatch.guarding(failure.problem)
        let members: SurvivingMembers?
        do throws(ErlangProblem) {
            members = try await client.survivingMembers()
        } catch {
            throw .blocked(problem)
        }
        guard let members else {
            return try await lastKnown(splitWatch.guarding(failure.problemWithoutWorkingBroker))
        }
        let (mark, disks) = (folder.mark, members.records.disks { roster[$0]?.store })
        // Only a working broker can show what has happened to its disk.
        guard mark.engine != nil, members.disk == mark.member,
            disks[options.node] == mark.identity.store
        else { throw .blocked(problem) }
        var seen = memory.withLock { failure.observation(of: members, on: disks, after: &$0) }
        problem.keepsVoting = true
        seen.problems = [problem]
        seen.engine = engine(nil)
        seen.space = DiskSpace(of: folder.path)
        return seen
    }

    /// The observation if the broker cannot be asked.
    private func unseen(
        _ failure: ErlangProblem
    ) async throws(ExecutorProblem) -> NodeObservation {
        let isStarting = failure == .unfinishedStart
        // Without the log, the general advice is still right.
        let others = isStarting ? try? await roster() : nil
        let broker = UnseenBroker(
            options: options, isKnown: folder.mark.engine != nil, cookies: cookies,
            roster: others ?? SortedMap(),
            start: startWatch.note(isStarting: isStarting, at: Self.now)
        )
        var problem = broker.problem(failure)
        switch failure {
        case .absent:
            try await checkData()
            if options.disk.hasOnlyRemains, await !holdsNoData { problem = broker.problemOfRemains }
            // The stop has happened, so only what is certain still stands in the way of a permit.
            if await isBlank || !splitMemory.hasUnsharedQueues { splitMemory.remember(nil) }
            return try await lastKnown(splitWatch.guarding(problem))
        // A broker that is being reset is noticed when it answers again.
        case .starting:
            return try await lastKnown(isStarting ? problem : splitWatch.guarding(problem))
        case .silent: throw .blocked(await splitWatch.guarding(problem))
        case .refused, .unusable, .failed: throw .blocked(problem)
        }
    }
}
