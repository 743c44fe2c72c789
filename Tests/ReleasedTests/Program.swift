import Foundation
import MusterCommandLine
import MusterTableChecks
import Synchronization
import muster

/// The program, which runs inside the test process on the log `muster.db` of a folder. A test can
/// set the current time.
struct Program: Sendable {
    let folder: URL
    /// The current time for commands in milliseconds since 1970; nil for the real time.
    var now: Int64?

    /// The result of a command.
    struct Run: Sendable {
        let code: Int32
        let out: String
        let err: String
    }

    /// The output of a command, which may be written from any thread.
    private final class Output: Sendable {
        let text = Mutex((out: "", err: ""))
    }

    var log: URL { folder.appending(path: "muster.db") }

    func callAsFunction(_ words: [String]) async -> Run {
        let output = Output()
        let code = await Table.program.run(context(words, output))
        return output.text.withLock { Run(code: code.rawValue, out: $0.out, err: $0.err) }
    }

    private func context(_ words: [String], _ output: Output) -> ProcessContext {
        let now = self.now
        var context = ProcessContext(words: words)
        context.environment = [
            "MUSTER_LOG": "sqlite:" + log.path(), "XDG_STATE_HOME": folder.path(),
        ]
        context.now = { now ?? Int64(Date.now.timeIntervalSince1970 * 1000) }
        context.readFiles(in: folder)
        context.writeOutput = { text in output.text.withLock { $0.out += text } }
        context.writeError = { text in output.text.withLock { $0.err += text } }
        return context
    }
}
