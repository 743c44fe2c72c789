internal import MusterRuntime
package import MusterValues

/// A time for which the journal itself says that it may lack decisions of a cluster.
package struct JournalGap: Hashable, Sendable {
    package let from: Timestamp
    package let until: Timestamp
    private let cause: String

    /// Nil if the decision records no such time.
    ///
    /// - Parameter previous: the time of the cluster's decision before it.
    package init?(recordedBy decision: some ChainedDecision, after previous: Timestamp) {
        guard let cause = decision.managerCause else { return nil }
        switch cause {
        case .recordsLost(let noticed):
            (from, until) = (previous, noticed)
            self.cause = "the journal had lost its newest records"
        case .restored(let taken, _):
            (from, until) = (taken, decision.at)
            self.cause = "the journal was restored from a backup"
        case .skipped:
            (from, until) = (previous, decision.at)
            self.cause = "a damaged record was skipped"
        case .unreadable, .inputsLost: return nil
        }
    }

    package var sentence: String {
        "\(cause), so decisions between \(RFC3339.text(milliseconds: from.milliseconds)) and "
            + "\(RFC3339.text(milliseconds: until.milliseconds)) may be missing"
    }
}
