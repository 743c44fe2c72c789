/// A request that waits for evidence which is about to come (rule 7.12).
package struct WaitingRequest: Hashable, Sendable {
    package var request: Request
    /// The correlation of its record, for the change that it starts.
    package var correlation: String
    /// When it began to wait. Reports from after this moment are newer than the request.
    package var since: Timestamp
    /// The end of its validity.
    package var until: Timestamp
    /// What it lacked at first.
    package var refusal: Refusal
    /// The decision with which it began to wait.
    package var sequence = SequenceNumber(0)
    /// The groups that its node listed then, and whose members nobody had reported; nil if the node
    /// had no groups at all.
    package var unreported: [GroupID]?
    /// The old type under which an earlier release has stored the request; nil for a present type. No rule reads it.
    package var oldType: String?

    /// How many requests of a cluster can wait. Further ones are refused at once.
    package static let countMax = 256

    package init(
        _ request: Request, correlation: String, since: Timestamp, until: Timestamp,
        refusal: Refusal
    ) {
        self.request = request
        self.correlation = correlation
        self.since = since
        self.until = until
        self.refusal = refusal
    }
}
