internal import MusterChain
import MusterLog
package import MusterValues

/// Which facts and requests of a cluster must this manager still consider, or consider again?
///
/// To *consider* an input is to ask the rules about it, which may or may not give a decision. The
/// answer is valid only if the state that it rests on is accepted. So the input waits until an
/// accepted record or a checkpoint *covers* it, that is, states a higher offset.
///
/// ```
/// read ──► queue ──considered──► waiting ──covered──► forgotten
///            ▲                      │
///            └─────── reset ────────┘
/// ```
///
/// Invariants, which `violations` checks:
/// - The inputs of one partition stay in the order of their offsets.
/// - Every input below `considered` is waiting or covered.
///
/// Example: input 7 gives a decision, and input 8 gives none because of that decision. Another
/// manager's record wins the race. Both inputs return to the front of the queue, because input 8
/// may give a decision on the other state.
package struct InputLedger<Input: Sendable>: Sendable {
    /// The inputs to consider, oldest first.
    private(set) var queue = InputQueue<Entry>()
    /// The considered inputs that are not covered yet, in the order in which they were considered.
    private(set) var waiting = InputQueue<Entry>()
    /// For each input partition, the offset after the last considered input.
    private var considered: SortedMap<TopicPartition, Offset>
    /// For each input partition, the offset before which a checkpoint covers every input.
    private var settled: SortedMap<TopicPartition, Offset>
    /// For each input partition, the first input that this manager has read and will not consider.
    private var leftToOtherManager = SortedMap<TopicPartition, Offset>()

    /// An input, with everything that is needed to consider it again.
    package struct Entry: Sendable {
        package let position: Position
        let appended: Timestamp
        let input: Input
        /// The input as a structured CloudEvent.
        let event: [UInt8]
        /// The record as it is in the log; nil unless its cluster may refuse it.
        @Boxed var original: LogRecord?
        /// The token of the decision about this input; nil if the input gave no decision.
        var decision: UInt64?
        /// The token of the newest decision in flight when the input was considered, if any.
        var precedingDecision: UInt64?

        package init(position: Position, appended: Timestamp, input: Input, event: [UInt8]) {
            self.position = position
            self.appended = appended
            self.input = input
            self.event = event
        }
    }

    package init(startingAt offsets: SortedMap<TopicPartition, Offset> = SortedMap()) {
        (considered, settled) = (offsets, offsets)
    }

    // MARK: Considering

    /// The inputs of one partition must be added in the order of their offsets.
    package mutating func enqueue(_ entry: Entry) { queue.append(entry) }

    mutating func dequeue(_ count: Int) { queue.removeFirst(count) }

    /// Makes the next decision cover the input. `keepUntilCovered` must follow.
    package mutating func markConsidered(_ position: Position) {
        let next = position.offset.next
        considered.update(position.partition, default: next) { $0 = max($0, next) }
    }

    /// Keeps a considered input, so that a reset can return it to the queue.
    package mutating func keepUntilCovered(_ entry: Entry) { waiting.append(entry) }

    /// The offsets that the next decision must record, because the state has only the offsets
    /// `next`.
    package func consideredOffsets(beyond next: SortedMap<TopicPartition, Offset>) -> [Position] {
        considered.compactMap { partition, offset in
            let recorded = next[partition] ?? .zero
            return offset > recorded ? Position(partition, offset) : nil
        }
    }

    /// Returns all waiting inputs to the front of the queue.
    ///
    /// - Returns: their number.
    package mutating func requeueWaiting() -> Int {
        considered = settled
        let returned = Array(waiting.all)
        waiting = InputQueue()
        queue.prepend(returned)
        return returned.count
    }

    // MARK: Covering

    /// Forgets the waiting inputs before the offsets of the confirmed state.
    ///
    /// These are nearly always the oldest ones. The others are only looked at, because a move of all
    /// waiting inputs would cost more than the decision.
    package mutating func forgetInputs(coveredByJournal next: SortedMap<TopicPartition, Offset>) {
        func isCovered(_ position: Position) -> Bool {
            position.offset < next[position.partition] ?? .zero
        }
        while !waiting.isEmpty, isCovered(waiting[0].position) { waiting.removeFirst(1) }
        let rest = waiting.all
        guard rest.indices.contains(where: { isCovered(rest[$0].position) }) else { return }
        waiting.removeAll { isCovered($0.position) }
    }

    /// Forgets the waiting inputs before the offsets of a checkpoint.
    package mutating func forgetInputs(
        coveredByCheckpoint positions: SortedMap<TopicPartition, Offset>
    ) {
        waiting.removeAll { entry in
            let (partition, offset) = (entry.position.partition, entry.position.offset)
            guard let position = positions[partition], offset < position else { return false }
            settled.update(partition, default: offset.next) { $0 = max($0, offset.next) }
            return true
        }
    }

    /// Notes that earlier managers have considered all inputs before the offset.
    mutating func start(_ partition: TopicPartition, at offset: Offset) {
        let start = max(settled[partition] ?? .zero, offset)
        settled[partition] = start
        if considered[partition] ?? .zero < start { considered[partition] = start }
    }

    /// The inputs that no checkpoint may pass: those that are not considered, and those whose
    /// answer rests on a decision in flight.
    package func unfinishedInputs(given window: DecisionWindow) -> [Position] {
        var positions = queue.all.map(\.position)
        for (partition, offset) in leftToOtherManager {
            positions.append(Position(partition, offset))
        }
        if waiting.isEmpty { return positions }
        let tokens = Set<UInt64?>(window.inFlight.map { $0.token })
        for entry in waiting.all
        where tokens.contains(entry.decision) || tokens.contains(entry.precedingDecision) {
            positions.append(entry.position)
        }
        return positions
    }

    // MARK: Leaving inputs to another manager

    /// Keeps all checkpoints of this manager before the input.
    mutating func leaveToOtherManager(_ position: Position) {
        leftToOtherManager.update(position.partition, default: position.offset) {
            $0 = min($0, position.offset)
        }
    }

    mutating func leaveQueueToOtherManager() {
        for entry in queue.all { leaveToOtherManager(entry.position) }
        queue = InputQueue()
    }

    /// Gives up all queued and waiting inputs, and keeps this manager's checkpoints before them.
    package mutating func leaveEverythingToOtherManager() {
        leaveQueueToOtherManager()
        for entry in waiting.all { leaveToOtherManager(entry.position) }
        (waiting, considered, settled) = (InputQueue(), SortedMap(), SortedMap())
    }

    /// Forgets all inputs, because another manager gets the cluster. This one cannot consider them again, so its
    /// decisions must not cover them.
    package mutating func release() { self = Self(startingAt: settled) }

    // MARK: Invariants

    /// - Parameter next: the offsets that the confirmed state covers.
    package func violations(coveredByJournal next: SortedMap<TopicPartition, Offset>) -> [String] {
        let waiting = self.waiting.all.map(\.position)
        var found: [String] = []
        for (partition, offset) in considered {
            let lastWaiting = waiting.last { $0.partition == partition }
            let known = max(
                settled[partition] ?? .zero, next[partition] ?? .zero,
                lastWaiting?.offset.next ?? .zero)
            if offset > known { found.append("\(offset) is called considered, and is not kept") }
        }
        for position in waiting {
            if position.offset < next[position.partition] ?? .zero {
                found.append("waits for \(position.offset), which is covered")
            }
            if position.offset >= considered[position.partition] ?? .zero {
                found.append("waits for \(position.offset), which it did not consider")
            }
        }
        for (partition, offset) in settled
        where offset > considered[partition] ?? .zero {
            found.append("\(offset) is settled and was not considered")
        }
        return found + orderViolations(in: waiting + queue.all.map(\.position))
    }

    private func orderViolations(in positions: [Position]) -> [String] {
        var last = SortedMap<TopicPartition, Offset>()
        var found: [String] = []
        for position in positions {
            if let before = last[position.partition], before >= position.offset {
                found.append("\(position.offset) waits behind \(before)")
            }
            last[position.partition] = position.offset
        }
        return found
    }
}
