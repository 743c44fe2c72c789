package import MusterLog
package import MusterValues

/// Says how many records a restore writes to a journal partition. It is a header of the partition's
/// first record, so it is there before any decision, and it is no part of the hashed value.
package struct RestoreMark: Hashable, Sendable {
    /// The number of records, including the first one.
    package let count: UInt64
    /// Identifies the content of the backup.
    package let backup: Hash

    private static let name = Array("muster_restore".utf8)

    package init(count: UInt64, backup: Hash) {
        self.count = count
        self.backup = backup
    }

    /// The mark of a record; nil if it has none.
    package init?(of record: LogRecord) {
        guard let value = record.headers.first(where: { $0.name == Self.name })?.value else {
            return nil
        }
        let words = String(decoding: value, as: UTF8.self).split(separator: " ")
        guard words.count == 2, let count = UInt64(words[0]), let hash = Hash(hex: String(words[1]))
        else { return nil }
        self.init(count: count, backup: hash)
    }

    package var header: Header { Header(name: Self.name, value: Array("\(count) \(backup)".utf8)) }

    /// Whether a partition with these offsets has all records.
    package func isFulfilled(by offsets: Range<Offset>) -> Bool {
        offsets.upperBound.value - offsets.lowerBound.value >= count
    }
}
