import CSQLite
import Glibc
import MusterLog

extension LogFile {
    /// Converts an error of the database to the error for the user of the log.
    ///
    /// - Parameters:
    ///   - code: SQLite's extended result code.
    ///   - errno: the system's error code that caused it; 0 if there is none.
    func describe(_ code: Int32, _ message: String, errno: Int32) -> LogError {
        let reason = errno == 0 ? message : "\(message) (\(String(cString: strerror(errno))))"
        switch code & 0xFF {
        case SQLITE_BUSY, SQLITE_LOCKED, SQLITE_PROTOCOL: return busy
        case SQLITE_FULL: return .full(log: url, reason: reason)
        case SQLITE_IOERR where errno == ENOSPC || errno == EDQUOT:
            return .full(log: url, reason: reason)
        case SQLITE_CORRUPT: return .damaged(log: url, reason: reason)
        case SQLITE_NOTADB:
            return .notALog(log: url, reason: "it is not a SQLite database, or it is encrypted")
        case SQLITE_PERM, SQLITE_AUTH, SQLITE_READONLY:
            return .permission(log: url, reason: reason)
        case SQLITE_CANTOPEN: return openingError(reason, errno)
        case SQLITE_IOERR where 18...21 ~= code >> 8:
            return .unsafePlace(log: url, reason: "SQLite cannot share memory there: \(reason)")
        case SQLITE_IOERR where isDirectory: return .notALog(log: url, reason: "it is a directory")
        default: return .unavailable(log: url, reason: reason)
        }
    }

    var busy: LogError {
        let limit = options.patience.components.seconds
        return .unavailable(log: url, reason: "another process has kept it locked for \(limit) s")
    }

    private var isDirectory: Bool {
        var status = stat()
        return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFDIR
    }

    private func openingError(_ reason: String, _ code: Int32) -> LogError {
        var status = stat()
        let directory = directory
        if stat(path, &status) == 0 {
            if isDirectory { return .notALog(log: url, reason: "it is a directory") }
            return accessError(path, R_OK, "it cannot be read")
                ?? accessError(path, W_OK, "\(path) cannot be written")
                ?? accessError(directory, W_OK, "\(directory) cannot be written")
                ?? .permission(log: url, reason: reason)
        }
        if errno != ENOENT && errno != ENOTDIR { return .permission(log: url, reason: reason) }
        if stat(directory, &status) != 0 {
            return .missing(
                log: url, reason: "there is no directory \(directory); create it or check the path")
        }
        if code == ENOENT {
            return .missing(
                log: url,
                reason: "there is no such file; check the path, or start a manager, which creates "
                    + "the file")
        }
        return .permission(log: url, reason: reason)
    }

    /// The error if the file does not exist and its directory is not writable; nil otherwise.
    var creationError: LogError? {
        var status = stat()
        guard stat(path, &status) != 0, stat(directory, &status) == 0 else { return nil }
        return accessError(directory, W_OK, "\(directory) cannot be written")
    }

    /// The error if this process lacks an access right to a path; nil otherwise.
    private func accessError(_ place: String, _ mode: Int32, _ what: String) -> LogError? {
        if access(place, mode) == 0 { return nil }
        let cause = String(cString: strerror(errno))
        return .permission(log: url, reason: "\(what) (\(cause))")
    }

    private var directory: String { Self.directory(of: path) }

    static func directory(of path: String) -> String {
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }
}
