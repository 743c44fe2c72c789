package import MusterJournal
internal import MusterLog
package import MusterModel
package import MusterWire

/// The logic of a manager as a value: it receives inputs and returns effects.
///
/// It folds the whole journal, so it can take over any partition. For the clusters of its own
/// partitions it makes decisions on the state that includes those in flight, and appends them
/// without waiting. A record that loses a race is void; a reset then considers its inputs again.
/// Commands and views are published only for accepted records. The protocol is specified in
/// `docs/spec`. This file contains the order of the work, and the extensions its parts.
package struct ManagerLoop {
    package let settings: ManagerSettings
    package internal(set) var reader: JournalReader
    /// One for each cluster, at the same index as in `reader.clusters`.
    var pipelines: [ClusterPipeline] = []
    var clock = LogClock()
    /// The monotonic time of the current input.
    var now: Duration = .zero
    var effects: [LoopEffect] = []
    var tokens: UInt64 = 0
    /// The cluster index of each append in flight.
    var appends: [UInt64: Int] = [:]
    /// Why the end of a journal partition was requested.
    var asks: [UInt64: Ask] = [:]
    var owned = SortedMap<Int32, OwnedPartition>()
    var heartbeats = HeartbeatTracks()
    /// The newest checkpoint of each partition, written by any manager.
    var checkpoints = SortedMap<Int32, Checkpoint>()
    /// Where this process started to read inputs. Earlier ones were considered for every cluster.
    var resumed = SortedMap<TopicPartition, Offset>()
    /// Inputs that were deleted from the log, by partition. The loop ends when all of them are
    /// known.
    var lost = SortedMap<Int32, [LostInputs]>()
    /// The views that have changed and are not published yet.
    var changedViews = ChangedViews()
    /// Records that are being published, by token.
    var publications: [UInt64: Publication] = [:]
    /// Records that could not be published, without views. They are tried again at `publishAgain`.
    var unpublished: [Publication] = []
    var publishAgain: Duration = .zero
    var publishFailures = 0
    /// The clusters that may have something to do, in the order in which this was noticed.
    var agenda: [Int] = []
    var selfCheck: SelfCheck
    /// How many clusters at the front of the agenda have not been evaluated since the last input.
    var unlooked = 0
    /// Lower bound of the next deadlines of all clusters.
    var dueFirst: Timestamp?
    var checkpointing: Checkpointing?
    var checkpointDue: Duration = .zero
    /// Whether reading is paused because too many inputs wait.
    var isHolding = false
    var isStopping = false
    var hasFinalCheckpoint = false
    var hasEnded = false
    package internal(set) var counts = LoopCounts()
    /// The number of partitions that it works on.
    package var partitionCount: Int { owned.count }

    let inputs = InputReader()
    let json = JSONReader()

    /// Why the end of a journal partition was requested.
    enum Ask: Sendable {
        case reset(pipeline: Int)
        /// `read`: how far the journal was read at the time of the request.
        case checkpoint(partition: Int32, read: Offset)
    }

    /// A partition that this manager works on.
    struct OwnedPartition: Sendable {
        /// The token of the request for the positions of the inputs.
        let ask: UInt64
        /// Where to resume according to the newest checkpoint at the time of the request; nil
        /// without one.
        let resume: SortedMap<TopicPartition, Offset>?
        /// Up to where every input was decided at that time.
        let passed: SortedMap<TopicPartition, Offset>
        /// Where to continue reading facts and requests; empty until the log has answered.
        var positions = SortedMap<TopicPartition, Offset>()
        /// The ends of the input partitions when the work began. No deadline is evaluated before
        /// they are reached.
        var backlog = SortedMap<TopicPartition, Offset>()
        /// For each input partition, a record that no checkpoint has passed yet.
        var marks = SortedMap<TopicPartition, RecordMark>()
        /// The end of the journal when the work began.
        var journalEnd: Offset?
        /// Whether the heartbeats from before the work began are still to be read.
        var lacksPast = true
        /// Whether this manager publishes commands and views of the partition.
        var publishes = false
        /// Tells this period of work from all others. It knows no report from before.
        var listener: UInt64?
        var sight = InputSight()

        var isLive: Bool { journalEnd == nil ? false : backlog.isEmpty && publishes }
    }

    /// A checkpoint in progress: the positions considered, and the ends to which the journal must
    /// be read first.
    struct Checkpointing: Sendable {
        var positions: SortedMap<Int32, SortedMap<TopicPartition, Offset>>
        var ends: [Int32: Offset] = [:]
        /// Whether nothing was open when it began and no more inputs will be considered.
        var isFinal: Bool
    }

    /// Creates a manager from what a loader has read.
    ///
    /// - Parameter checkpoints: the newest of each partition.
    package init(
        settings: ManagerSettings, reader: JournalReader, checkpoints: [Checkpoint],
        newest: Timestamp?, now: Duration
    ) {
        self.settings = settings
        self.reader = reader
        self.reader.withEvents = false
        for checkpoint in checkpoints { self.checkpoints[checkpoint.partition] = checkpoint }
        selfCheck = SelfCheck(clearSince: now, due: now)
        pipelines = Array(repeating: ClusterPipeline(), count: reader.clusters.count)
        if let newest { clock.note(newest, isLive: false, now: now) }
        self.now = now
        for cluster in reader.clusters {
            if let error = cluster.stopped { sayStopped(cluster.state.id, error) }
            warnOfShortDelay(cluster.state)
        }
    }

    /// The option for short delays matters when a policy is set. A delay that was accepted stays.
    private mutating func warnOfShortDelay(_ state: ClusterState) {
        guard !settings.allowsShortRemovalDelay, let delay = state.policy?.removalDelay,
            delay < Policy.removalDelayMin
        else { return }
        say(.warning, "silent nodes are removed after only \(delay.milliseconds) ms", state.id)
    }

    /// Handles inputs in order; none if only time has passed.
    ///
    /// - Parameter now: the monotonic time, which never decreases.
    /// - Returns: what to do, in order.
    package mutating func handle(_ inputs: [LoopInput], now: Duration) -> [LoopEffect] {
        noteStandstill(at: now)
        self.now = max(self.now, now)
        for input in inputs where !hasEnded { handle(input) }
        if !hasEnded { goOn(isNews: unlooked == 0 || !inputs.isEmpty) }
        // Reserves memory for a round like this one, but not for the largest so far: allocating
        // that much in each call would cost more than the round itself.
        let result = effects
        effects = []
        effects.reserveCapacity(min(result.count, 128))
        return result
    }

    private mutating func handle(_ input: LoopInput) {
        switch input {
        case .records(let batch): withExtendedLifetime(batch) { read(batch) }
        case .appended(let token, let place): acknowledge(token, place)
        case .appendFailed(let token, let error): fail(token, error)
        case .journalEnd(let ask, let end): answer(ask, end)
        case .assigned(let partitions): assign(partitions)
        case .began(let beginning): begin(beginning)
        case .outOfRange(let position, let kept): rescue(position, kept)
        case .heartbeatEnds(let ends): expectHeartbeats(upTo: ends)
        case .inputEnds(let ends, let asked): expectInputs(upTo: ends, asked: asked)
        case .producerReplaced:
            for index in pipelines.indices where !pipelines[index].inFlight.isEmpty { reset(index) }
        case .stop: stop()
        }
    }

    /// The latest time for the next call of `handle`, in monotonic time, even without an input; nil
    /// if only an input can lead to work.
    package var wakeUp: Duration? {
        var next: Duration?
        func consider(_ moment: Duration) { next = min(next ?? moment, moment) }
        if !owned.isEmpty && checkpointing == nil { consider(checkpointDue) }
        if !unpublished.isEmpty { consider(publishAgain) }
        if let due = changedViews.due { consider(due) }
        if selfCheck.isAwaited { consider(selfCheck.due) }
        if unlooked > 0 { consider(now) }
        for index in agenda where pipelines[index].notBefore > now {
            consider(pipelines[index].notBefore)
        }
        if let dueFirst, let time = clock.time(now) { consider(now + max(.zero, dueFirst - time)) }
        return next
    }

    func isLive(_ index: Int) -> Bool {
        !heartbeats.isBehind
            && owned.look(reader.clusters.span[index].partition) { $0.isLive && $0.sight.isClear }
                ?? false
    }

    mutating func token() -> UInt64 {
        tokens += 1
        return tokens
    }

    mutating func say(_ level: Remark.Level, _ text: String, _ cluster: ClusterID? = nil) {
        effects.append(.say(Remark(level: level, text: text, cluster: cluster)))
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
        addPipelines()
        return index
    }

    /// Adds an entry for each new cluster of the reader.
    mutating func addPipelines() {
        while pipelines.count < reader.clusters.count {
            var pipeline = ClusterPipeline()
            pipeline.settled = resumed
            pipeline.considered = resumed
            pipelines.append(pipeline)
        }
    }

    /// Notes that there may be something to do for a cluster.
    mutating func touch(_ index: Int) {
        if pipelines[index].isOnAgenda { return }
        pipelines[index].isOnAgenda = true
        agenda.append(index)
    }

    /// What was heard about a cluster.
    package func evidence(of index: Int) -> Evidence { pipelines[index].evidence }

    /// The state that decisions are based on.
    @inline(__always)
    package func ahead(_ index: Int) -> ClusterState {
        reader.clusters.span[index].ahead ?? reader.clusters.span[index].state
    }

    /// The lease of a cluster.
    func lease(_ index: Int) -> Duration {
        reader.clusters.span[index].state.lease
    }

    /// Works on a limited number of clusters, so that their decisions are sent while the next
    /// clusters are evaluated.
    private mutating func goOn(isNews: Bool) {
        touchDue()
        checkItself()
        if isNews { unlooked = agenda.count }
        let turn = agenda.prefix(min(unlooked, settings.turnMax))
        agenda.removeFirst(turn.count)
        unlooked -= turn.count
        for index in turn {
            pipelines[index].isOnAgenda = false
            workOn(index)
            if !isIdle(index) { touch(index) }
        }
        holdOrGoOnReading()
        publishAgainIfDue()
        if isStopping { changedViews.hurry() }
        if let due = changedViews.due, due <= now { publishChangedViews() }
        checkpointIfDue()
        if isStopping { endIfDone() }
    }

    /// Adds the clusters whose deadline has passed to the agenda.
    private mutating func touchDue() {
        guard !isStopping, let first = dueFirst, let time = clock.time(now), first <= time else {
            return
        }
        dueFirst = nil
        for index in pipelines.indices {
            guard let due = pipelines[index].due else { continue }
            if due > time {
                dueFirst = min(dueFirst ?? due, due)
            } else if isLive(index) {
                touch(index)
            }
        }
    }
}

/// The settings of a manager.
package struct ManagerSettings: Sendable {
    package var identity: ManagerIdentity
    /// How many decisions of one cluster may be in flight.
    package var windowMax = 256
    /// How many clusters are evaluated before their decisions are sent to the log.
    package var turnMax = 256
    package var checkpointInterval: Duration = .seconds(5)
    /// After how many journal records a new snapshot is written at the earliest.
    package var snapshotEvery: UInt64 = 1000
    package var queueMax = 20_000
    /// The largest size of a decision's record, in bytes.
    package var recordBytesMax = JournalRecord.bytesMax
    /// A shorter interruption never counts as a standstill.
    package var standstillMin: Duration = .seconds(2)
    /// Whether the driver regularly gives `LoopInput.heartbeatEnds`, and answers `askInputEnds`.
    package var getsEnds = false
    /// Whether removal delays of less than a minute are accepted, for tests and demonstrations.
    package var allowsShortRemovalDelay = false

    package init(identity: ManagerIdentity) { self.identity = identity }
}

/// Counters since the loop began.
package struct LoopCounts: Sendable {
    package var considered: UInt64 = 0
    package var decided: UInt64 = 0
    package var resets: UInt64 = 0
    package var quarantined: UInt64 = 0
    package var heard: UInt64 = 0
    package var misplaced: UInt64 = 0
    package var published: UInt64 = 0
    package var queued: Int = 0

    package init() {}
}
