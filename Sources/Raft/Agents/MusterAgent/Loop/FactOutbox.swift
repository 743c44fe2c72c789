package import MusterModel
internal import MusterWire

/// Which facts still have to reach the topic `events`, and which of them may be sent now?
///
/// ```
/// add ──► unsent ──send──► in flight ──acknowledge──► gone
///           ▲                  │
///           └─ markForRetry ───┘
/// ```
///
/// Invariants:
/// - A fact is in flight at most once at a time. Sending a fact again is harmless.
/// - The list of the node's groups and the permits are acknowledged before `nodeUp` is sent, and the
///   first `nodeUp` before all other facts except the node's problems. Reports about groups also wait for the permits.
///
/// Example: a node with thousands of groups adds two parts of its list, `nodeUp`, and its disk
/// space. `send` appends the two parts. After both acknowledgements `send` appends `nodeUp`, and
/// after that acknowledgement the disk space.
package struct FactOutbox: Sendable {
    /// The facts in the order in which they were added.
    package private(set) var entries: [Entry] = []
    /// After a failed append, nothing is sent before this monotonic time.
    private(set) var retryAt: Duration = .zero
    private var consecutiveFailures = 0

    /// How long an append that was not acknowledged may still take to reach the log.
    static let appendDelayMax: Duration = .seconds(10)

    /// A fact that the log has not acknowledged yet.
    package struct Entry: Sendable {
        package let fact: Fact
        package var kind: Kind
        let causation: String?
        /// The token of the append in flight; nil while the fact is unsent.
        var token: UInt64?
        var sentAt: Duration = .zero

        var isPartOfAnnouncement: Bool { kind == .nodeUp || kind == .groupList }
        var isGroupReport: Bool { if case .groupReport = kind { true } else { false } }
        /// Whether this is a report whose groups have all ended or been reported again.
        var isSuperseded: Bool { kind == .groupReport(SortedMap()) }
    }

    /// Determines when a fact may be sent, and what follows from its acknowledgement.
    package enum Kind: Hashable, Sendable {
        case nodeUp
        /// A part of the list of the node's groups, or a change of that list.
        case groupList
        /// Permits that the journal may have lost.
        case permits
        /// The complete list of the node's problems.
        case problems
        case groupReport(SortedMap<GroupID, ReportedGroupState>)
        case commandOutcome(CommandID)
        /// The space of the disk, or sizes of replicas.
        case space
        case inventory
        case settings
        case other
    }

    package init() {}

    var containsAnnouncement: Bool { entries.contains(where: \.isPartOfAnnouncement) }

    /// Whether a fact of this kind is unsent or in flight.
    package func contains(_ kind: Kind) -> Bool { entries.contains { $0.kind == kind } }

    /// Queues a fact for a later call of `send`.
    package mutating func add(_ fact: Fact, _ kind: Kind, causation: String? = nil) {
        entries.append(Entry(fact: fact, kind: kind, causation: causation))
    }

    /// Removes outdated facts, unless they are in flight.
    mutating func removeUnsent(where isOutdated: (Entry) -> Bool) {
        entries.removeAll { $0.token == nil && isOutdated($0) }
    }

    /// Makes the reports before the index `end` count no longer for these groups.
    ///
    /// - Returns: whether such a report is in flight, and so may still reach the log.
    mutating func supersedeReports(about groups: Set<GroupID>, before end: Int) -> Bool {
        var isAnyInFlight = false
        for index in 0..<end {
            guard case .groupReport(var state) = entries[index].kind else { continue }
            if entries[index].token != nil, groups.contains(where: { state[$0] != nil }) {
                isAnyInFlight = true
            }
            for group in groups { state[group] = nil }
            entries[index].kind = .groupReport(state)
        }
        removeUnsent(where: \.isSuperseded)
        return isAnyInFlight
    }

    // MARK: Sending

    func hasFactToSend(isNodeAnnounced: Bool) -> Bool {
        entries.contains { maySend($0, isNodeAnnounced: isNodeAnnounced) }
    }

    /// Appends every unsent fact that need not wait for another fact or for the backoff.
    package mutating func send(
        to cluster: ClusterID, isNodeAnnounced: Bool, now: Duration,
        _ effects: inout AgentEffectBuffer
    ) {
        if now < retryAt { return }
        for index in entries.indices where maySend(entries[index], isNodeAnnounced: isNodeAnnounced)
        {
            let token = effects.nextToken()
            entries[index].token = token
            entries[index].sentAt = now
            let message = InputMessage(cluster, .fact(entries[index].fact))
            effects.append(.append(token: token, message, causation: entries[index].causation))
        }
    }

    private func maySend(_ entry: Entry, isNodeAnnounced: Bool) -> Bool {
        if entry.token != nil { return false }
        switch entry.kind {
        case .groupList, .permits, .problems: return true
        case .nodeUp: return !contains(.groupList) && !contains(.permits)
        // A manager ignores reports about groups that the node does not list.
        case .groupReport: return isNodeAnnounced && !containsAnnouncement && !contains(.permits)
        case .commandOutcome, .space, .inventory, .settings, .other: return isNodeAnnounced
        }
    }

    // MARK: Results of appends

    /// The index in `entries`; nil if the token belongs to no fact in flight.
    package func index(ofAppend token: UInt64) -> Int? { entries.firstIndex { $0.token == token } }

    /// Removes a fact that the log has stored, and ends the backoff.
    package mutating func acknowledge(at index: Int) -> Entry {
        endBackoff()
        return entries.remove(at: index)
    }

    mutating func endBackoff() {
        consecutiveFailures = 0
        retryAt = .zero
    }

    mutating func discard(at index: Int) { entries.remove(at: index) }

    /// Makes a fact unsent again after its append has failed.
    package mutating func markForRetry(at index: Int) { entries[index].token = nil }

    /// Pauses sending. The pause doubles with each failure in a row.
    package mutating func backOff(now: Duration) {
        let pause = Duration.milliseconds(100) * (1 << min(consecutiveFailures, 6))
        consecutiveFailures += 1
        retryAt = now + min(pause, .seconds(5))
    }
}
