package import MusterChain
package import MusterFormat
package import MusterLog
package import MusterValues

/// What must the manager write besides decisions, and has the log acknowledged it?
///
/// The owner of a journal partition publishes the commands of every accepted decision, and the
/// views of the nodes that the decision changes. That includes decisions of other managers.
/// Checkpoints, snapshots and quarantined inputs take the same way.
///
/// Invariants:
/// - Commands and views follow from the confirmed state, never from a decision in flight.
/// - They are published at least once. A repeated command has the same id.
/// - A retry never publishes an outdated view or checkpoint: both are encoded anew at each attempt.
/// - If a cluster `publishesInOrder`, none of its commands appears before all earlier ones (`CommandRuns`), and
///   its views wait while another manager may have newer ones (`ViewGate`).
///
/// Example: the append of n1's view fails, and two more decisions change n1 during the backoff. The
/// retry publishes a single view, with the result of all three decisions.
package struct Publisher<Machine: StateMachine> {
    /// Has the confirmed states, from which it publishes.
    package typealias Reader = ChainReader<Machine.State>

    /// The number of appends so far, including retries.
    package private(set) var appendCount: UInt64 = 0
    private var changedViews = ChangedViews()
    private var backlog = ViewBacklog()
    private var runs = CommandRuns()
    /// By journal partition.
    private var gates = SortedMap<Int32, ViewGate>()
    /// By the token of the append.
    private var inFlight: [UInt64: Publication] = [:]
    /// Failed publications. Failed views wait in `changedViews` instead, and ordered commands in `runs`.
    private var awaitingRetry: [Publication] = []
    private var retryAt: Duration = .zero
    private var consecutiveFailures = 0

    /// What records are encoded from. A context must not outlive its call: the reader would have to
    /// copy the clusters at its next change.
    package struct Context {
        let clusters: [Reader.Cluster]
        let pipelines: [ClusterPipeline<Machine>]
        let owned: SortedMap<Int32, OwnedPartition>
        let checkpoints: SortedMap<Int32, Checkpoint>
        let now: Duration

        package init(
            clusters: [Reader.Cluster], pipelines: [ClusterPipeline<Machine>],
            owned: SortedMap<Int32, OwnedPartition>,
            checkpoints: SortedMap<Int32, Checkpoint>, now: Duration
        ) {
            self.clusters = clusters
            self.pipelines = pipelines
            self.owned = owned
            self.checkpoints = checkpoints
            self.now = now
        }
    }

    /// A record to append, or what is needed to encode its newest form.
    package enum Publication: Sendable {
        /// It is ordered, unless the order of its record is `free`.
        case command(CommandID, NewRecord)
        /// The newest checkpoint of a partition.
        case checkpoint(Int32)
        case view(pipeline: Int, NodeID, correlation: String)
        /// Removes the view of a node.
        case forgotten(pipeline: Int, NodeID)
        /// No checkpoint passes the input before its quarantine record is in the log.
        case quarantine(Position, NewRecord)
        /// A snapshot is not retried, because a later checkpoint writes a newer snapshot.
        case snapshot(pipeline: Int, NewRecord)

        /// The cluster, if this is a record of the topic `members`.
        var viewPipeline: Int? {
            switch self {
            case .view(let index, _, _), .forgotten(let index, _): index
            case .command, .checkpoint, .quarantine, .snapshot: nil
            }
        }
    }

    package init() {}

    package var isIdle: Bool {
        inFlight.isEmpty && awaitingRetry.isEmpty && changedViews.due == nil && !runs.canResume
            && backlog.isEmpty && !gates.hasValue { $0.hasWaitingViews }
    }

    /// When `publishWhatIsDue` has work, in monotonic time; nil if nothing waits.
    var nextDue: Duration? {
        var next = changedViews.due
        if !awaitingRetry.isEmpty || runs.canResume { next = min(next ?? retryAt, retryAt) }
        gates.eachValue { if let due = $0.due { next = min(next ?? due, due) } }
        return next
    }

    var unacknowledged: [Publication] {
        inFlight.values + awaitingRetry + runs.waiting.map { Publication.command($0.id, $0.record) }
    }

    /// The cluster of each view in flight.
    var clustersWithViewsInFlight: [Int] { inFlight.values.compactMap(\.viewPipeline) }

    /// The commands that are not known to be in the log.
    var unacknowledgedCommands: Set<CommandID> {
        Set(unacknowledged.compactMap { if case .command(let id, _) = $0 { id } else { nil } })
    }

    /// The inputs whose quarantine record is not in the log yet.
    package var inputsAwaitingQuarantine: [Position] {
        unacknowledged.compactMap { publication in
            if case .quarantine(let position, _) = publication { position } else { nil }
        }
    }

    /// What is in flight or has failed, in words, for tests.
    var unfinishedWork: [String] {
        var found: [String] = []
        if !inFlight.isEmpty { found.append("publishing \(inFlight.count)") }
        if !awaitingRetry.isEmpty { found.append("\(awaitingRetry.count) to be published") }
        if runs.canResume { found.append("commands to be published again") }
        if gates.hasValue({ $0.hasWaitingViews }) { found.append("views wait for their turn") }
        if changedViews.hasFailed || !backlog.isEmpty {
            found.append("views to be published again")
        }
        return found
    }

    // MARK: Publishing

    /// Appends the record at once, unless the context shows that it is no longer needed.
    package mutating func publish(
        _ publication: Publication, _ context: Context, _ effects: inout LoopEffectBuffer
    ) {
        var record: NewRecord
        switch publication {
        case .command(let id, let new) where new.order != .free:
            guard let admitted = runs.admit(CommandRuns.Command(id: id, record: new)) else {
                return
            }
            record = admitted
        case .command(_, let new), .quarantine(_, let new), .snapshot(_, let new):
            record = new
        case .checkpoint(let partition):
            // After a release, the new owner writes the checkpoints of the partition.
            guard context.owned[partition] != nil, let checkpoint = context.checkpoints[partition]
            else { return }
            record = NewRecord(checkpoint.outgoing(), partition)
        case .view(let index, let node, let correlation):
            if holdsView(of: node, in: index, correlation, isForgotten: false, context) { return }
            let partition = context.clusters.span[index].partition
            guard
                let view = context.pipelines.span[index].machine.view(
                    of: node, in: context.clusters.span[index].fold,
                    listener: context.owned.look(partition) { $0.listener } ?? nil,
                    correlation: correlation)
            else { return }
            changedViews.published(index, node, groups: view.parts, at: context.now)
            record = NewRecord(view.record, partition)
        case .forgotten(let index, let node):
            let cluster = context.clusters.span[index]
            // The node came back and has a view again.
            if cluster.fold.knows(node) { return }
            if holdsView(of: node, in: index, "", isForgotten: true, context) { return }
            record = NewRecord(
                OutgoingRecord.forgotten(node, of: cluster.fold.id), cluster.partition)
        }
        // A view depends on no other. As a run of its own, it is dropped when this manager is deposed.
        if let index = publication.viewPipeline, context.clusters.span[index].fold.publishesInOrder
        {
            record.order = .first
        }
        let token = effects.nextToken()
        inFlight[token] = publication
        appendCount += 1
        effects.append(.append(token: token, record))
    }

    /// Lets a view wait at its gate, if that is closed.
    private mutating func holdsView(
        of node: NodeID, in index: Int, _ correlation: String, isForgotten: Bool, _ context: Context
    ) -> Bool {
        let partition = context.clusters.span[index].partition
        guard gates.look(partition, { $0.isOpen(now: context.now) }) == false,
            context.clusters.span[index].fold.publishesInOrder
        else { return false }
        updateGate(of: partition) { $0.hold(index, node, correlation, isForgotten: isForgotten) }
        return true
    }

    mutating func updateGate(of partition: Int32, _ change: (inout ViewGate) -> Void) {
        gates.update(partition, default: ViewGate(), change)
    }

    private mutating func publish(
        _ id: CommandID, _ command: OutgoingRecord, of index: Int, _ context: Context,
        _ effects: inout LoopEffectBuffer
    ) {
        var record = NewRecord(command, context.clusters.span[index].partition)
        if context.clusters.span[index].fold.publishesInOrder { record.order = .next }
        publish(.command(id, record), context, &effects)
    }

    /// Publishes the commands of an accepted record, and notes which views it changes.
    mutating func publishResults(
        of accepted: Reader.Accepted, _ context: Context,
        _ effects: inout LoopEffectBuffer
    ) {
        let (index, state) = (accepted.index, context.clusters.span[accepted.index].fold)
        for applied in accepted.decisions {
            for (id, record) in applied.decision.commands(of: state.id, at: applied.head) {
                publish(id, record, of: index, context, &effects)
            }
            let correlation = applied.decision.correlation
            for node in applied.left { changedViews.note(index, node, correlation) }
            for (node, isForgotten) in state.viewsChanged(by: applied.decision) {
                changedViews.note(index, node, correlation)
                if isForgotten { changedViews.forget(index, node) }
            }
        }
    }

    /// Notes views that have changed without a decision.
    mutating func noteViews(of nodes: [NodeID], in index: Int) {
        for node in nodes { changedViews.note(index, node, "") }
    }

    /// Publishes the newest form of each changed view, and removes the views of forgotten nodes.
    mutating func publishChangedViews(_ context: Context, _ effects: inout LoopEffectBuffer) {
        publish(changedViews.take(at: context.now), context, &effects)
    }

    private mutating func publish(
        _ changes: [ChangedViews.Change], _ context: Context, _ effects: inout LoopEffectBuffer
    ) {
        for change in changes {
            // The next owner of the partition publishes all views.
            if context.owned[context.clusters.span[change.pipeline].partition] == nil { continue }
            if change.isForgotten {
                publish(.forgotten(pipeline: change.pipeline, change.node), context, &effects)
            }
            publish(
                .view(pipeline: change.pipeline, change.node, correlation: change.correlation),
                context, &effects)
        }
    }

    /// After a takeover: publishes all outstanding commands and all views of a cluster.
    mutating func republishEverything(
        of index: Int, _ context: Context, _ effects: inout LoopEffectBuffer
    ) {
        for (id, record) in context.clusters.span[index].fold.commandsToPublishAgain {
            publish(id, record, of: index, context, &effects)
        }
        republishViews(of: index, context, &effects)
    }

    mutating func republishViews(
        of index: Int, _ context: Context, _ effects: inout LoopEffectBuffer
    ) {
        let state = context.clusters.span[index].fold
        backlog.add(Array(state.nodeNames), of: index)
        publishBacklog(context, &effects)
        for node in state.forgotten {
            publish(.forgotten(pipeline: index, node), context, &effects)
        }
    }

    private mutating func publishBacklog(_ context: Context, _ effects: inout LoopEffectBuffer) {
        while inFlight.count < ViewBacklog.inFlightMax, let (index, node) = backlog.take() {
            // After a release, whoever begins to publish next does so with all views.
            let partition = context.clusters.span[index].partition
            guard context.owned.look(partition, { $0.publishes }) == true else { continue }
            publish(.view(pipeline: index, node, correlation: ""), context, &effects)
        }
    }

    /// Publishes the records whose backoff or rate limit has ended.
    package mutating func publishWhatIsDue(
        isStopping: Bool, _ context: Context, _ effects: inout LoopEffectBuffer
    ) {
        if !awaitingRetry.isEmpty, context.now >= retryAt {
            let retried = awaitingRetry
            awaitingRetry = []
            for publication in retried { publish(publication, context, &effects) }
        }
        if context.now >= retryAt, runs.canResume {
            for command in runs.takeResumable() {
                publish(.command(command.id, command.record), context, &effects)
            }
        }
        if isStopping { changedViews.liftRateLimits() }
        if let due = changedViews.due, due <= context.now { publishChangedViews(context, &effects) }
        if gates.hasValue({ $0.hasWaitingViews }) {
            publishWaitingViews(isStopping: isStopping, context, &effects)
        }
        publishBacklog(context, &effects)
    }

    private mutating func publishWaitingViews(
        isStopping: Bool, _ context: Context, _ effects: inout LoopEffectBuffer
    ) {
        for partition in gates.keys {
            var views: [ChangedViews.Change] = []
            updateGate(of: partition) { gate in
                if isStopping && gate.isSuperseded(now: context.now) { _ = gate.takeWaitingViews() }
                gate.askForJournalEndIfNeeded(of: partition, &effects)
                if gate.isOpen(now: context.now) { views = gate.takeWaitingViews() }
            }
            publish(views, context, &effects)
        }
    }

    // MARK: Results of appends

    /// - Returns: what was published; nil if the token belongs to no publication.
    package mutating func acknowledge(_ token: UInt64) -> Publication? {
        guard let publication = takeFromFlight(token) else { return nil }
        consecutiveFailures = 0
        return publication
    }

    /// - Returns: what has failed; nil if the token belongs to no publication.
    package mutating func fail(
        _ token: UInt64, _ error: LogError, now: Duration, _ effects: inout LoopEffectBuffer
    ) -> Publication? {
        guard let publication = takeFromFlight(token) else { return nil }
        if case .snapshot = publication {
            effects.log(.warning, "a snapshot was not written: \(error)")
        } else if case .tooLarge = error {
            effects.log(.error, "a record could not be published and was skipped: \(error)")
        } else {
            // Any other error may be temporary: a topic can be restored, or a permission granted.
            if awaitingRetry.isEmpty && now >= retryAt {
                retryAt = now + .appendBackoff(afterFailures: consecutiveFailures)
                effects.log(.warning, "publishing failed and will be repeated: \(error)")
            }
            consecutiveFailures += 1
            scheduleRetry(of: publication, token: token)
        }
        return publication
    }

    private mutating func takeFromFlight(_ token: UInt64) -> Publication? {
        let publication = inFlight.removeValue(forKey: token)
        if case .command(_, let record)? = publication, record.order != .free {
            runs.noteResult(in: record.partition.partition)
        }
        return publication
    }

    private mutating func scheduleRetry(of publication: Publication, token: UInt64) {
        switch publication {
        case .command(let id, let record) where record.order != .free:
            runs.retry(CommandRuns.Command(id: id, record: record), token: token)
        case .view(let pipeline, let node, let correlation):
            changedViews.fail(pipeline, node, correlation, until: retryAt)
        case .forgotten(let pipeline, let node):
            changedViews.fail(pipeline, node, "", isForgotten: true, until: retryAt)
        case .checkpoint(let partition):
            let isKnown = awaitingRetry.contains {
                if case .checkpoint(partition) = $0 { true } else { false }
            }
            if !isKnown { awaitingRetry.append(publication) }
        case .command, .quarantine, .snapshot: awaitingRetry.append(publication)
        }
    }
}
