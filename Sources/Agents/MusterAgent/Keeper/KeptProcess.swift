internal import Glibc
internal import MusterRuntime

/// A child of a `Keeper`. If it ends again and again, the pauses before its starts grow.
struct KeptProcess {
    private let name: String
    private let logger: Logger
    private var id: pid_t?
    private var started = ContinuousClock.now
    private var nextStart = ContinuousClock.now
    private var pause = Self.pauses.lowerBound
    /// When it was told to end; nil if it was not.
    private var told: ContinuousClock.Instant?

    private static let pauses = Duration.milliseconds(500)...Duration.seconds(10)

    init(_ name: String, logger: Logger) {
        self.name = name
        self.logger = logger
    }

    var isRunning: Bool { id != nil }
    var isDue: Bool { id == nil && .now >= nextStart }

    /// It shares the output of this process, and gets signals only through it.
    mutating func start(_ launch: Keeper.Launch) {
        (started, told) = (.now, nil)
        do {
            id = try ChildProcess.start(
                launch.words, environment: launch.environment.map { "\($0)=\($1)" },
                streams: (STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO), in: .session)
            logger.notice("\(name) is started", ["process": .number(Int64(id ?? 0))])
        } catch {
            logger.error("\(name) cannot be started: \(launch.words[0]): \(error)")
            rest()
        }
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
    mutating func noteEnd(of process: pid_t, status: Int32) {
        guard process == id else { return }
        id = nil
        let (signal, code) = (status & 0x7F, status >> 8 & 0xFF)
        let how = signal == 0 ? "with exit code \(code)" : "by signal \(signal)"
        logger.log(told == nil ? .warning : .notice, "\(name) has ended \(how)")
        rest()
    }

    private mutating func rest() {
        if .now - started > .seconds(60) { pause = Self.pauses.lowerBound }
        (nextStart, pause) = (.now + pause, min(pause * 2, Self.pauses.upperBound))
    }
}
