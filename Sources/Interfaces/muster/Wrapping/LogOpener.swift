import MusterCommandLine
import MusterLog
import MusterLogChoice
import MusterReading
import MusterRuntime
import Synchronization

/// Opens the log of a wrapper, as often as necessary.
///
/// The first attempt begins before the program. It shows a mistake in the options, while an outage delays nothing for long.
final class LogOpener: Sendable {
    private let call: Invocation
    /// Nil once the node has taken it.
    private let firstAttempt: Mutex<Task<any EventLog, any Error>?>

    private static let patience = Duration.seconds(1)

    /// - Throws: an error that only other options can mend.
    init(_ call: Invocation) async throws(CommandError) {
        let failures = Mailbox<CommandError?>()
        let attempt = Task {
            do {
                let log = try await call.openLog(for: .publish)
                failures.send(nil)
                return log
            } catch {
                failures.send(CommandError.of(error) as? CommandError)
                throw error
            }
        }
        self.call = call
        firstAttempt = Mutex(attempt)
        guard case let failure?? = await failures.next(until: .now + Self.patience).first else {
            return
        }
        if call.configuration[CommonOptions.log.name].origin == .builtIn {
            throw CommandError(
                failure.exitCode, failure.message,
                advice: "name the log of the manager with --log or MUSTER_LOG")
        }
        if failure.exitCode == .usage || failure.exitCode == .notPermitted { throw failure }
    }

    func open() async throws -> any EventLog {
        if let attempt = firstAttempt.withLock({ $0.take() }) { return try await attempt.value }
        return try await call.openLog(for: .publish)
    }
}
