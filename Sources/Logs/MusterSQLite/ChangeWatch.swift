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
/// every 10 ms. Each node of a list waits for topics that only managers write, and checks those every 2 s.
///
/// Thread: the one that waits.
final class ChangeWatch {
    private let bell: WakePipe
    private let changes: Int32

    /// Watches the directory of `walPath`; nil: watches nothing.
    init(_ bell: WakePipe, walPath: String?) {
        self.bell = bell
        changes = ChangeWatch.watch(walPath)
    }

    deinit { if changes >= 0 { close(changes) } }

    /// Waits for a change, a ring or the limit. May return early without a reason.
    func wait(for positions: [Position], atMost limit: Duration) {
        let isOfNode = positions.allSatisfy { [.members, .commands].contains($0.partition.topic) }
        let pollMax: Duration = .milliseconds(changes < 0 ? 10 : isOfNode ? 2000 : 200)
        bell.wait(atMost: min(limit, pollMax), or: changes)
    }

    /// Tells waiting threads in other processes that a commit is visible.
    static func announce(walPath: String?) {
        // If the file is gone or its times cannot be set, the periodic check finds the commit.
        if let walPath { utimensat(AT_FDCWD, walPath, nil, 0) }
    }

    private static func watch(_ walPath: String?) -> Int32 {
        guard let walPath else { return -1 }
        let descriptor = inotify_init1(Int32(IN_NONBLOCK) | Int32(IN_CLOEXEC))
        if descriptor < 0 { return -1 }
        let directory = LogFile.directory(of: walPath)
        if inotify_add_watch(descriptor, directory, UInt32(IN_ATTRIB)) < 0 {
            close(descriptor)
            return -1
        }
        return descriptor
    }
}
