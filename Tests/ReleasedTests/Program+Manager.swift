import Foundation
import MusterLog
import MusterLogChoice
import MusterManager
import MusterReleases
import MusterRuntime
import MusterTools
import Synchronization

extension Program {
    /// Runs a manager during the body, and stops the manager afterwards.
    ///
    /// - Returns: the result of the body, and the log output of the manager.
    /// - Throws: the error that ended the manager, or the error of the body.
    func managed<Result: Sendable>(
        _ body: @escaping @Sendable () async throws -> Result
    ) async throws -> (Result, String) {
        let output = Output()
        let engine = try await LogChoice.open("sqlite:" + log.path(), for: .write)
        let logger = Logger(
            level: .warning, sink: LogSink { line in output.text.withLock { $0 += line + "\n" } })
        var options = ManagerOptions()
        options.checkpointInterval = .milliseconds(200)
        let manager = Manager(log: engine, options: options, logger: logger)
        return try await withThrowingTaskGroup(of: Result?.self) { tasks in
            tasks.addTask {
                try await manager.run()
                return nil
            }
            tasks.addTask { try await body() }
            // The manager ends first only because of an error, which this line throws.
            let result = try await tasks.next() ?? nil
            tasks.cancelAll()
            try await tasks.waitForAll()
            guard let result else { throw CancellationError() }
            return (result, output.text.withLock { $0 })
        }
    }

    /// Opens the log as its first writer since the boot, which gives the heartbeats a new file.
    func openAfterBoot() async throws {
        try await LogChoice.open("sqlite:" + log.path(), for: .write).close()
    }

    private final class Output: Sendable {
        let text = Mutex("")
    }

    /// Changes the file of the log directly.
    func change(_ statement: String) throws { _ = try sqlite(statement) }

    /// The result of a query, with one row on each line.
    func query(_ query: String) throws -> String { try sqlite(query) }

    /// The complete content of the log as SQL.
    func content() throws -> String { try sqlite(".dump") }

    private func sqlite(_ words: String) throws -> String {
        try Tool.text(of: ["sqlite3", "-bail", log.path(), words])
    }
}
