import Foundation
import MusterCommandLine
import MusterTableChecks
import Synchronization
import muster

extension Muster {
    /// The output of a command, which may be written from any thread.
    private final class Output: Sendable {
        let text = Mutex((out: "", err: ""))
    }

    /// Whether a condition of `eventually` is being checked. Its commands run in this process.
    @TaskLocal static var isPolling = false

    /// Runs a command within the test process. The start of a process costs more than most
    /// commands, so this is for preparations and for commands that are repeated many times.
    ///
    /// The command has no standard input. Logs and files of lines need absolute paths.
    ///
    /// - Parameter now: the time in milliseconds since 1970; nil: the real time.
    func runInProcess(_ words: [String], at now: Int64? = nil) async -> Run {
        let output = Output()
        var context = ProcessContext(words: words)
        context.environment = environment
        context.environment["MUSTER_LOG"] = url
        if let now { context.now = { now } }
        context.readFiles(in: folder)
        context.writeOutput = { text in output.text.withLock { $0.out += text } }
        context.writeError = { text in output.text.withLock { $0.err += text } }
        let code = await Table.program.run(context)
        return output.text.withLock {
            Run(words: words, status: code.rawValue, isSignal: false, out: $0.out, err: $0.err)
        }
    }

    /// The URL of the log that commands use.
    var url: String {
        environment["MUSTER_LOG"] ?? "sqlite:" + folder.appending(path: "muster.db").path()
    }
}
