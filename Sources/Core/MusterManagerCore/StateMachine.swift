package import MusterChain
package import MusterFormat
package import MusterValues

/// The rules of one kind of cluster, with what a manager keeps in memory about one such cluster.
///
/// `DecisionLoop` does everything that all kinds have in common: it reads the log, appends decisions, finds
/// out whether they were accepted, and publishes the results. It asks a state machine what to decide.
///
/// A state machine never holds the state. Each call gets it, usually with the decisions in flight. What the
/// machine holds is volatile: what it has heard, and where an evaluation stands. A new manager rebuilds that
/// from the topic `heartbeats`.
package protocol StateMachine: HeartbeatListener {
    /// A fact or a request.
    associatedtype Input: Sendable

    /// A machine that has heard nothing yet.
    init()

    // MARK: Inputs

    /// Whether the input is a request, whose age can be judged only after the heartbeats are read.
    static func isRequest(_ input: Input) -> Bool

    /// Takes an input as evidence, before it is decided. Only the owner of the cluster does that.
    mutating func note(_ input: Input, _ heard: Heard, in state: State) -> Urge

    /// The decision about an input, and what has to be evaluated after it; nil if nothing follows.
    ///
    /// It changes nothing, and is `mutating` only so that the call does not copy the machine.
    ///
    /// - Parameter event: the input as a structured CloudEvent.
    mutating func decision(
        on input: Input, _ heard: Heard, event: [UInt8], in state: State, _ turn: Turn
    )
        -> (decision: State.Decision, then: Urge)?

    /// A small decision that covers the same input as one that is too large for the log. It refuses a request.
    static func substitute(for decision: State.Decision, on input: Input, because reason: String)
        -> State.Decision

    // MARK: Evaluations

    /// Begins to look for what the time or the evidence calls for. That includes the rest of an unfinished
    /// evaluation.
    ///
    /// - Parameter deadline: the one that the last evaluation has found.
    mutating func beginEvaluation(
        of state: State, _ urge: Urge, _ sight: SightChange?, at time: Timestamp,
        deadline: Timestamp?)

    /// The next decision of the evaluation; nil at its end.
    mutating func nextDecision(in state: State, _ turn: Turn) -> State.Decision?

    /// The last result of `nextDecision` is on its way to the journal, and in the state.
    mutating func noteAppended(_ decision: State.Decision)

    /// When the cluster has to be evaluated again without an input, as far as the evaluation has come.
    func deadline(in state: State) -> Timestamp?

    // MARK: Results

    /// The record of a node for the topic `members`; nil if the state does not have the node.
    ///
    /// - Parameter listener: a number that changes when a manager knows none of the node's earlier reports.
    func view(of node: NodeID, in state: State, listener: UInt64?, correlation: String) -> View?

    /// The nodes whose views have changed by what was heard, without a decision.
    mutating func nodesWithNewViews(in state: State, at time: Timestamp, now: Duration) -> [NodeID]

    /// This manager begins to publish the results of the cluster, and knows none of the earlier views.
    mutating func beginPublishing()

    /// Tells that the log has all commands of the accepted decisions, except for these.
    mutating func notePublished(in state: State, except unacknowledged: Set<CommandID>) -> Urge
}

extension StateMachine {
    package mutating func note(_ input: Input, _ heard: Heard, in state: State) -> Urge { .none }

    package mutating func nodesWithNewViews(in state: State, at time: Timestamp, now: Duration)
        -> [NodeID]
    { [] }

    package mutating func beginPublishing() {}

    package mutating func notePublished(in state: State, except unacknowledged: Set<CommandID>)
        -> Urge
    { .none }
}

/// How much of a cluster has to be evaluated.
package enum Urge: Comparable, Sendable {
    case none
    /// The state machine knows which part.
    case partial
    /// Also what has waited: for its deadline, for a proof that the log works, or for its turn.
    case timed
    case full
}

/// The circumstances of one decision.
package struct Turn: Sendable {
    /// The time of the decision; never before the previous one.
    package var at: Timestamp
    /// The present time of the log, as the manager knows it.
    package var clock: Timestamp
    package var proof: LogProof
    package var manager: ManagerIdentity
    /// See `ManagerSettings`.
    package var allowsShortRemovalDelay: Bool
}

/// What a cluster has yet to record about the manager. See `BlindnessDetector`.
package enum SightChange: Hashable, Sendable {
    case blinded(Blindness)
    case sighted

    /// Nil if the manager is not blind.
    package var blindness: Blindness? { if case .blinded(let why) = self { why } else { nil } }
}

/// A record for the topic `members`.
package struct View: Sendable {
    package var record: OutgoingRecord
    /// The number of its parts. Large views are published less often.
    package var parts: Int

    package init(_ record: OutgoingRecord, parts: Int = 0) {
        self.record = record
        self.parts = parts
    }
}
