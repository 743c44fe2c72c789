internal import MusterCore
internal import MusterLog
internal import MusterModel
internal import MusterWire

/// Checks that no input was skipped. Each input in the topics must have a record, or must lead to
/// no decision on a state that was current when the input was appended, or later, and before the
/// record that covers it. The inputs of one partition must be considered in order.
///
/// It receives inputs and decisions in the order of their append times and keeps only the open
/// ones.
struct InputCheck {
    /// An input that no decision covers yet.
    private struct Pending {
        let position: Position
        let appended: Timestamp
        let cluster: ClusterID
        /// Nil if it is known to lead to no decision on a valid state. A later decision may still
        /// answer it.
        var input: Input?
        /// The bytes of the input, or their hash once it is known to lead to no decision.
        var event: Event

        enum Event {
            case bytes([UInt8])
            case hash(Hash)
        }
    }

    /// The open inputs of one partition.
    private struct Queue {
        var inputs = InputQueue<Pending>()
        /// How many inputs at the front are known to lead to no decision.
        var silent = 0
    }

    /// A decision with its input, as the journal has it.
    private struct Answer {
        let appended: Timestamp
        /// The time of the decision.
        let at: Timestamp
        let event: [UInt8]
        let cluster: ClusterID
        let sequence: SequenceNumber
    }

    /// The available offsets of the input topics, by partition.
    private let kept: SortedMap<TopicPartition, Range<Offset>>
    /// The partitions from which a compaction may have deleted any input.
    private let compacted: Set<TopicPartition>
    /// Up to where managers say that every input was considered.
    let passed: SortedMap<TopicPartition, Offset>
    private(set) var counts = InputCounts()
    private(set) var findings: [AuditFinding] = []
    private var queues: [ClusterID: SortedMap<TopicPartition, Queue>] = [:]
    /// Decisions whose input was not read yet.
    private var awaited: [Position: Answer] = [:]
    /// The decisions that record the new creation of a topic, by cluster. Earlier decisions refer
    /// to other inputs with the same offsets.
    private var renumbered: [ClusterID: SortedMap<TopicPartition, SequenceNumber>] = [:]
    /// The newest decision of each cluster that records a restore. It renumbers all partitions.
    private var restored: [ClusterID: SequenceNumber] = [:]
    /// The partitions and clusters for which a copied input was reported.
    private var copied: [ClusterID: Set<TopicPartition>] = [:]
    /// Inputs that a decision covered before they were read here, and when they were appended.
    private var passedOver: [Position: Timestamp] = [:]
    /// The managers that made the newest decisions.
    private var managers: [ClusterID: ManagerIdentity] = [:]

    init(
        kept: SortedMap<TopicPartition, Range<Offset>>, passed: SortedMap<TopicPartition, Offset>,
        compacted: Set<TopicPartition>, leftOut: [TopicPartition]
    ) {
        counts.leftOut = leftOut
        self.kept = kept
        self.passed = passed
        self.compacted = compacted
        for (partition, range) in kept where partition.topic != .heartbeats {
            counts.gone += range.lowerBound.value
        }
    }

    /// Receives an input of a cluster from its topic.
    ///
    /// - Parameter isPassed: whether an applied decision already covers it.
    mutating func offer(
        _ input: Input, event: [UInt8], at position: Position, appended: Timestamp,
        isPassed: Bool
    ) {
        counts.seen += 1
        let pending = Pending(
            position: position, appended: appended, cluster: input.cluster, input: input,
            event: .bytes(event))
        if let decision = awaited.removeValue(forKey: position) {
            compare(pending, with: decision)
            return
        }
        if isPassed {
            // The clocks of two brokers differ, and the state at that time is not available.
            counts.unproved += 1
            passedOver[position] = appended
            return
        }
        queues[input.cluster, default: SortedMap()].update(position.partition, default: Queue()) {
            $0.inputs.append(pending)
        }
    }

    /// Receives a record of an input topic that is not an input.
    mutating func offerUnreadable() {
        counts.seen += 1
        counts.unreadable += 1
    }

    /// Called before the next decision of a cluster is applied.
    ///
    /// - Parameters:
    ///   - moment: when its record was appended.
    ///   - answered: the inputs that have a decision in that record.
    mutating func settle(
        before decision: Decision, on state: AnyCluster, at moment: Timestamp,
        answered: Set<Position>
    ) {
        var cause: Position?
        var answer: Answer?
        switch decision.cause {
        case .input(let position, let appended, let event):
            cause = position
            answer = Answer(
                appended: appended, at: decision.at, event: event, cluster: state.id,
                sequence: state.head.sequence.next)
            // Remembered until the input is read, if it still exists.
            if kept[position.partition]?.contains(position.offset) ?? false {
                awaited[position] = answer
            }
        case .manager(.unreadable(let position, _)): cause = position
        case .manager(.inputsLost(let place, let from, let next, _)) where next < from:
            renumbered[state.id, default: SortedMap()][place] = state.head.sequence.next
        case .manager(.restored): noteRestore(of: state)
        case .timer, .manager(.skipped), .manager(.inputsLost), .manager(.recordsLost): break
        }
        defer { managers[state.id] = decision.manager }
        // Taken out of the dictionary, so that there is only one reference and the queue is changed
        // in place.
        guard var queue = queues.removeValue(forKey: state.id) else { return }
        var covered = SortedMap<TopicPartition, Offset>()
        for position in decision.considered { covered[position.partition] = position.offset }
        if let cause {
            covered.update(cause.partition, default: cause.offset.next) {
                $0 = max($0, cause.offset.next)
            }
        }
        for partition in queue.keys {
            let isOver = queue.update(partition) { waiting in
                settle(
                    &waiting, before: decision, on: state, cause: cause, answer,
                    covered: covered[partition] ?? .zero)
                markSilent(&waiting, on: state, at: moment, answered: answered)
                return waiting.inputs.isEmpty
            }
            if isOver ?? false { queue[partition] = nil }
        }
        queues[state.id] = queue
    }

    /// The inputs of the cluster's earlier decisions are not in these topics.
    private mutating func noteRestore(of state: AnyCluster) {
        restored[state.id] = state.head.sequence.next
        copied[state.id] = nil
        awaited = awaited.filter { $0.value.cluster != state.id }
    }

    /// Removes the inputs that the decision covers.
    private mutating func settle(
        _ queue: inout Queue, before decision: Decision, on state: AnyCluster,
        cause: Position?, _ answer: Answer?, covered: Offset
    ) {
        var taken = 0
        while taken < queue.inputs.count, queue.inputs[taken].position.offset < covered {
            let front = queue.inputs[taken]
            taken += 1
            if front.position == cause {
                awaited[front.position] = nil
                if let answer { compare(front, with: answer) } else { counts.decided += 1 }
            } else if front.appended - decision.at > LogClock.leapMin {
                // The decision is about an earlier record with this offset.
                counts.unproved += 1
                passedOver[front.position] = front.appended
            } else {
                leave(front, on: state, coveredBy: decision)
            }
        }
        queue.inputs.removeFirst(taken)
        queue.silent = max(0, queue.silent - taken)
    }

    /// Marks the first inputs that lead to no decision now. An input whose decision follows in the same record
    /// needs no such excuse, and the later inputs were considered after it.
    private func markSilent(
        _ queue: inout Queue, on state: AnyCluster, at moment: Timestamp, answered: Set<Position>
    ) {
        while queue.silent < queue.inputs.count,
            !answered.contains(queue.inputs[queue.silent].position)
        {
            var next = queue.inputs[queue.silent]
            guard next.appended <= moment, let input = next.input, !input.content.restsOnEvidence,
                decide(input, next, on: state).events.isEmpty
            else { return }
            if case .bytes(let bytes) = next.event { next.event = .hash(SHA256.hash(of: bytes)) }
            next.input = nil
            queue.inputs[queue.silent] = next
            queue.silent += 1
        }
    }

    /// What would follow from an input without the evidence that its manager had, and whether that
    /// evidence could change it. A request is always answered.
    private func decide(
        _ input: Input, _ pending: Pending, on state: AnyCluster
    ) -> (events: [Event], isCertain: Bool) {
        // Raft's rules pass over an input that the state covers.
        var cluster = state
        if var raft = state.raft {
            raft.next[pending.position.partition] = nil
            cluster = AnyCluster(raft)
        }
        let answer = cluster.decideUnheard(input, at: max(state.at, pending.appended))
        if case .request = input.content { return (answer.events, true) }
        return answer
    }

    private mutating func compare(_ pending: Pending, with answer: Answer) {
        let isSame =
            switch pending.event {
            case .bytes(let bytes): bytes == answer.event
            case .hash(let hash): hash == SHA256.hash(of: answer.event)
            }
        let isOther = pending.cluster != answer.cluster
        if pending.appended != answer.appended { passedOver[pending.position] = pending.appended }
        if pending.appended > answer.at && pending.appended != answer.appended {
            counts.unproved += 1
            if isSame && !isOther { return noteCopy(of: answer, at: pending.position) }
        } else {
            counts.decided += 1
        }
        if isSame && pending.appended == answer.appended && !isOther { return }
        var text = "decision \(answer.sequence) holds this input in other words"
        if isOther {
            text = "decision \(answer.sequence) answers an input of cluster \(pending.cluster)"
        } else if isSame {
            text =
                "decision \(answer.sequence) says that its input was written at "
                + "\(answer.appended), the log says at \(pending.appended)"
        } else if case .bytes(let bytes) = pending.event {
            text += ": " + Self.difference(answer.event, bytes)
        }
        findings.append(
            AuditFinding(.inputDiffers, pending.position, answer.cluster, answer.sequence, text))
    }

    /// A record that is younger than its decision is not the one that was decided.
    private mutating func noteCopy(of answer: Answer, at position: Position) {
        if copied[answer.cluster, default: []].insert(position.partition).inserted {
            findings.append(.copy(at: position, answer.cluster, answer.sequence))
        }
    }

    /// The first difference between two texts, with its surroundings.
    private static func difference(_ recorded: [UInt8], _ kept: [UInt8]) -> String {
        let place = zip(recorded, kept).prefix { $0 == $1 }.count
        func part(_ bytes: [UInt8]) -> String {
            String(
                decoding: bytes[max(0, place - 16)..<min(bytes.count, place + 32)], as: UTF8.self)
        }
        return "recorded \"…\(part(recorded))…\", in the topic \"…\(part(kept))…\""
    }

    /// Called when everything was read.
    ///
    /// - Parameters:
    ///   - starts: where the input partitions begin now. Retention may have deleted more meanwhile.
    ///   - state: the state of a cluster, or an empty one for a cluster without decisions; nil if it
    ///     is not known.
    mutating func finish(
        starts: SortedMap<TopicPartition, Offset>, _ state: (ClusterID) -> AnyCluster?
    ) {
        for cluster in queues.keys.sorted() {
            guard let queue = queues[cluster] else { continue }
            guard let state = state(cluster) else {
                counts.unproved += queue.values.reduce(0) { $0 + UInt64($1.inputs.count) }
                continue
            }
            for (_, waiting) in queue {
                for open in waiting.inputs.all { leave(open, on: state, coveredBy: nil) }
            }
        }
        queues = [:]
        for (position, decision) in awaited.sorted(by: { $0.key < $1.key })
        where passedOver[position] != decision.appended {
            let isDeleted =
                compacted.contains(position.partition)
                || position.offset < starts[position.partition] ?? .zero
            if isDeleted {
                counts.gone += 1
                continue
            }
            findings.append(
                AuditFinding(
                    .inputMissing, position, decision.cluster, decision.sequence,
                    "decision \(decision.sequence) answers this input, and it is not there"))
        }
        awaited = [:]
        // A mirror may also change the offsets. Then no input at all is the one that was decided.
        if counts.decided == 0, let first = findings.first(where: { $0.kind == .inputDiffers }) {
            findings.removeAll { $0.kind == .inputDiffers }
            findings.append(.copy(at: first.position, first.cluster, first.sequence))
        }
        // Decisions from before a topic was created again refer to other inputs with these offsets.
        let found = findings
        findings = found.filter { finding in
            guard let cluster = finding.cluster, let place = finding.position?.partition,
                let sequence = finding.sequence
            else { return true }
            return [renumbered[cluster]?[place], restored[cluster]].allSatisfy {
                sequence > $0 ?? SequenceNumber(0)
            }
        }
    }

    /// Whether the cluster once had decisions about these inputs that its chain lacks.
    ///
    /// - Parameters:
    ///   - ends: the offsets after the inputs.
    ///   - starts: where the input partitions begin now.
    func wereDecided(
        upTo ends: [Position], of state: AnyCluster, _ starts: SortedMap<TopicPartition, Offset>
    ) -> Bool {
        // A checkpoint covers only inputs whose decisions were accepted. It also covers those that
        // lead to no decision, but the log has deleted these inputs, so that nobody can tell.
        ends.contains { end in
            end.offset <= passed[end.partition] ?? .zero
                && end.offset <= starts[end.partition] ?? .zero
                && end.offset > state.next[end.partition] ?? .zero
        }
    }

    /// Counts an input that has no decision of its own, and reports it if it was skipped.
    ///
    /// - Parameter decision: the decision that covers it; nil if only a checkpoint may do so.
    private mutating func leave(
        _ pending: Pending, on state: AnyCluster, coveredBy decision: Decision?
    ) {
        if pending.input?.content.restsOnEvidence ?? false {
            counts.unproved += 1
            return
        }
        let (decided, isCertain) =
            pending.input.map { decide($0, pending, on: state) } ?? ([], true)
        if decided.isEmpty {
            counts.silent += 1
        } else if decision == nil,
            pending.position.offset >= passed[pending.position.partition] ?? .zero
        {
            counts.pending += 1
        } else if !isCertain || isCopy(pending, after: decision) {
            counts.unproved += 1
        } else {
            let next = state.head.sequence.next
            var finding = AuditFinding(
                .inputSkipped, pending.position, state.id, decision.map { _ in next },
                decision == nil
                    ? "a manager has skipped this input, although it needs a decision"
                    : "decision \(next) passes this input, which has no record and would have "
                        + "decided something")
            finding.decided = decided
            finding.manager = decision?.manager
            guard let older = olderManager(of: pending, coveredBy: decision) else {
                counts.skipped += 1
                return findings.append(finding)
            }
            counts.unproved += 1
            finding.manager = older
            finding.sentence += " (it was read by version \(older.version))"
            let name = "\(state.head.hash) \(pending.position)"
            findings.append(finding.underEarlierRules(knownBy: SHA256.hash(of: Array(name.utf8))))
        }
    }

    /// Whether a decision covers an input that a mirror has written shortly after the original.
    private func isCopy(_ pending: Pending, after decision: Decision?) -> Bool {
        copied[pending.cluster]?.contains(pending.position.partition) == true
            && pending.appended > decision?.at ?? pending.appended
    }

    /// The manager of an earlier version that may have considered a fact: that of the decision after it, or
    /// before it. For that version, the fact may have meant nothing.
    private func olderManager(of pending: Pending, coveredBy decision: Decision?)
        -> ManagerIdentity?
    {
        if case .request = pending.input?.content { return nil }
        return [decision?.manager, managers[pending.cluster]].compactMap(\.self)
            .first { Release.isAfter($0.version) }
    }
}
