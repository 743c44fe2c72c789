package import MusterChain
package import MusterFormat
internal import MusterLog
package import MusterValues

/// What does a manager do next? The loop takes inputs and returns effects. It uses no clock, disk
/// or network, so the simulator runs the same code as `Manager`. `docs/internals/spec` specifies the
/// protocol.
///
/// ```
/// facts, requests ──► InputLedger ──────────┐
///                                           ├─► StateMachine ──► DecisionWindow
/// heartbeats ──► EvaluationSchedule ────────┘                          │ append
///                                                                      ▼
/// commands, views ◄── Publisher ◄── accepted ── ChainReader ◄────── journal
/// ```
///
/// The four components before the journal exist once per cluster, in a `ClusterPipeline`. These
/// exist beside them:
///
/// | component | its question |
/// |---|---|
/// | `ClusterAgenda` | Which cluster gets the next turn? |
/// | `OpenRecord` | Which decisions of this turn share a record? |
/// | `FollowedPartitions` | Which partitions of the journal have to be folded? |
/// | `OwnedPartition` | How far has the worker of a partition come? |
/// | `Forwarder`, `Subscriber` | Which inputs go to other managers, and which come from them? |
/// | `HeartbeatCursors`, `InputBarrier` | May any heartbeat or input be unread? |
/// | `LogProbes`, `LogGaps`, `ProofNeeds` | When has the log worked, and which clusters have to know? |
/// | `BlindnessDetector` | Could the silence of nodes be this manager's own fault? |
/// | `Checkpointer`, `SnapshotSchedule` | Where may the next manager start to read? |
/// | `MembersEnd` | Has the topic `members` lost views, or got outdated ones? |
/// | `LoopInvariants` | Do the components agree with each other? |
///
/// No component knows the loop. The loop and its extensions pass values between them.
///
/// Invariants:
/// - Only a decision that the journal has accepted leads to commands and views.
/// - No input is skipped or takes effect twice, however many managers read it.
/// - No deadline is evaluated before all records from before the takeover are read.
///
/// Example: `records` brings a `nodeUp`. The rules decide that the node joins, and the loop returns
/// the `append` of that decision. The loop goes on deciding as if the append had succeeded. Later,
/// `records` brings the decision back from the journal, and the loop returns the `append` of the
/// node's view. If another manager's decision comes first instead, the loop resets the cluster, and
/// considers the `nodeUp` again unless that decision covers it.
package struct DecisionLoop<Decoder: InputDecoder> {
    /// Runs the rules of one cluster.
    package typealias Machine = Decoder.Machine
    /// The fold of one cluster.
    package typealias State = Machine.State
    /// What the journal gets.
    package typealias Decision = State.Decision
    /// Folds the journal.
    package typealias Reader = ChainReader<State>

    package let settings: ManagerSettings
    package internal(set) var reader: Reader
    /// Each pipeline has the index of its cluster in `reader.clusters`. A parameter `index` is such
    /// an index.
    package internal(set) var pipelines: [ClusterPipeline<Machine>] = []
    /// Nil outside of a cluster's turn.
    var openRecord: OpenRecord<Decision>?
    /// Nil unless it was counted in this call of `handle`.
    var clusterCount: Int?
    var clock = LogClock()
    /// The monotonic time of the current input.
    var now: Duration = .zero
    var effects = LoopEffectBuffer()
    var agenda = ClusterAgenda()
    var owned = SortedMap<Int32, OwnedPartition>()
    var followed = FollowedPartitions()
    var forwarder: Forwarder
    var subscriber: Subscriber
    var heartbeats = HeartbeatCursors()
    var probes = LogProbes()
    var gaps = LogGaps()
    var proofNeeds = ProofNeeds()
    var publisher = Publisher<Machine>()
    var checkpointer: Checkpointer
    var snapshots: SnapshotSchedule
    var blindnessDetector: BlindnessDetector
    /// The cluster index of each decision in flight.
    var pipelinesByDecisionToken: [UInt64: Int] = [:]
    /// The cluster index of each reset that has asked for the end of the journal.
    var pipelinesByResetToken: [UInt64: Int] = [:]
    /// Inputs that the log has deleted too early, by journal partition. The loop halts because of
    /// them.
    var lost = SortedMap<Int32, [LostInputs]>()
    /// Lower bound of the next deadlines of all clusters.
    var earliestDeadline: Timestamp?
    /// Whether reading is paused because too many inputs wait.
    var isReadingPaused = false
    var isStopping = false
    var hasEnded = false
    package internal(set) var counts = LoopCounts()
    /// The number of partitions that this manager owns.
    package var partitionCount: Int { owned.count }

    let inputs = Decoder()
    let json = JSONReader()

    /// Creates a manager from what a loader has read.
    ///
    /// - Parameter checkpoints: the newest of each partition.
    package init(
        settings: ManagerSettings, reader: Reader, checkpoints: [Checkpoint],
        newest: Timestamp?, now: Duration
    ) {
        self.settings = settings
        self.reader = reader
        (self.reader.decoding.withEvents, self.reader.decoding.isForPeople) = (false, false)
        forwarder = Forwarder(manager: settings.identity.id)
        subscriber = Subscriber(secret: settings.forwardingSecret)
        checkpointer = Checkpointer(interval: settings.checkpointInterval)
        for checkpoint in checkpoints { checkpointer.adopt(checkpoint) }
        snapshots = SnapshotSchedule(interval: settings.snapshotEvery)
        blindnessDetector = BlindnessDetector(now: now)
        pipelines = Array(repeating: ClusterPipeline(), count: reader.clusters.count)
        if let newest { clock.note(newest, isLive: false, now: now) }
        self.now = now
        for cluster in reader.clusters {
            if let error = cluster.stopped { logStoppedCluster(cluster.fold.id, error) }
            warnOfShortDelay(cluster.fold)
        }
    }

    /// `allowsShortRemovalDelay` is checked only when a policy is set, so a short delay that
    /// another manager has accepted stays in force.
    private mutating func warnOfShortDelay(_ state: State) {
        guard !settings.allowsShortRemovalDelay, let delay = state.limits?.removalDelay,
            delay < DefaultTimes.removalDelayMin
        else { return }
        effects.log(
            .warning, "silent nodes are removed after only \(delay.milliseconds) ms", state.id)
    }

    /// Handles inputs in order. The list is empty if only time has passed.
    ///
    /// - Parameter now: the monotonic time, which never decreases.
    /// - Returns: what to do, in order.
    package mutating func handle(_ inputs: [LoopInput], now: Duration) -> [LoopEffect] {
        recoverIfProcessWasPaused(at: now)
        self.now = max(self.now, now)
        clusterCount = nil
        for input in inputs where !hasEnded { handle(input) }
        if !hasEnded {
            performDueWork(beginsRound: agenda.turnsLeftInRound == 0 || !inputs.isEmpty)
        }
        counts.published = publisher.appendCount
        return effects.takeAll()
    }

    private mutating func handle(_ input: LoopInput) {
        switch input {
        case .records(let batch): withExtendedLifetime(batch) { read(batch) }
        case .inputs(let batch, let decoded): readInputs(batch, decoded as? DecodedInputs<Decoder>)
        case .appended(let token, let place): handleAcknowledgement(token, place)
        case .appendFailed(let token, let error): handleFailedAppend(token, error)
        case .journalEnd(let token, let end): handleJournalEnd(end, token: token)
        case .assigned(let partitions): assign(partitions)
        case .loaded(let journal):
            if let journal = journal as? LoadedJournal<State> { adopt(journal) }
        case .began(let beginning): beginReading(beginning)
        case .outOfRange(let position, let kept): handleOffsetOutOfRange(position, kept)
        case .heartbeatEnds(let ends): expectHeartbeats(upTo: ends)
        case .inputEnds(let ends, let asked): expectInputs(upTo: ends, asked: asked)
        case .memberEnds(let ends): refillMembersIfNeeded(endingAt: ends)
        case .producerReplaced:
            for partition in owned.keys { publisher.updateGate(of: partition) { $0.doubt() } }
            for index in pipelines.indices where !pipelines[index].window.inFlight.isEmpty {
                reset(index)
            }
        case .stop: stop()
        }
    }

    /// The latest time for the next call of `handle`, in monotonic time, even without an input; nil
    /// if only an input can lead to work.
    package var wakeUp: Duration? {
        var next: Duration?
        func wakeBy(_ moment: Duration) { next = min(next ?? moment, moment) }
        if !owned.isEmpty, let start = checkpointer.nextStart { wakeBy(start) }
        if let due = publisher.nextDue { wakeBy(due) }
        if let lease = leaseToProve, let due = probes.nextDue(lease: lease) {
            wakeBy(max(due, now))
        }
        if let due = blindnessDetector.wakeUp { wakeBy(due) }
        if agenda.turnsLeftInRound > 0 { wakeBy(now) }
        for index in agenda.queue where pipelines[index].window.notBefore > now {
            wakeBy(pipelines[index].window.notBefore)
        }
        if let earliestDeadline, let time = clock.time(now) {
            wakeBy(now + max(.zero, earliestDeadline - time))
        }
        return next
    }

    /// Whether this manager owns the cluster, and has read all that it needs to evaluate deadlines.
    func isCaughtUp(_ index: Int) -> Bool {
        !heartbeats.isBehind
            && owned.look(reader.clusters.span[index].partition) {
                $0.isCaughtUp && $0.inputBarrier.hasOwnInputs
            }
                ?? false
    }

    /// Whether this manager owns the cluster, and has read the recent heartbeats from before the
    /// takeover.
    func isHistoryRead(_ index: Int) -> Bool {
        owned.look(reader.clusters.span[index].partition) { $0.isReadingHistory } == false
    }

    var leasesOfCaughtUpClusters: [Duration] {
        pipelines.indices.compactMap {
            isCaughtUp($0) && reader.clusters[$0].fold.limits != nil ? lease($0) : nil
        }
    }

    var publisherContext: Publisher<Machine>.Context {
        Publisher<Machine>.Context(
            clusters: reader.clusters, pipelines: pipelines, owned: owned,
            checkpoints: checkpointer.newest, now: now)
    }

    mutating func publish(_ publication: Publisher<Machine>.Publication) {
        publisher.publish(publication, publisherContext, &effects)
    }

    /// Ends the loop: the state must be read from the log again.
    mutating func restart(_ reason: String) {
        effects.append(.restart(reason: reason))
        hasEnded = true
    }

    /// Ends the loop: it cannot continue without a person.
    mutating func halt(_ reason: String) {
        effects.append(.halt(reason: reason))
        hasEnded = true
    }

    /// The index of a cluster; nil before the header of its partition was read.
    mutating func pipeline(of cluster: ClusterID) -> Int? {
        guard let index = reader.enter(cluster) else { return nil }
        addMissingPipelines()
        return index
    }

    /// Whether the cluster is known, or the log has room for one more.
    mutating func admits(_ cluster: ClusterID) -> Bool {
        if reader.clusters.count < settings.clustersMax { return true }
        func isInUse(_ index: Int) -> Bool {
            ahead(index).isKept || !pipelines[index].ledger.queue.isEmpty
        }
        if reader.index(of: cluster).map(isInUse) == true { return true }
        let count = clusterCount ?? pipelines.indices.count(where: isInUse)
        clusterCount = min(count + 1, settings.clustersMax)
        return count < settings.clustersMax
    }

    mutating func addMissingPipelines() {
        while pipelines.count < reader.clusters.count {
            let partition = reader.clusters.span[pipelines.count].partition
            let start = owned.look(partition) { $0.startOffsets } ?? SortedMap()
            pipelines.append(ClusterPipeline(ledger: InputLedger(startingAt: start)))
        }
    }

    /// The state that decisions are based on: the confirmed state plus the decisions in flight.
    @inline(__always)
    package func ahead(_ index: Int) -> State {
        reader.clusters.span[index].newest
    }

    /// The lease of a cluster.
    func lease(_ index: Int) -> Duration {
        reader.clusters.span[index].fold.lease
    }

    /// Works on a limited number of clusters, so that their decisions are sent while the next
    /// clusters are evaluated.
    private mutating func performDueWork(beginsRound: Bool) {
        addDueClustersToAgenda()
        checkBlindnessIfDue()
        if beginsRound { agenda.beginRound() }
        for index in agenda.takeTurns(atMost: settings.clustersPerCallMax) {
            workOn(index)
            noteNeedOfProof(index)
            if reader.clusters.span[index].stopped == nil, !pipelines[index].isIdle {
                agenda.add(index)
            }
        }
        if let lease = leaseToProve {
            distrustSilentForwarders(lease: lease)
            let probe = ProbeRecord(
                manager: settings.identity.id, subscription: subscriber.subscription)
            probes.sendWhatIsDue(lease: lease, probe, now: now, &effects)
        }
        forwarder.sendWhatIsDue(now: now, &effects)
        applyBackpressure()
        publisher.publishWhatIsDue(isStopping: isStopping, publisherContext, &effects)
        beginCheckpointIfDue()
        if isStopping { endIfDone() }
    }

    private mutating func checkBlindnessIfDue() {
        guard blindnessDetector.isCheckDue(now: now), !isStopping, !owned.isEmpty,
            let time = clock.time(now)
        else { return }
        let caughtUp = pipelines.indices.filter { isCaughtUp($0) }
        if settings.publishesSyncState { publishSyncState(of: caughtUp, at: time) }
        subscriber.lease = caughtUp.map(lease).reduce(DefaultTimes.lease, min)
        var census = BlindnessDetector.Census()
        for index in caughtUp {
            // The confirmed state is enough: decisions in flight hardly change the counts.
            census.add(
                reader.clusters.span[index].fold, pipelines.span[index].machine,
                at: time)
        }
        blindnessDetector.check(
            census, timeSinceFullyRead: heartbeats.timeSinceFullyRead(now: now), now: now)
        for index in caughtUp {
            // The deadline of a grace period is on the log's clock, which may have gone back.
            let isGraceOver = pipelines[index].schedule.gracePeriodEnd.map { $0 <= now } ?? false
            guard isGraceOver || blindnessDetector.change(for: ahead(index), now: now) != nil
            else { continue }
            pipelines[index].schedule.requestFullEvaluation()
            agenda.add(index)
        }
    }

    private mutating func publishSyncState(of clusters: [Int], at time: Timestamp) {
        for index in clusters {
            let nodes = pipelines[index].machine.nodesWithNewViews(
                in: reader.clusters[index].fold, at: time, now: now)
            publisher.noteViews(of: nodes, in: index)
        }
        publisher.publishChangedViews(publisherContext, &effects)
    }

    private mutating func addDueClustersToAgenda() {
        guard !isStopping, let first = earliestDeadline, let time = clock.time(now), first <= time
        else {
            return
        }
        earliestDeadline = nil
        for index in pipelines.indices {
            guard let due = pipelines[index].schedule.deadline else { continue }
            if due > time {
                earliestDeadline = min(earliestDeadline ?? due, due)
            } else if isCaughtUp(index) {
                agenda.add(index)
            }
        }
    }
}
