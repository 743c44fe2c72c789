import MusterAgent
package import MusterModel
import MusterViews

/// Why nothing may be written to a log, as far as a reader can know it.
///
/// A manager that cannot write leaves the same log as one that does not run. Only a full disk of a
/// SQLite log can be seen from outside, because its readers are on the same machine.
package struct LogWriting {
    private let url: String
    /// The free bytes on the file system of the log; nil if they are not known.
    private let free: UInt64?

    /// With less space, SQLite may be unable to extend its files.
    private static let freeMin: UInt64 = 1 << 20
    private static let scheme = "sqlite:"

    package init(url: String, free: UInt64?) {
        self.url = url
        self.free = free
    }

    /// Measures the free space, if the log is a file.
    init(url: String) {
        let path = url.hasPrefix(Self.scheme) ? String(url.dropFirst(Self.scheme.count)) : nil
        self.init(url: url, free: path.flatMap { DiskSpace(of: $0)?.free })
    }

    /// The sentence about a full disk; nil if it is not known to be full.
    package var fullDisk: String? {
        guard let free, free < Self.freeMin else { return nil }
        return "the disk of the log \(url) is full, so managers and agents cannot write to it; "
            + "free some space, and those that run continue by themselves"
    }

    /// The sentence about managers that have not reported since this moment.
    package func silence(since moment: Timestamp) -> String {
        let known = "no manager has reported since \(Messages.moment(moment))"
        if fullDisk != nil { return known + "; while the disk is full, one may run nevertheless" }
        return known + ", so no decisions are made: either none runs, or it cannot write to the "
            + "log; start one with `muster manager`, or read the output of the one that runs; "
            + "`muster doctor --write` tries to write"
    }
}
