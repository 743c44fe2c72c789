internal import MusterAgent
internal import MusterModel
internal import MusterWire
internal import Synchronization

// The observation of a broker that does not work.

extension RabbitExecutor {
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
        var groups = memory.withLock { $0.queues.groups }
        if groups.isEmpty {
            let record = try await roster()[options.node]
            groups = record?.groups.filter { $0.role != nil }.map(\.group) ?? []
        }
        let (capabilities, reports) = memory.withLock { memory in
            (memory.queues.capabilities, memory.queues.stopped(groups, now: Self.now))
        }
        var seen = NodeObservation(
            blank: false, engine: folder.mark.engineIdentity(),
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

    func observeSurvivingMembers(after cause: ErlangProblem) async throws(ExecutorProblem)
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
        var seen = memory.withLock {
            failure.observation(of: members, on: disks, after: &$0.queues, now: Self.now)
        }
        problem.keepsVoting = true
        seen.problems = [problem]
        seen.engine = folder.mark.engineIdentity()
        seen.space = DiskSpace(of: folder.path)
        return seen
    }

    /// The observation if the broker cannot be asked.
    func unseen(
        _ failure: ErlangProblem
    ) async throws(ExecutorProblem) -> NodeObservation {
        let isStarting = failure == .unfinishedStart
        // Without the log, the general advice is still right.
        let others = isStarting ? try? await roster() : nil
        let broker = UnseenBroker(
            options: options, isKnown: folder.mark.engine != nil, cookies: cookies,
            roster: others ?? SortedMap(),
            start: memory.withLock { $0.start.note(isStarting: isStarting, at: Self.now) }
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
