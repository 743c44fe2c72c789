internal import Glibc
internal import MusterRuntime

/// A process of a `ServerSupervisor`. If it ends again and again, the pauses before its starts grow.
struct SupervisedProcess {
    private let name: String
    private let logger: Logger
    private var id: pid_t?
    /// The process if it is no child, whose id may go to another one after its end.
    private var adopted: ProcessTable.Entry?
    private var started = ContinuousClock.now
    private var nextStart = ContinuousClock.now
    private var pause = Self.pauses.lowerBound
    /// When it was told to end; nil if it was not.
    private var told: ContinuousClock.Instant?
    /// Whether it starts again without a pause.
    private var isRestarting = false

    private static let pauses = Duration.milliseconds(500)...Duration.seconds(10)

    init(_ name: String, logger: Logger) {
        self.name = name
        self.logger = logger
    }

    var isRunning: Bool { id != nil }
    var isDue: Bool { id == nil && .now >= nextStart }

    /// It shares the output of this process, and gets signals only through it.
    ///
    /// - Parameter ignored: a signal that it ignores.
    mutating func start(_ launch: ServerSupervisor.Launch, ignoring ignored: Int32? = nil) {
        (started, told) = (.now, nil)
        do {
            id = try ChildProcess(
                launch.words, environment: launch.environment.map { "\($0)=\($1)" },
                streams: ChildProcess.ownStreams, in: .session, ignoring: ignored
            ).id
            logger.notice("\(name) is started", ["process": .number(Int64(id ?? 0))])
        } catch {
            logger.error("\(name) cannot be started: \(launch.words[0]): \(error)")
            rest()
        }
    }

    /// Takes over a process that an earlier supervisor has started.
    mutating func adopt(_ process: pid_t) {
        guard let entry = ProcessTable.Entry(of: process) else { return }
        (id, adopted, started, told) = (process, entry, .now, nil)
        logger.notice("\(name) runs already, and is adopted", ["process": .number(Int64(process))])
    }

    /// Kills it, so that it is due at once.
    mutating func restart() {
        (nextStart, pause) = (.now, Self.pauses.lowerBound)
        guard isRunning else { return }
        (told, isRestarting) = (.now, true)
        send(SIGKILL)
    }

    /// Puts the next start off, without a failure.
    mutating func postpone() { nextStart = .now + .seconds(1) }

    func send(_ signal: Int32) {
        if let id { kill(id, signal) }
    }

    /// Tells it to end. A call after the limit kills it.
    mutating func end(within limit: Duration?) {
        guard let told else {
            told = .now
            return send(SIGTERM)
        }
        if let limit, .now - told > limit { send(SIGKILL) }
    }

    /// Notes the end of a process, if it is this one.
    mutating func noteEnd(of process: pid_t, _ end: ProcessEnd) {
        if process == id { noteEnd(end.description) }
    }

    /// The system tells only a parent of the end of a process.
    mutating func noteEndIfAdopted() {
        guard let id, let adopted, ProcessTable.Entry(of: id)?.start != adopted.start else {
            return
        }
        noteEnd("has ended")
    }

    private mutating func noteEnd(_ how: String) {
        (id, adopted) = (nil, nil)
        logger.log(told == nil ? .warning : .notice, "\(name) \(how)")
        if !isRestarting { rest() }
        isRestarting = false
    }

    private mutating func rest() {
        if .now - started > .seconds(60) { pause = Self.pauses.lowerBound }
        (nextStart, pause) = (.now + pause, min(pause * 2, Self.pauses.upperBound))
    }
}
