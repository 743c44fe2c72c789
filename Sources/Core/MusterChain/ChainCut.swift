internal import MusterFormat
package import MusterValues

/// Detects where the chain of a cluster is cut: a record is damaged or missing, so the following
/// ones extend nothing.
///
/// Void records are normal: a manager that loses a race leaves some. The first of them competes
/// with an accepted record, so its number is not above the head's; the others refer to its hash. If
/// a record beyond the head follows no such record, its predecessor is missing.
package struct ChainCut: Sendable {
    /// The first record beyond the head whose predecessor is missing; nil if there is none.
    package private(set) var offset: Offset?
    /// The hash of the newest void record that lost a race, or follows one that did.
    private var loser: Hash?

    mutating func note(
        _ envelope: JournalEnvelope, _ hash: Hash, at offset: Offset, head: Head
    ) {
        if envelope.sequence <= head.sequence || envelope.previous == loser {
            loser = hash
        } else if self.offset == nil {
            self.offset = offset
        }
    }
}
