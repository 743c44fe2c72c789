package import MusterLog
package import MusterModel
package import MusterWire

/// Audits a journal: whether it is complete, in order and unchanged.
///
/// It receives the records of each partition in order and collects findings. It checks every chain
/// from the header of its partition, checks that each cluster is in its own partition, decides
/// every recorded input again, and verifies that no available input was skipped. It continues after
/// a finding with the recorded state, so that each problem is reported once. Void records are
/// normal; they are counted and explained.
package struct JournalAudit {
    /// A position in the chain of a cluster and the hash of its record, both noted outside of the
    /// log.
    package struct Expectation: Hashable, Sendable {
        package var cluster: ClusterID
        package var head: Head
        /// Whether an earlier audit has stored it by itself, and nobody has asked for it now.
        package var isRemembered: Bool

        package init(cluster: ClusterID, head: Head, isRemembered: Bool = false) {
            self.cluster = cluster
            self.head = head
            self.isRemembered = isRemembered
        }
    }

    package private(set) var reader = JournalReader()
    package private(set) var found: AuditFindings
    /// The first void records of each kind.
    package private(set) var voids: [VoidKind: [Position]] = [:]
    package private(set) var voidCounts: [VoidKind: UInt64] = [:]
    package private(set) var recordCount: UInt64 = 0
    /// How many accepted decisions were decided again.
    package private(set) var decidedCount: UInt64 = 0
    /// The journal partitions that are read; nil: all. Nothing follows from the absence of the
    /// others.
    package var partitions: Set<Int32>?
    /// Whether the auditor has asked for only these partitions.
    package var isPartialByChoice = false
    /// Nil if the input topics are not checked.
    private var inputs: InputCheck?
    /// Nil for a copy, and if the checkpoints are not read.
    private var ends: EndCheck?
    private var heads: HeadCheck
    private let parser = AuditParser()
    private var trails: [ClusterID: ChainTrail] = [:]
    private var misplaced: Set<ClusterID> = []

    /// How many void records of each kind are kept.
    private static let voidsMax = 20

    /// - Parameters:
    ///   - expectations: records that must be in the chains.
    ///   - found: says what the auditor accepts.
    package init(expectations: [Expectation] = [], found: AuditFindings = AuditFindings()) {
        heads = HeadCheck(expectations)
        self.found = found
        reader.decoding = AuditParser.decoding
    }

    /// The first findings of each weight, in the order of reading.
    package var findings: [AuditFinding] { found.kept }

    /// Says that the source is the log itself, and compares the journal with its checkpoints.
    ///
    /// - Parameter checkpoints: of the partitions that are read, from before their ends were taken.
    package mutating func checkEnds(with checkpoints: [Checkpoint]) {
        ends = EndCheck(checkpoints)
    }

    /// Also checks the input topics. `ingest` receives their records in the order of append times.
    ///
    /// - Parameters:
    ///   - kept: the available offsets of each input partition.
    ///   - passed: up to where the newest checkpoints cover the inputs.
    ///   - compacted: the partitions from which a compaction may have deleted any input.
    ///   - leftOut: the partitions that are not read.
    package mutating func checkInputs(
        kept: SortedMap<TopicPartition, Range<Offset>>, passed: SortedMap<TopicPartition, Offset>,
        compacted: Set<TopicPartition> = [], leftOut: [TopicPartition] = []
    ) {
        inputs = InputCheck(kept: kept, passed: passed, compacted: compacted, leftOut: leftOut)
    }

    /// The results for the inputs; nil if they were not checked.
    package var inputCounts: InputCounts? { inputs?.counts }

    // MARK: Reading

    /// The next record of an input topic.
    package mutating func ingest(_ batch: RecordBatch, _ index: Int) {
        if inputs != nil { ingest(batch[index], parser.input(batch, index), of: batch.partition) }
    }

    /// The same for a record that is parsed already.
    mutating func ingest(
        _ view: RecordView, _ parsed: AuditParser.TopicInput?, of partition: TopicPartition
    ) {
        guard let parsed else {
            inputs?.offerUnreadable()
            return
        }
        let passed = reader.index(of: parsed.input.cluster).flatMap {
            reader.clusters[$0].fold.next[partition]
        }
        inputs?.offer(
            parsed.input, event: parsed.event, at: Position(partition, view.offset),
            appended: view.appended, isPassed: passed.map { view.offset < $0 } ?? false)
    }

    private func head(of cluster: ClusterID) -> Head? {
        reader.index(of: cluster).map { reader.clusters[$0].fold.head }
    }

    /// The next record of a journal partition.
    package mutating func read(_ view: RecordView, of partition: Int32) {
        read(view, parser.decisions(view), of: partition)
    }

    /// The same for a record that is parsed already.
    mutating func read(_ view: RecordView, _ parsed: AuditParser.Decisions?, of partition: Int32) {
        recordCount += 1
        let position = Position(TopicPartition(.journal, partition), view.offset)
        ends?.note(view, of: partition)
        guard let value = view.value else {
            ends?.note(SHA256.hash(of: []), at: view.offset, of: partition)
            return void(.noRecord, position)
        }
        let envelope = JournalEnvelope(of: value)
        let hasHeader = reader.headers[partition] != nil
        if !hasHeader, envelope != nil {
            findHeaderless(position)
            return void(.homeless, position)
        }
        let before = envelope.flatMap { head(of: $0.cluster) }
        var problems: [[AuditFinding]] = []
        do {
            var inputs = self.inputs
            self.inputs = nil
            let answered = Set(parsed?.all.compactMap(\.inputPosition) ?? [])
            var observer = JournalReader.Observer()
            observer.before = { cluster, _ in
                guard let recorded = parsed?.all[problems.count] else {
                    preconditionFailure("the reader has accepted a record that cannot be parsed")
                }
                problems.append(DecisionCheck(recorded, on: cluster, at: position).findings)
                inputs?.settle(
                    before: recorded.described, on: cluster, at: view.appended, answered: answered)
            }
            let reading = Result { () throws(JournalFailure) in
                try reader.read(
                    view.value, parsed: parsed?.record, at: view.offset, of: partition,
                    observer: observer)
            }
            self.inputs = inputs
            let outcome = try reading.get()
            // The reader has the hash of an accepted record already.
            let known: Hash? =
                if case .accepted(let accepted) = outcome {
                    reader.clusters[accepted.index].fold.head.hash
                } else { nil }
            let hash = known ?? SHA256.hash(of: value)
            ends?.note(hash, at: view.offset, of: partition)
            switch outcome {
            case .header: if hasHeader { void(.header, position) }
            case .accepted(let accepted):
                let cluster = reader.clusters[accepted.index].fold.id
                for (applied, found) in zip(accepted.decisions, problems) {
                    accept(applied, of: cluster, position, found)
                }
            case .stopped(let cluster, let error):
                let sequence = before?.sequence.next ?? SequenceNumber(1)
                find(
                    AuditFinding(
                        .unreadable, position, cluster, sequence,
                        "decision \(sequence) \(error)"))
            case .void: examineVoid(envelope, view, hash, position, head: before)
            }
        } catch {
            find(AuditFinding(.header, position, nil, nil, "\(error)"))
        }
    }

    private mutating func accept(
        _ applied: JournalReader.Applied, of cluster: ClusterID, _ position: Position,
        _ problems: [AuditFinding]
    ) {
        decidedCount += 1
        let accepted = applied.head
        trails[cluster, default: ChainTrail()].accept(accepted.hash, at: position.offset)
        for problem in problems {
            let isOlder = problem.manager.map { Release.isAfter($0.version) } ?? false
            let isExplicable = problem.kind == .decidedOtherwise && isOlder
            find(isExplicable ? problem.underEarlierRules(knownBy: accepted.hash) : problem)
        }
        if let gap = JournalGap(recordedBy: applied.decision, after: applied.decision.at) {
            ends?.excuse(position.partition.partition)
            if case .recordsLost? = applied.decision.managerCause {
                var loss = AuditFinding(
                    .recordsLost, position, cluster, accepted.sequence, gap.sentence)
                loss.acceptable = .init(concession: .losses, hash: accepted.hash)
                find(loss)
            }
        }
        for finding in heads.compare(accepted, of: cluster, at: position) { find(finding) }
    }

    // MARK: Void records

    private mutating func examineVoid(
        _ envelope: JournalEnvelope?, _ view: RecordView, _ hash: Hash, _ position: Position,
        head: Head?
    ) {
        guard let envelope else { return void(.noRecord, position) }
        let cluster = envelope.cluster
        if reader.partition(of: cluster) != position.partition.partition {
            findMisplaced(cluster, position)
            return void(.homeless, position)
        }
        // Records of a stopped cluster are not read.
        if reader.index(of: cluster).map({ reader.clusters[$0].stopped != nil }) ?? false {
            return void(.orphan, position)
        }
        let (covered, made) = Self.claims(of: view)
        // Copies have no append times.
        let (kind, first) = trails[cluster, default: ChainTrail()].examine(
            envelope, hash, at: position, appended: view.appended > .zero ? view.appended : made,
            covered: covered, after: head?.sequence ?? SequenceNumber(0))
        void(kind, position)
        if kind == .repeated, let first {
            find(
                AuditFinding(
                    .repeated, position, cluster, envelope.sequence,
                    "decision \(envelope.sequence) stands at offset \(first) and once more here, "
                        + "where it is void"))
        }
    }

    /// Up to where a void decision considered the inputs, and its time; nothing if it cannot be
    /// read.
    private static func claims(of view: RecordView) -> (covered: [Position], at: Timestamp) {
        guard let value = view.value, let decisions = try? Decision.all(in: Array(value)) else {
            return ([], .zero)
        }
        var covered = decisions.flatMap(\.considered)
        for case .input(let position, _, _) in decisions.map(\.cause) {
            covered.append(Position(position.partition, position.offset.next))
        }
        return (covered, decisions.last?.at ?? .zero)
    }

    private mutating func void(_ kind: VoidKind, _ position: Position) {
        if voidCounts[kind, default: 0] < Self.voidsMax {
            voids[kind, default: []].append(position)
        }
        voidCounts[kind, default: 0] += 1
    }

    private mutating func findMisplaced(_ cluster: ClusterID, _ position: Position) {
        guard let home = reader.partition(of: cluster), misplaced.insert(cluster).inserted else {
            return
        }
        find(
            AuditFinding(
                .misplaced, position, cluster, nil,
                "cluster \(cluster) belongs in partition \(home); its records are void here"))
    }

    private mutating func findHeaderless(_ position: Position) {
        let isKnown = findings.contains {
            $0.kind == .header && $0.position?.partition == position.partition
        }
        if isKnown { return }
        find(
            AuditFinding(
                .header, position, nil, nil,
                "a decision lies here, and no header before it: the start of the partition is gone "
                    + "or was changed"))
    }

    /// Adds a finding, also one that only the caller can know.
    package mutating func find(_ finding: AuditFinding) { found.add(finding) }

    // MARK: The end

    /// Called when everything was read, to add the findings that are only known then.
    ///
    /// - Parameter starts: where the input partitions begin now. Retention may have deleted more
    ///   since `checkInputs`.
    package mutating func finish(starts: SortedMap<TopicPartition, Offset> = SortedMap()) {
        let genesis = reader.headers.values.first ?? .zero
        inputs?.finish(starts: starts) { [reader, partitions] cluster in
            guard let index = reader.index(of: cluster) else {
                return Self.isRead(cluster, reader, partitions)
                    ? AnyCluster(id: cluster, genesis: genesis) : nil
            }
            return reader.clusters[index].stopped == nil ? reader.clusters[index].fold : nil
        }
        for cluster in reader.sorted where cluster.stopped == nil {
            guard let offset = cluster.headOffset else { continue }
            let position = Position(TopicPartition(.journal, cluster.partition), offset)
            let state = cluster.fold
            // A journal with another fault was changed.
            let isFaulty = (findings + (inputs?.findings ?? [])).contains {
                $0.cluster == state.id && $0.weight == .fault && !$0.isAccepted
            }
            let cut = trails[state.id]?.cut(state, at: position) { ends in
                isFaulty || inputs?.wereDecided(upTo: ends, of: state, starts) ?? false
            }
            guard var cut else { continue }
            if cut.kind == .openEnd, let first = trails[state.id]?.firstBeyond(state.head.sequence),
                ends?.mayFollowFailedAppend(first, headAt: offset) == true
            {
                cut.weight = .note
            }
            find(cut)
        }
        for (cluster, offset) in reader.rootless.sorted(by: { $0.key < $1.key }) {
            let place = reader.partition(of: cluster).map {
                Position(TopicPartition(.journal, $0), offset)
            }
            find(
                AuditFinding(
                    .missing, place, cluster, SequenceNumber(1),
                    "the first decision of cluster \(cluster) is missing or was changed, or the "
                        + "header was: the record here extends nothing"))
        }
        finishHeads()
        for finding in inputs?.findings ?? [] { find(finding) }
        // Another fault usually explains why a checkpoint does not fit.
        guard found.worst != .fault else { return }
        for finding in ends?.findings ?? [] { find(finding) }
    }

    private static func isRead(
        _ cluster: ClusterID, _ reader: JournalReader, _ partitions: Set<Int32>?
    ) -> Bool {
        guard let partitions, let home = reader.partition(of: cluster) else { return true }
        return partitions.contains(home)
    }

    private mutating func finishHeads() {
        for expectation in heads.unreached {
            let cluster = expectation.cluster
            if Self.isRead(cluster, reader, partitions) {
                let end = head(of: cluster)?.sequence ?? SequenceNumber(0)
                let isBroken = trails[cluster]?.firstBeyond(end) != nil
                find(HeadCheck.beyond(expectation, end: end, isBroken: isBroken))
            } else if !expectation.isRemembered {
                var finding = HeadCheck.unread(expectation)
                if isPartialByChoice { finding.weight = .note }
                find(finding)
            }
        }
    }

    /// Whether the partition of a cluster was read.
    package func hasRead(_ cluster: ClusterID) -> Bool { Self.isRead(cluster, reader, partitions) }
}
