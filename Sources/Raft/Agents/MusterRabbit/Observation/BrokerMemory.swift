package import MusterAgent
internal import MusterModel
internal import MusterWire

/// Everything that the agent of a broker remembers, and the step from a probe to an observation.
///
/// The step asks nobody and changes nothing. What has to be written to RabbitMQ is in `notes` and `repairs`
/// afterwards.
package struct BrokerMemory: Sendable {
    package internal(set) var notes: [BrokerNote] = []
    package private(set) var repairs: [BrokerRepair] = []
    package var departed = DepartedBrokers()

    var queues = QueueMemory()
    var start = StartWatch()
    private var protection = ProtectionMemory()
    private var deletions = DeletionWatch()

    /// The last measured sizes of the queues, and when the next measurement is due.
    var sizes: (all: [ReplicaSize], due: Duration) = ([], .zero)
    /// The last start of the agent that has seen files of the stopped broker. The manager may know that start
    /// as not blank, even if the broker has never run.
    var startWithFiles: NodeIdentity?
    /// Why the last start on this store was refused; nil if the earlier disk had no last copy.
    var refusedStart: (store: StoreID, problem: NodeProblem)?
    /// The identity for a new disk that was noticed, until the agent uses it.
    var renewed: NodeIdentity?

    package init() {}

    /// Notes a probe of the working broker, and returns what the agent reports.
    package mutating func step(_ probe: BrokerProbe) -> NodeObservation {
        let (sight, own) = (probe.sight, probe.own)
        start = StartWatch()
        let problems = problems(in: probe)
        let care = departed.step(probe)
        notes = [probe.disks.missingNote, care.note].compactMap(\.self)
        repairs = care.repairs

        let reports = noteQueues(in: probe)
        let list = probe.queuesOnDisk.map {
            NodeGroup(group: $0.name.group, capabilities: queues.capabilities, applied: $0.applied)
        }
        let isBlank = list.isEmpty && probe.mark.engine == nil
        var seen = NodeObservation(
            blank: isBlank, engine: isBlank ? nil : probe.mark.engineIdentity(sight.cluster),
            list: list.sorted { $0.group < $1.group }, groups: reports,
            member: isBlank ? nil : sight.disk, problems: problems + care.problems)
        seen.repairs = repairs.map(\.announcement)
        seen.unreached = sight.nodes.filter { $0 != own && !sight.connected.contains($0) }
        seen.sizes = sizes.all
        seen.settings = sight.software?.settings
        seen.protected = protection.note(sight, of: own, during: probe.split, now: probe.now)
        seen.deleted = noteDeletions(in: probe)
        return seen
    }

    /// Why the broker was not started on this disk.
    func problemOfEarlierDisk(than store: StoreID) -> NodeProblem? {
        refusedStart?.store == store ? refusedStart?.problem : nil
    }

    private func problems(in probe: BrokerProbe) -> [NodeProblem] {
        let (sight, own) = (probe.sight, probe.own)
        var problems = sight.problems(
            of: own, among: probe.roster, after: queues, during: probe.split)
        // A broker that is being started joins the others then.
        if probe.isBeingStarted { problems.removeAll { $0.code == .wrongServer } }
        // A node in trouble gets no replica, and without a replica this broker would never join.
        if probe.awaitsJoin, sight.ownQueues.isEmpty, probe.roster[own]?.hasQueue == false,
            let index = problems.firstIndex(where: { $0.code == .wrongServer })
        {
            problems[index].code = .other
        }
        problems += [problemOfEarlierDisk(than: probe.mark.identity.store)].compactMap(\.self)
        let empty = EmptyQueueDiagnosis(probe: probe, overdue: queues.overdue(now: probe.now))
        return empty.explaining(problems) + CoordinatorDiagnosis(probe: probe).problems
    }

    private mutating func noteQueues(in probe: BrokerProbe) -> [GroupReport] {
        let (sight, disks) = (probe.sight, probe.disks.reported)
        queues.capabilities = RabbitOptions.capabilities(
            hasLearners: sight.hasLearners, reconciles: sight.reconciles)
        queues.note(probe.queuesOfCluster, now: probe.now)
        let reports = probe.queuesOfCluster.compactMap {
            queues.report(
                $0, disks, own: probe.own, permitsChange: !sight.reconciles, now: probe.now)
        }
        return reports.sorted { $0.group < $1.group }
    }

    /// The groups of this node whose queues do not exist any more.
    private mutating func noteDeletions(in probe: BrokerProbe) -> [GroupID] {
        // A look without an answer proves nothing, so the time begins again.
        guard let witnesses = probe.witnesses else {
            deletions = DeletionWatch()
            return []
        }
        let (roster, identity) = (probe.roster, probe.mark.identity)
        let hasKeptDisk = { (node: NodeID) in
            guard let record = roster[node], node != identity.node || record.store == identity.store
            else { return false }
            return record.groups.contains { $0.role != nil && $0.store == nil }
        }
        let running = roster.values.filter { $0.liveness == .up && $0.hasRunningBroker != false }
            .map { (node: $0.node, groups: Set($0.groups.filter { $0.role != nil }.map(\.group))) }
        return deletions.note(
            probe.missingGroups, by: witnesses, of: probe.sight.nodes.count,
            hasKeptDisk: hasKeptDisk,
            runningHosts: { group in running.filter { $0.groups.contains(group) }.map(\.node) },
            now: probe.now)
    }
}

extension NodeFolder.Mark {
    /// RabbitMQ's cluster as the broker names it, or else as the disk knows it.
    func engineIdentity(_ named: String? = nil) -> EngineIdentity? {
        (named ?? engine).map { EngineIdentity(cluster: $0, recoveryEpoch: 0) }
    }
}
