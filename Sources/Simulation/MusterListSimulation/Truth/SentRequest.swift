package import MusterModel

/// A request that an operator has appended to the log.
package struct SentRequest: Sendable {
    /// The length of every hold and pause.
    static let claimLength = Duration.seconds(40)

    let id: String
    package let action: String
    /// Empty if the request is about the cluster.
    package let node: String
    /// The node after `--with`; nil unless it is a `replace`.
    let newcomer: String?
    /// Whether it has `--risk-protected`.
    package var acceptsLoss: Bool
    package let sent: Timestamp
    /// Nil until the journal is read at the end of the run.
    package var outcome: JournalAnswers.Outcome?

    /// Whether it tells a member to copy the data again.
    var discardsData: Bool { newcomer == node }
}
