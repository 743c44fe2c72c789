import MusterBacktest
import MusterCommandLine
import MusterJournal
import MusterLog
import MusterManager
import MusterModel
import MusterReading
import MusterRuntime
import MusterState
import MusterViews
import MusterWire

enum BacktestCommand {
    static let command = Command(
        "backtest", "show which decisions another policy would have led to",
        discussion: """
            Repeats the decisions about the recorded inputs and heartbeats of a cluster, once with \
            the recorded policy and once with the changes in FILE. The command prints the removals \
            of both policies. It also shows which removals were wrong, because the node returned \
            within --wrong-within.

            The recorded observations are the same for both policies. After the first difference, \
            the result shows what the tested policy would have decided about the recorded events, \
            not what would have happened. Deleted heartbeats are inferred from the journal. \
            Deleted inputs without a decision are missing. The notes in the result say when this \
            applies.

            In a Raft cluster, the command also prints the promotions and freezes, and the lowest \
            number of spare healthy voters.
            """,
        examples: [
            .init("backtest --policy patient.yaml --from 7d", "test a policy with the last week"),
            .init(
                "backtest --policy patient.yaml --file journal-0.txt",
                "test a policy with an exported copy of the journal"),
            .init(
                "backtest --policy p.yaml --from 2026-03-01 --to 2026-03-02 --wrong-within 30m",
                "test a policy with one day"),
        ],
        options: [
            CommonOptions.cluster,
            CommandOption(
                "policy", value: "FILE", .file,
                "the policy to test: a YAML file with the options of `configure` as keys"),
            CommandOption(
                "from", value: "TIME", .time,
                "the start of the test; default: the start of the journal"),
            CommandOption(
                "to", value: "TIME", .time, "the end of the test; default: the end of the log"),
            CommandOption(
                "wrong-within", value: "TIME", .duration,
                "the time within which the return of a removed node makes the removal wrong",
                default: "10m"),
            CommonOptions.copies,
        ],
        exitCodes: [.notFound, .notPermitted],
        result: .page(BacktestView.self, rows: "removals", name: "node", isOfPast: true)
    ) { call in
        guard let path = call.text("policy") else {
            throw CommandError.usage(
                "--policy is missing",
                advice: "give --policy FILE, a YAML file such as: "
                    + "removal-delay: 10m")
        }
        let file = try PolicyOptions.read(path, call)
        let patch = try PolicyOptions.patch(from: [{ file.entries[$0]?.values ?? [] }])
        if file.entries.isEmpty {
            throw CommandError.usage("the policy file \(path) contains no settings")
        }
        if let from = call.timestamp("from"), let to = call.timestamp("to"), from >= to {
            throw CommandError.usage(
                "--from \(Messages.moment(from)) is not before --to \(Messages.moment(to))")
        }
        return try await call.withPast { log in
            do {
                try call.show(try await BacktestRun(call, log, patch).view())
                return .ok
            } catch Backtest.Failure.journal(let failure) {
                throw failure
            } catch Backtest.Failure.invalidPolicy(let refusal) {
                throw CommandError.usage(
                    "the policy \(path) is not valid: \(Messages.sentence(refusal))")
            } catch Backtest.Failure.stopped(let reason) {
                throw CommandError(.failed, "the test could not continue: \(reason)")
            }
        }
    }
}

/// Reads the data for a back-test and passes it on in the order of time.
struct BacktestRun {
    private let call: Invocation
    private let log: any EventLog
    private let patch: PolicyPatch
    private let from: Timestamp?
    private let to: Timestamp
    private let wrongWithin: Duration
    /// The end of the records to read. It is after `to`, to judge the last removals.
    private let end: Timestamp

    init(_ call: Invocation, _ log: any EventLog, _ patch: PolicyPatch) {
        self.call = call
        self.log = log
        self.patch = patch
        from = call.timestamp("from")
        to = call.timestamp("to") ?? Timestamp(milliseconds: call.context.now())
        wrongWithin = call.duration("wrong-within") ?? .seconds(600)
        end = to + wrongWithin
    }

    /// The inputs of the cluster that are still available.
    private struct Kept {
        /// The first offset of each input partition.
        var starts = SortedMap<TopicPartition, Offset>()
        /// The offsets to read in each input partition.
        var spans = SortedMap<TopicPartition, Range<Offset>>()
        /// The time of the first available heartbeat; the end if there are none; nil: all are
        /// available.
        var heardFrom: Timestamp?
        /// The time of the first available input; nil: all are available.
        var inputsFrom: Timestamp?
    }

    func view() async throws -> BacktestView {
        let recording = try await recording()
        // If there was no policy at the beginning, the first later one is used.
        let decisions = recording.decisions.lazy.map(\.decision).filter { $0.at <= to }
        guard let policy = recording.state.policy ?? decisions.compactMap(\.newPolicy).first else {
            throw CommandError(
                .notFound,
                "cluster \(recording.state.id) had no policy at that time, so nothing was decided",
                advice: "use a later --to, or a --from at which the cluster has a policy")
        }
        let lead =
            (patch.applied(to: policy).lease + policy.lease) * 2 + recording.state.reportLookBack
        let kept = try await kept(recording, lead: lead)
        let test = try Backtest(recording, patch: patch, starts: kept.starts)
        let feed = try await feed(test, recording, kept, policy, lead: lead)
        return BacktestView(
            recording: recording, report: feed.test.report(to: to, wrongWithin: wrongWithin),
            policy: policy, otherPolicy: patch.applied(to: policy),
            to: min(to, max(feed.test.until, recording.from)),
            counts: (feed.test.inputCount, feed.test.heardCount - feed.made, feed.made),
            inputsFrom: kept.inputsFrom, heardFrom: kept.heardFrom,
            wrongWithin: wrongWithin)
    }

    /// The initial state of the cluster and its later decisions, including some after the end, to
    /// judge the last removals.
    private func recording() async throws -> Backtest.Recording {
        let id = try await Query.clusterID(call, log)
        let begin = from ?? .zero
        var state: ClusterState?
        var decisions: [HistoryEntry] = []
        func keepInitialState(_ before: AnyCluster, next: AnyDecision, _: Offset) {
            guard before.id == id, state == nil, next.at >= begin || next.at > end else { return }
            state = before.described
        }
        let query = try await Query.history(call, log, beforeApplying: keepInitialState) {
            entry, _ in
            if entry.cluster == id, entry.decision.at >= begin, entry.decision.at <= end {
                decisions.append(entry)
            }
        }
        guard let header = query.projection.reader.header, let initial = state ?? query.decided(id)
        else { throw ProjectionError.empty(log: log.url) }
        let isNew = initial.head.sequence.value == 0
        if decisions.isEmpty, isNew {
            throw CommandError(
                .notFound, "there were no decisions about cluster \(id) until that time",
                advice: "`muster log` lists the decisions with their times")
        }
        // The replayed managers would spend their time on the empty days before the first decision.
        let first = decisions.first?.decision.at ?? begin
        return Backtest.Recording(
            header: header, state: initial, from: isNew ? first : begin, decisions: decisions)
    }

    private func kept(_ recording: Backtest.Recording, lead: Duration) async throws -> Kept {
        var kept = Kept()
        let begin = recording.from - lead
        // Heartbeats are deleted early, and the topic may have been created again.
        var (firstHeard, cut) = (end, Timestamp.zero)
        for topic in [Topic.events, .requests, .heartbeats] {
            for number in try await log.partitions(of: topic) {
                let place = TopicPartition(topic, number)
                let range = try await log.range(of: place)
                if topic == .heartbeats {
                    let first = try await firstTime(of: place, range)
                    firstHeard = min(firstHeard, first)
                    if range.lowerBound > .zero, !range.isEmpty { cut = max(cut, first) }
                }
                let next = topic == .heartbeats ? nil : recording.state.next[place]
                kept.starts[place] = next ?? .zero
                if range.isEmpty && range.lowerBound == .zero { continue }
                if topic != .heartbeats, range.lowerBound > next ?? .zero {
                    let first = try await firstTime(of: place, range)
                    kept.inputsFrom = max(kept.inputsFrom ?? first, first)
                }
                guard let found = try await log.offset(of: place, since: begin) else { continue }
                let low = max(found, next ?? .zero, range.lowerBound)
                let after = try await log.offset(of: place, since: end)
                let high = min(after ?? range.upperBound, range.upperBound)
                if low >= high { continue }
                kept.spans[place] = low..<high
            }
        }
        // A copy of the journal contains no inputs.
        let inputs = try await log.ranges(of: [.events, .requests])
        if inputs.values.allSatisfy({ $0.upperBound == .zero }) {
            kept.inputsFrom = end
        }
        firstHeard = max(firstHeard, cut)
        // The topics have none of the inputs before a restore, and the same offsets for later ones.
        if recording.decisions.contains(where: \.decision.isRestore) {
            (kept.spans, kept.inputsFrom, firstHeard) = (SortedMap(), end, end)
        }
        kept.heardFrom = firstHeard > recording.from + lead ? firstHeard : nil
        if let inputs = kept.inputsFrom, inputs <= begin { kept.inputsFrom = nil }
        return kept
    }

    /// The append time of the first available record; the end of the back-test if there is none.
    private func firstTime(
        of place: TopicPartition, _ range: Range<Offset>
    ) async throws -> Timestamp {
        if let record = try await log.readOne(Position(place, range.lowerBound)) {
            return record.appended
        }
        return range.isEmpty ? end : .zero
    }

    private func feed(
        _ test: Backtest, _ recording: Backtest.Recording, _ kept: Kept, _ policy: Policy,
        lead: Duration
    ) async throws -> Feed {
        let steps = [policy, patch.applied(to: policy)].map {
            min($0.heartbeatInterval, $0.lease / 3, $0.observationAgeMax / 2)
        }
        let begin = recording.from - lead
        // A timer decision is made slightly after its deadline.
        let decided = recording.decisions.last.map { $0.decision.at + .milliseconds(1) }
        // Without heartbeats, nothing is known after the last decision.
        let isHeard = kept.heardFrom.map { $0 <= to } ?? true
        let world = RecordedWorld(
            recording, since: begin,
            until: min(isHeard ? kept.heardFrom ?? begin : decided ?? begin, end),
            step: steps.min() ?? .seconds(1), kept: kept.spans)
        var feed = Feed(test, world)
        let progress = ProgressBar("folding", total: nil, call.context)
        defer { progress.end() }
        try await TimelineReader.read(log, kept.spans) { run in
            for index in run.indices {
                try feed.catchUp(to: run.batch[index].appended)
                try feed.take(run.batch, index, heardFrom: kept.heardFrom)
            }
            progress.update(feed.done)
        }
        try feed.catchUp(to: end)
        // The manager was still running at its last decision, even if no node was heard.
        let last = max(decided ?? feed.test.until, feed.test.until)
        try feed.test.finish(at: min(to, last))
        return feed
    }

    /// Combines the records of the log with those that are reconstructed from the journal.
    private struct Feed {
        var test: Backtest
        var done: Int64 = 0
        /// The number of heartbeats that were reconstructed from the journal.
        var made: UInt64 = 0
        private var world: RecordedWorld
        private var held: RecordedInput?
        private let inputs = InputReader()

        init(_ test: Backtest, _ world: RecordedWorld) {
            self.test = test
            self.world = world
            held = self.world.next()
        }

        /// Passes on the records that are reconstructed from the journal, up to a moment.
        mutating func catchUp(to moment: Timestamp) throws {
            while let record = held, record.appended <= moment {
                if record.position.partition.topic == .heartbeats { made += 1 }
                done += 1
                try test.take(record)
                held = world.next()
            }
        }

        /// Passes on a record of the log.
        mutating func take(_ batch: RecordBatch, _ index: Int, heardFrom: Timestamp?) throws {
            let view = batch[index]
            if batch.partition.topic == .heartbeats, let heardFrom, view.appended < heardFrom {
                return
            }
            // Unreadable inputs are in quarantine.
            guard let incoming = try? inputs.read(batch, index) else { return }
            done += 1
            try test.take(
                RecordedInput(
                    incoming, at: Position(batch.partition, view.offset), appended: view.appended))
        }
    }
}
