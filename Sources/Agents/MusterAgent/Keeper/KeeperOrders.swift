internal import Glibc
package import MusterModel
internal import MusterRuntime

/// What an agent tells its `Keeper`, by files in the data directory.
///
/// An order to start counts once, so a disk that is emptied later never starts as the old member. An
/// order to stop lasts for as long as the data, also after a restart.
///
/// A file is an order only if it begins with `heading`. No other file is obeyed, replaced or removed.
package struct KeeperOrders: ServerControl {
    private let folder: String
    private var variables: [String] = []

    private var start: String { folder + "/muster-start" }
    private var stop: String { folder + "/muster-stop" }
    /// The keeper gives `stop` this name when the server has ended.
    private var stopped: String { folder + "/muster-stopped" }

    private static let heading = Array("An order of Muster's agent for its server.\n".utf8)

    package init(in folder: String) { self.folder = folder }

    // MARK: The agent

    /// The keeper starts a server with data again.
    package var restartsServer: Bool { true }

    /// As `ServerControl` has it.
    package func with(_ variables: [String]) -> KeeperOrders {
        var other = self
        other.variables += variables
        return other
    }

    /// A keeper needs no hooks.
    package func missing(_ names: [String]) -> [NodeProblem] { [] }

    /// The keeper has checked the program at its own start.
    package func problemsAtStart(after seen: NodeObservation) async -> [NodeProblem] { [] }

    /// As `ServerControl` has it.
    package func carryOut(_ work: Work, progress: @escaping @Sendable (CopyProgress) -> Void) async
        -> CommandOutcome
    {
        switch work.command.action {
        case .startMember: await startServer()
        case .stopMember: await give(stop)
        default: .succeeded(detail: "")
        }
    }

    /// Lets the keeper start the server with the variables.
    package func startServer() async -> CommandOutcome { await give(start) }

    /// The same for a server that runs.
    package func restartServer() async -> CommandOutcome {
        let outcome = await give(stop)
        guard case .succeeded = outcome else { return outcome }
        return await give(start)
    }

    private func give(_ order: String) async -> CommandOutcome {
        do throws(LocalProblem) {
            try await BlockingThread.run { () throws(LocalProblem) in
                for path in [order, stopped]
                where try LocalFile.status(of: path) != nil && Self.content(of: path) == nil {
                    throw LocalProblem("\(path) is not a file of the agent; move it away")
                }
                let text = variables.joined(separator: "\0")
                _ = try LocalFile.replace(order, with: Self.heading + text.utf8)
            }
        } catch {
            return .failed(.failed, error.description)
        }
        let end = ContinuousClock.now + Keeper.stopLimit * 2
        while .now < end, !Task.isCancelled {
            if !LocalFile.exists(order) { return .succeeded(detail: "") }
            // The loop ends if the task was cancelled.
            try? await Task.sleep(for: .milliseconds(50))
        }
        Self.remove(order)
        return .unknown(detail: "the process that runs the server has not taken \(order)")
    }

    // MARK: The keeper

    /// Takes the order to start; nil if there is none.
    func takeStart() -> [String]? {
        // The agent reports an order that is not taken.
        guard let bytes = Self.content(of: start), Self.remove(start) else { return nil }
        return bytes.split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
    }

    var isToStop: Bool { Self.content(of: stop) != nil }
    var isStopped: Bool { Self.content(of: stopped) != nil }

    func confirmStop() {
        if isToStop, isStopped || !LocalFile.exists(stopped) { rename(stop, stopped) }
    }

    func forgetStop() { Self.remove(stopped) }

    // MARK: Files

    /// What follows the heading; nil if the file is no order.
    private static func content(of path: String) -> ArraySlice<UInt8>? {
        // What cannot be read is not proved to be an order.
        guard let bytes = try? LocalFile.read(path, first: 64 << 10), bytes.starts(with: heading)
        else { return nil }
        return bytes.dropFirst(heading.count)
    }

    @discardableResult
    private static func remove(_ path: String) -> Bool {
        content(of: path) != nil && unlink(path) == 0
    }
}
