internal import Glibc

/// Why a backup cannot be read, written or restored. Most cases begin with the path of the file.
package enum BackupError: Error, Hashable, Sendable {
    /// A call of the system failed with this `errno`.
    case system(String, Int32)
    case foreign(String)
    case newer(String)
    case cut(String)
    /// Nil if the place is unknown.
    case damaged(String, byte: Int?)
    /// Its first run has not ended.
    case unfinished(String)
    /// Another process writes it.
    case busy(String)
    /// It cannot be continued from this log.
    case diverged(String, reason: String)
    /// The log is not empty, or does not fit.
    case occupied(log: String, reason: String)
}

extension BackupError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .system(let path, let code): "the file \(path): \(String(cString: strerror(code)))"
        case .foreign(let path): "\(path) is not a backup of Muster; it was not changed"
        case .newer(let path):
            "the backup \(path) has a newer format; use a newer version of muster"
        case .cut(let path): "the end of the backup \(path) is missing; copy the file again"
        case .damaged(let path, let byte):
            "the backup \(path) is damaged\(byte.map { " after byte \($0)" } ?? ""); use another copy"
        case .unfinished(let path): "the backup \(path) was interrupted; write it again"
        case .busy(let path): "another process writes the backup \(path); wait until it has ended"
        case .diverged(let path, let reason):
            "the backup \(path) cannot be continued: \(reason); keep it, and name a new file"
        case .occupied(let log, let reason):
            "the backup cannot be restored to \(log): \(reason); name a new log, or stop the "
                + "managers, continue the backup from this one with `muster backup FILE`, and delete all "
                + "its topics"
        }
    }
}
