import MusterLog
import MusterRuntime
import MusterValues

/// A member of a group whose members share the journal partitions. Each member has a row in the
/// table `leases`.
///
/// While a group has several members, each renews its row three times per lease and deletes
/// expired rows. All members compute the same shares from the remaining rows. A member that leaves
/// deletes its row, and the others notice this at their next check. The shares are only advice, so
/// these commits do not wait for the disk.
final class LeaseThread: Sendable {
    private let file: LogFile
    private let member: LeaseRows.Member
    private let stream: AsyncStream<Set<Int32>>.Continuation
    private let bell = WakePipe()
    private let leaving = Latch()
    private let ended = Latch()

    /// The time between two checks. Watching the file instead would wake the thread for each heartbeat.
    private static let pause = Duration.milliseconds(200)
    /// The time before the file is opened again after an error.
    private static let errorPause = Duration.milliseconds(500)

    /// - Parameter stream: gets the partitions of the member after each change.
    init(
        _ file: LogFile, _ member: LeaseRows.Member, _ stream: AsyncStream<Set<Int32>>.Continuation
    ) {
        self.file = file
        self.member = member
        self.stream = stream
    }

    func start() {
        stream.onTermination = { [self] _ in leave() }
        BlockingThread.start { [self] in run() }
    }

    var hasEnded: Bool { ended.isOpen }

    /// Leaves the group, and returns when the thread has ended. If an error prevents deleting the
    /// member's row, the row expires.
    func end() async {
        leave()
        stream.finish()
        await ended.wait()
    }

    private func leave() {
        leaving.open()
        bell.ring()
    }

    private func run() {
        var rows: LeaseRows?
        var last: Set<Int32>?
        while true {
            let isLeaving = leaving.isOpen
            do throws(LogError) {
                if rows == nil {
                    rows = LeaseRows(try file.openForWriting(.checkpoints), member)
                }
                if isLeaving {
                    try rows?.delete()
                } else if let owned = try rows?.share(), owned != last {
                    last = owned
                    stream.yield(owned)
                }
            } catch {
                // The shares are only advice. They stay the same, and the next round tries again.
                rows = nil
            }
            if isLeaving { break }
            bell.wait(atMost: rows == nil ? Self.errorPause : min(Self.pause, member.lease / 3))
        }
        // The file is closed before anyone learns that the thread has ended.
        rows = nil
        ended.open()
    }
}
