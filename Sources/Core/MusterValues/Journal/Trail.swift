/// The sequence numbers of the newest decisions about a subject, oldest first. `muster why` starts
/// from them.
@usableFromInline
package struct Trail: Hashable, Sendable {
    package private(set) var sequences: [SequenceNumber]

    /// How many are kept.
    package static let countMax = 64

    package init(sequences: [SequenceNumber] = []) { self.sequences = sequences }

    package mutating func append(_ sequence: SequenceNumber) {
        if sequences.last == sequence { return }
        if sequences.count == Self.countMax { sequences.removeFirst() }
        sequences.append(sequence)
    }
}
