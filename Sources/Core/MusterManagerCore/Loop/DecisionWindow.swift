package import MusterValues

/// Which decisions of a cluster are in flight, and may the manager append another?
///
/// A decision is *in flight* from its append until the manager reads it back from the journal. If a
/// decision loses the race against another manager, or its append fails, a *reset* discards all
/// decisions in flight. Deciding resumes when the journal is read to its end:
///
/// ```
/// none ──beginReset──► awaitingJournalEnd ──► reading(to:) ──end reached──► none
/// ```
///
/// Invariants, which `violations` checks:
/// - The decisions in flight form a hash chain from the confirmed state to the state ahead.
/// - Nothing is in flight during a reset.
///
/// Example: decisions 5 and 6 are in flight, and the journal shows decision 5 of another manager.
/// Every reader will ignore both own records, because they no longer extend the chain.
package struct DecisionWindow: Sendable {
    /// Oldest first.
    private(set) var inFlight: [InFlight] = []
    /// The number of decisions in these records.
    private var decisionCount = 0
    private(set) var reset: Reset = .none
    /// Whether another manager has lost a race. This manager then appends nothing until its window
    /// is empty, so that the other manager does not starve.
    private(set) var isYielding = false
    /// When to try again after a failed append, in monotonic time.
    private(set) var notBefore: Duration = .zero
    private var consecutiveFailures = 0

    struct InFlight: Sendable {
        let token: UInt64
        let hash: Hash
        /// The hash of the record that this decision extends.
        let previous: Hash
        /// The number of decisions in the record.
        let count: Int
        /// Nil until the log has acknowledged the append.
        var offset: Offset?
    }

    enum Reset: Sendable {
        case none
        /// Answers to requests with other tokens are ignored.
        case awaitingJournalEnd(token: UInt64)
        case reading(to: Offset)
    }

    package init() {}

    /// Nil if no record is in flight.
    var newestToken: UInt64? { inFlight.last?.token }

    var isResetting: Bool {
        if case .none = reset { return false }
        return true
    }

    /// Whether another decision may be appended, with at most `limit` records in flight.
    package func hasRoom(limit: Int) -> Bool {
        !isYielding && inFlight.count < limit && decisionCount < Self.decisionsMax
    }

    /// This limits the memory, and the work that a lost race undoes.
    private static let decisionsMax = 8192

    /// Notes an appended record with so many decisions as the newest of the chain.
    package mutating func add(token: UInt64, hash: Hash, extending previous: Hash, count: Int = 1) {
        inFlight.append(
            InFlight(token: token, hash: hash, previous: previous, count: count, offset: nil))
        decisionCount += count
    }

    /// - Returns: whether the decision is still in flight.
    mutating func acknowledge(_ token: UInt64, at offset: Offset) -> Bool {
        guard let index = inFlight.firstIndex(where: { $0.token == token }) else { return false }
        inFlight[index].offset = offset
        return true
    }

    /// Takes the hash of an accepted record.
    ///
    /// - Returns: the token of the oldest decision in flight, if the record is that decision.
    package mutating func confirm(_ hash: Hash) -> UInt64? {
        guard let oldest = inFlight.first, oldest.hash == hash else { return nil }
        decisionCount -= inFlight.removeFirst().count
        consecutiveFailures = 0
        if inFlight.isEmpty { isYielding = false }
        return oldest.token
    }

    /// Closes the window until all decisions in flight are confirmed or discarded.
    package mutating func yieldToOtherManager() {
        if !inFlight.isEmpty { isYielding = true }
    }

    mutating func backOff(now: Duration) {
        notBefore = now + .appendBackoff(afterFailures: consecutiveFailures)
        consecutiveFailures += 1
    }

    // MARK: Reset

    /// Forgets the decisions in flight. Their records may still reach the journal.
    package mutating func discardAll() {
        (inFlight, decisionCount) = ([], 0)
        isYielding = false
    }

    /// - Parameter token: identifies the request for the end of the journal.
    package mutating func beginReset(token: UInt64) { reset = .awaitingJournalEnd(token: token) }

    /// - Returns: whether the current reset has asked for this end.
    package mutating func noteJournalEnd(_ end: Offset, token: UInt64) -> Bool {
        guard case .awaitingJournalEnd(token: token) = reset else { return false }
        reset = .reading(to: end)
        return true
    }

    /// - Returns: whether the reset is over.
    package mutating func finishReset(ifReadTo position: Offset) -> Bool {
        guard case .reading(let end) = reset, position >= end else { return false }
        reset = .none
        return true
    }

    mutating func abandonReset() { reset = .none }

    /// The broken invariants, as sentences.
    package func violations(confirmed: Head, ahead head: Head) -> [String] {
        var found: [String] = []
        let sequence = confirmed.sequence.value + UInt64(decisionCount)
        if head.sequence.value != sequence {
            found.append("ahead is at \(head.sequence), with what flies it would be \(sequence)")
        }
        if let last = inFlight.last, last.hash != head.hash {
            found.append("the working state lacks the last decision that was sent")
        }
        if let front = inFlight.first, front.previous != confirmed.hash {
            found.append("what is in flight does not extend what was read back")
        }
        if isResetting && !inFlight.isEmpty { found.append("appends in a reset") }
        return found
    }
}

extension Duration {
    /// The pause before the next append. It doubles from 50 milliseconds up to 5 seconds.
    static func appendBackoff(afterFailures count: Int) -> Duration {
        .milliseconds(min(5000, 50 << min(count, 7)))
    }
}
