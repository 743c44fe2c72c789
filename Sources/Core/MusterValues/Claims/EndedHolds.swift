/// The holds, permits and drains of a node that have ended lately.
///
/// An agent may not know of an end yet, and still report the permit (rule 7.14).
package struct EndedHolds: Hashable, Sendable {
    /// The oldest first.
    package var all: [Entry] = []

    /// How many ends are remembered.
    package static let countMax = 64

    /// One hold, permit or drain.
    package struct Entry: Hashable, Sendable {
        /// Nil for a hold or a drain.
        package var permit: RequestID?
        /// Nil for a drain.
        package var owner: Principal?
        package var end: ClaimEnd

        package init(permit: RequestID?, owner: Principal?, end: ClaimEnd) {
            self.permit = permit
            self.owner = owner
            self.end = end
        }
    }

    package init() {}

    /// The entries of the last day, which is as long as a hold can last.
    package func recent(at now: Timestamp) -> [Entry] {
        all.filter { now - $0.end.at < Claim.lengthMax }
    }

    /// Notes an end, and forgets those that are too old or too many.
    package mutating func append(_ entry: Entry) {
        all = recent(at: entry.end.at).suffix(Self.countMax - 1) + [entry]
    }
}
