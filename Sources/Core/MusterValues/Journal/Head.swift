/// The end of a cluster's chain, which the next record must extend.
@usableFromInline
package struct Head: Hashable, Sendable {
    package var sequence: SequenceNumber
    package var hash: Hash

    package init(sequence: SequenceNumber, hash: Hash) {
        self.sequence = sequence
        self.hash = hash
    }
}
