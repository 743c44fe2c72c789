package import MusterFormat
import MusterLog
package import MusterValues

/// The headers that were read of a journal's partitions. They all have to say the same.
package struct PartitionHeaders: Sendable {
    /// Nil before the first one.
    package private(set) var header: JournalHeader?
    /// The hash of each partition's header, which the first record of a cluster extends.
    package private(set) var hashes = SortedMap<Int32, Hash>()

    package init() {}

    /// - Returns: the hash of the header.
    @discardableResult
    package mutating func take(_ value: [UInt8], of partition: Int32) throws(JournalFailure) -> Hash
    {
        let found: JournalHeader
        do {
            found = try JournalHeader(value, reader: JSONReader())
        } catch {
            throw .badHeader(partition, "\(error)")
        }
        if let header, header != found { throw .headersDiffer(partition) }
        header = found
        let hash = SHA256.hash(of: value)
        hashes[partition] = hash
        return hash
    }
}
