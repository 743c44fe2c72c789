package import MusterFormat
package import MusterValues

/// The part of a `StateMachine` that keeps what was heard on the topic `heartbeats`.
///
/// That evidence is not in the journal, so a new owner rebuilds it from the *history*: the records that
/// were written before the takeover. If the recent history has no heartbeat of a node that counts as up, the
/// loop reads older and older records while the listener `isSearching`.
package protocol HeartbeatListener: Sendable {
    associatedtype State: ManagedState
    /// A heartbeat or a report.
    associatedtype Signal
    /// What a checkpoint keeps of old heartbeats, so that the next owner need not read them.
    associatedtype Summary: Sendable = Never

    /// - Returns: what to evaluate; nil if the signal does not count.
    mutating func hear(_ signal: Signal, _ heard: Heard, in state: State, _ hearing: Hearing)
        -> Urge?

    /// Follows each decision, of this manager or of another.
    mutating func dropOutdatedEvidence(after decision: State.Decision, in state: State)

    /// Precedes each look at whether an evaluation is due.
    mutating func completeEvidence(in state: State, isHistoryRead: Bool)

    /// The newest record that was heard; nil before the first.
    func newestHeard(in state: State) -> Position?

    /// How many nodes should send heartbeats, and how many of them have lately fallen silent.
    func census(of state: State, at time: Timestamp) -> (served: Int, silent: Int)

    /// Forgets all evidence, because the cluster goes to another manager.
    mutating func release()

    // MARK: The history

    /// - Parameter start: from when all heartbeats will be read; nil if the log has none.
    mutating func beginHistory(from start: Timestamp?, lastDecisionAt: Timestamp)

    /// The history is read.
    ///
    /// - Parameter summary: that of the last owner; nil if there is none.
    mutating func finishHistory(in state: State, summary: Summary?)

    /// Finds the nodes that count as up, but have no heartbeat in the history read so far. Without a time,
    /// the search ends.
    mutating func searchForUnheardNodes(in state: State, at time: Timestamp?)

    /// Whether a search has found nodes that are still unheard.
    var isSearching: Bool { get }

    // MARK: Summaries

    /// From when a new owner has to read the heartbeats; nil if the recent ones are enough.
    static func startOfEvidence(for state: State, given summary: Summary?) -> Timestamp?

    /// The summary for the next checkpoint; nil if none is needed.
    func summary(of state: State, at time: Timestamp, after previous: Summary?) -> Summary?

    /// The summaries of a checkpoint, by cluster.
    static func summaries(in checkpoint: Checkpoint) -> SortedMap<ClusterID, Summary>

    /// The value for `Checkpoint.summaries`.
    static func bytes(of summaries: SortedMap<ClusterID, Summary>) -> [UInt8]?
}

extension HeartbeatListener where Summary == Never {
    package static func startOfEvidence(for state: State, given summary: Never?) -> Timestamp? {
        nil
    }
    package func summary(of state: State, at time: Timestamp, after previous: Never?) -> Never? {
        nil
    }
    package static func summaries(in checkpoint: Checkpoint) -> SortedMap<ClusterID, Never> {
        SortedMap()
    }
    package static func bytes(of summaries: SortedMap<ClusterID, Never>) -> [UInt8]? { nil }
}

/// The circumstances in which a signal is read.
package struct Hearing: Sendable {
    /// False if the cluster has had this record, which is read again in a search.
    package var isNew: Bool
    package var isHistoryRead: Bool
    package var hasDecisionsInFlight: Bool
    /// The hash of the last accepted record.
    package var confirmedHead: Hash
}
