internal import MusterModel
internal import MusterRuntime
internal import Synchronization

/// Notices that the files of a running server are gone.
///
/// Such a server goes on with its open files, and answers like a healthy one. But it ends when it needs a new
/// file, and it cannot start again. So no majority may rely on it.
///
/// Only files that this agent has seen beside the same start of the server can be gone. Otherwise the
/// server may keep its data in a place that the agent does not know.
final class DataWatch: Sendable {
    private struct Look {
        let mark: NodeFolder.Mark
        let serverStart: UInt64?
        var at: Duration
        var hadData = false
        var isGone = false
    }

    /// How long a look at the files is used.
    private static let interval = Duration.seconds(2)

    /// Nil while no server works.
    private let last = Mutex<Look?>(nil)

    /// The problem if the data of the observed server is gone. It blocks while it reads the folder.
    func problem(of seen: NodeObservation, in folder: NodeFolder) -> NodeProblem? {
        guard folder.disk != nil, seen.showsWorkingServer else {
            last.withLock { $0 = nil }
            return nil
        }
        let (mark, now) = (folder.mark, Duration.nanoseconds(SystemClock.bootNanoseconds()))
        let earlier = last.withLock { $0 }.flatMap { look in
            look.mark == mark && look.serverStart == seen.serverStart ? look : nil
        }
        var look = earlier ?? Look(mark: mark, serverStart: seen.serverStart, at: now)
        // What cannot be read may be data.
        if earlier == nil || now - look.at >= Self.interval,
            let data = try? NodeFolder.serverData(folder.path, mark, folder.disk)
        {
            look.at = now
            look.hadData = look.hadData || !data.proved.isEmpty
            look.isGone = look.hadData && data.isBlank
        }
        last.withLock { [look] in $0 = look }
        guard look.isGone else { return nil }
        let permit = CommandText.forRepair(
            "permit", mark.identity.node, options: ["--wait"], of: mark.cluster)
        let release = CommandText.forRepair("release", mark.identity.node, of: mark.cluster)
        return NodeProblem(
            .corrupt, kind: "filesGone", about: [folder.path],
            "its server still runs, but the server's files in \(folder.path) are gone, so it cannot start again",
            advice:
                "if the files were only moved, put them back; otherwise run `\(permit)`, and stop the server only if that "
                + "command succeeds. After `\(release)`, the node can join again with the data of the others. If the others "
                + "cannot do without this server, take a backup from it while it runs")
    }
}
