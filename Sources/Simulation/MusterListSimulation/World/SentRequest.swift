package import MusterModel

/// A request that an operator has appended to the log.
package struct SentRequest: Sendable {
    /// The length of every hold and pause.
    static let claimLength = Duration.seconds(40)

    let id: String
    package let action: String
    /// Empty if the request is about the cluster.
    package let node: String
    /// Whether it has `--risk-protected`.
    package var acceptsLoss: Bool
    package let sent: Timestamp
    /// Nil until the journal is read at the end of the run.
    package var outcome: JournalAnswers.Outcome?
}
