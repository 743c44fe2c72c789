import Glibc
import MusterRuntime
import MusterValues

/// Lets a thread wait until the log has changed or its bell rings.
///
/// A commit of this process rings directly. Commits of other processes are detected with inotify.
/// SQLite's own writes to the `-wal` file are too early a signal: the commit becomes visible later,
/// in shared memory, which inotify does not watch. Therefore every Muster writer sets the times of
/// the `-wal` file directly after its commit, and only such events are watched.
///
/// Every 200 ms the waiting thread also checks the log without an event. This finds the commits of
/// other programs, and of writers that died before they set the times. Without inotify it checks
/// every 10 ms.
///
/// Each node of a list waits for `members` and `commands`, which only managers write. Such a reader checks
/// every 2 s, and watches the `-wal` file alone. A commit of heartbeats sets the times of the `-shm` file
/// instead, so that it does not wake all nodes.
///
/// Thread: the one that waits.
final class ChangeWatch {
    private let bell: WakePipe
    private let walPath: String?
    private let changes: Int32
    /// What inotify watches. The number is negative if it watches nothing.
    private var watched: (path: String, number: Int32)?

    /// - Parameter walPath: nil watches nothing.
    init(_ bell: WakePipe, walPath: String?) {
        (self.bell, self.walPath) = (bell, walPath)
        changes = walPath == nil ? -1 : inotify_init1(Int32(IN_NONBLOCK) | Int32(IN_CLOEXEC))
    }

    deinit { if changes >= 0 { close(changes) } }

    /// Waits for a change, a ring or the limit. May return early without a reason.
    func wait(for positions: [Position], atMost limit: Duration) {
        let isOfNode = positions.allSatisfy { [.members, .commands].contains($0.partition.topic) }
        let path = walPath.map { isOfNode ? $0 : LogFile.directory(of: $0) }
        // The caller looks again, because a commit may have come before the new watch.
        if let path, path != watched?.path { return watch(path) }
        let isWatching = watched.map { $0.number >= 0 } ?? false
        let pollMax: Duration = .milliseconds(!isWatching ? 10 : isOfNode ? 2000 : 200)
        bell.wait(atMost: min(limit, pollMax), or: changes)
    }

    /// Tells waiting threads in other processes that a commit is visible.
    static func announce(walPath: String?, ofHeartbeats: Bool = false) {
        guard let walPath else { return }
        let path = ofHeartbeats ? String(walPath.dropLast("wal".count)) + "shm" : walPath
        // If the file is gone or its times cannot be set, the periodic check finds the commit.
        utimensat(AT_FDCWD, path, nil, 0)
    }

    private func watch(_ path: String) {
        if let watched { inotify_rm_watch(changes, watched.number) }
        watched = (path, inotify_add_watch(changes, path, UInt32(IN_ATTRIB)))
    }
}
