/// The id of a command, derived from its decision. If the log loses a decision and another one
/// takes its place, the id is different.
///
/// Written as `SEQ:INDEX:PREFIX`, with the prefix as 16 hex digits. Unique within its cluster.
package struct CommandID: Hashable, Comparable, Sendable, CustomStringConvertible {
    package var sequence: SequenceNumber
    /// The index of the command's event in the decision.
    package var index: UInt32
    /// The first eight bytes of the decision's hash.
    package var prefix: UInt64

    package init(sequence: SequenceNumber, index: UInt32, prefix: UInt64) {
        self.sequence = sequence
        self.index = index
        self.prefix = prefix
    }

    /// The id of the command in an event of the decision with this number and hash.
    package init(event index: Int, ofDecision head: Head) {
        self.init(sequence: head.sequence, index: UInt32(index), prefix: head.hash.words.0)
    }

    package static func < (left: Self, right: Self) -> Bool {
        (left.sequence.value, left.index, left.prefix)
            < (right.sequence.value, right.index, right.prefix)
    }

    package var description: String { "\(sequence):\(index):\(Hash.hex(prefix))" }

    /// Parses the text form; nil if it is not valid.
    package init?(text: String) {
        let parts = text.utf8.split(separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
            .map(Substring.init)
        guard parts.count == 3, parts[2].utf8.count == 16,
            let sequence = UInt64(parts[0]), let index = UInt32(parts[1]),
            let prefix = UInt64(parts[2], radix: 16)
        else { return nil }
        self.init(sequence: SequenceNumber(sequence), index: index, prefix: prefix)
        guard NameOrder.areEqual(description, text) else { return nil }
    }
}
