package import MusterValues

/// Does a partition of `members` still end with this manager's records?
///
/// The owner knows the offsets of its appends. If the partition has fewer records than these, the topic was created again,
/// and has lost the views. If it has more, somebody else has written, perhaps an outdated view that arrived late.
/// Compaction would keep that one. In both cases the owner *refills* the partition: it publishes all views again.
///
/// Example: the last acknowledged view has offset 40, and the log then reports the end 0. All views are published again.
package struct MembersEnd: Sendable {
    /// The offsets that span the acknowledged views, which come in any order; nil before the first one.
    private var span: Range<Offset>?
    private var acknowledgedCount: UInt64 = 0
    /// The end of `span` at the previous report. A report can be older than the acknowledgements since then.
    private var endAtLastReport = Offset.zero
    /// How often the records of others have led to a refill at this position of the journal.
    private var refills: (count: Int, journal: Offset) = (0, .zero)

    /// Otherwise two idle owners would answer each other's refills forever.
    private static let refillsWithoutDecisionMax = 3

    package init() {}

    package mutating func noteAppended(at offset: Offset) {
        let known = span ?? offset..<offset
        span = min(known.lowerBound, offset)..<max(known.upperBound, offset.next)
        acknowledgedCount += 1
    }

    /// Takes a report of the partition's end. If the answer is true, the caller has to refill the partition.
    ///
    /// - Parameters:
    ///   - inFlight: the number of views without a result. They may be in the log already.
    ///   - journal: how far the journal partition is read.
    package mutating func needsRefill(endingAt end: Offset, inFlight: UInt64, journal: Offset)
        -> Bool
    {
        guard let own = span else { return false }
        let count = max(end, own.upperBound).value - own.lowerBound.value
        let hasLostRecords = end < endAtLastReport || count < acknowledgedCount
        endAtLastReport = own.upperBound
        if refills.journal != journal { refills = (0, journal) }
        if !hasLostRecords {
            guard count > acknowledgedCount + inFlight,
                refills.count < Self.refillsWithoutDecisionMax
            else { return false }
            refills.count += 1
        }
        (span, acknowledgedCount, endAtLastReport) = (nil, 0, .zero)
        return true
    }
}
