/// Why the journal cannot be used at all.
package enum JournalFailure: Error, Hashable, Sendable {
    /// A partition holds decisions and no header before them, or its start was deleted.
    case noHeader(Int32)
    case badHeader(Int32, String)
    /// A partition is empty although other topics contain results of its decisions.
    case lost(Int32)
    /// A restore has not written all records of a partition.
    case halfRestored(Int32)
    /// Two partitions say different things.
    case headersDiffer(Int32)
}

extension JournalFailure: CustomStringConvertible {
    package var description: String {
        switch self {
        case .noHeader(let partition):
            "journal partition \(partition) has no header before its decisions: its start is gone or "
                + "it is no journal; add its later decisions to a backup that has the start, with "
                + "`muster backup FILE`, and restore that to a new log"
        case .lost(let partition):
            "journal partition \(partition) is empty, but the topics beside it hold what was decided "
                + "from it: it was deleted or made anew; restore it from a copy with `muster restore FILE`, or "
                + "begin another log and adopt the clusters"
        case .halfRestored(let partition):
            "journal partition \(partition) is half restored; wait until the restore has ended, "
                + "or run it again"
        case .badHeader(let partition, let reason):
            "the header of journal partition \(partition) cannot be read: \(reason); use the "
                + "version of Muster that made this log"
        case .headersDiffer(let partition):
            "the header of journal partition \(partition) differs from that of another partition: "
                + "the topic was put together from two logs; restore it"
        }
    }
}
