package import MusterJournal
package import MusterLog
internal import MusterLogChoice
package import MusterModel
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
        let work = Task.detached { try await self.work(until: request) }
        try await withTaskCancellationHandler {
            let result = await work.result
            readiness.update { $0 = result.flatMap { .failure(CancellationError()) } }
            try result.get()
        } onCancel: {
            request.stop()
        }
    }
}

/// How a manager is run.
package struct ManagerOptions: Sendable {
    /// The number of partitions of a new log.
    package var partitions: Int32 = 4
    /// How many brokers store each record of a new log; nil leaves this to the brokers.
    package var replication: Int32?
    /// The managers of one group divide the partitions among themselves.
    package var group = "muster"
    /// See `ManagerSettings`.
    package var allowsShortRemovalDelay = false
    package var checkpointInterval: Duration = .seconds(5)
    /// The version of the program that is recorded in the journal.
    package var version = Release.version
    /// Called when the journal has been read and work begins, also after it had to be read again.
    package var onReady: @Sendable () -> Void = {}
    /// Called after each round of the loop with its counters and the number of its partitions. It
    /// must return quickly.
    package var onTurn: @Sendable (LoopCounts, Int) -> Void = { _, _ in }
    /// Gets each judgement of the log. It must return quickly.
    package var onJudgement: @Sendable (LogJudgement) -> Void = { _ in }
    /// Called with the id of the journal once the journal is read. Returns a warning for this
    /// manager's `ManagerRecord`, or nil.
    package var warning: @Sendable (Identifier) -> String? = { _ in nil }
    /// Returns a further warning, which may come and go. Called twice a second.
    package var currentWarning: @Sendable () -> String? = { nil }
    /// Returns the text for `ManagerRecord.problem`; empty if there is no problem. Called twice a
    /// second.
    package var problem: @Sendable () -> String = { "" }
    /// Gets the live projection whenever `onTurn` is called.
    package var onProjection: (@Sendable (borrowing JournalReader) -> Void)?

    package init() {}
}

/// Why a manager stopped without being asked to.
package enum ManagerError: Error, Sendable {
    /// The manager cannot continue without a person. The text says what happened and what to do.
    case halted(String)
    /// The log failed permanently.
    case log(LogError)
}

extension ManagerError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .halted(let reason): reason
        case .log(.topicMissing(let log, let place)):
            "the topic \(place.topic.name) of the log \(log), or its partition \(place.partition), "
                + "was deleted while a manager worked on it; restore it, then restart the manager"
        case .log(let error): "\(error)"
        }
    }
}
