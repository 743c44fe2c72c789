import MusterJournal
package import MusterLog
internal import MusterLogChoice
import MusterModel
package import MusterRuntime
internal import MusterWire

/// A manager maintains the membership of every cluster whose events are in its log.
///
/// Any number of managers may run on one log. `run()` works until its task is cancelled. It then
/// reads back what is in flight, writes a checkpoint and releases its partitions.
///
/// ```swift
/// let manager = try await Manager(log: "sqlite:muster.db")
/// try await manager.run()
/// ```
public struct Manager: Sendable {
    let log: any EventLog
    let options: ManagerOptions
    let logger: Logger
    /// Nil until the manager works or has ended.
    let readiness = Watched<Result<Void, any Error>?>(nil)
    /// The URL with which clients open this manager's log. For `memory:`, it works only within this process.
    public private(set) var logURL: String

    /// Opens a log and prepares a manager. Missing topics and a missing journal are created.
    ///
    /// - Parameter log: a URL, for example `sqlite:muster.db`.
    /// - Throws: an error that describes what is wrong with the log.
    public init(log url: String) async throws {
        try await self.init(log: url, options: Options())
    }

    /// The same with options.
    public init(log url: String, options: Options) async throws {
        let checked = try ManagerOptions(options)
        let log = try await LogChoice.open(url, for: .write)
        self.init(
            log: log, options: checked,
            logger: Logger(sink: options.logSink.map(LogSink.init) ?? .standardError))
        logURL = MemoryLogs.share(log) ?? url
    }

    /// A manager on a log that is already open. `run` closes the log at the end.
    package init(log: any EventLog, options: ManagerOptions, logger: Logger) {
        self.log = log
        self.options = options
        self.logger = logger
        logURL = log.url
    }

    /// Waits until `run()` has created and read the journal, so that clients can use the log.
    ///
    /// ```swift
    /// let managing = Task { try await manager.run() }
    /// try await manager.waitUntilReady()
    /// let orders = try await Cluster("orders", log: manager.logURL)
    /// ```
    ///
    /// - Throws: the error with which `run()` has ended, or `CancellationError`.
    public func waitUntilReady() async throws {
        guard case let result?? = await readiness.first(where: { $0 != nil }) else {
            throw CancellationError()
        }
        try result.get()
    }

    /// Works until the task is cancelled.
    ///
    /// - Throws: an error that says why the manager cannot continue without a person, and errors of
    ///   the log.
    public func run() async throws {
        let request = StopRequest()
        // A separate task finishes the work after a cancellation. This call waits for it.
        let work = Task.detached {
            try await ManagerRun<ClusterInputs>(log: log, options: options, logger: logger)
                .work(onSession: { readiness.update { $0 = .success(()) } }, until: request)
        }
        try await withTaskCancellationHandler {
            let result = await work.result
            readiness.update { $0 = result.flatMap { .failure(CancellationError()) } }
            try result.get()
        } onCancel: {
            request.stop()
        }
    }
}
