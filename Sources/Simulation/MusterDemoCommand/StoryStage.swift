import Glibc
package import MusterCommandLine
package import MusterFleet
package import MusterLog
import MusterLogChoice
package import MusterManager
import MusterModel
import MusterReading
package import MusterRuntime
package import MusterViews
import Synchronization

/// Runs a demonstration: a new log with a manager, lines about events as they happen, and the state
/// at the end.
package struct StoryStage: Sendable {
    /// The manager has its own connection.
    package let log: any EventLog
    private let call: Invocation
    /// The start of the demonstration, in milliseconds since 1970.
    private let start: Int64
    /// Empty if the demonstration starts its own manager.
    private let manager: [Service]

    /// - Parameters:
    ///   - isManaged: whether a manager runs in this process.
    ///   - options: those of that manager.
    package init(
        _ call: Invocation, url: String, isManaged: Bool = true,
        options: ManagerOptions = ManagerOptions()
    ) async throws {
        var options = options
        options.allowsShortRemovalDelay = true
        options.version = call.program.version
        let managed = try await LogChoice.open(url, for: .write)
        try await JournalCreator(log: managed, partitions: options.partitions).createIfMissing()
        log = isManaged ? try await LogChoice.open(url, for: .write) : managed
        // The story itself tells who joins and leaves.
        let format = call.text(StandardOptions.logFormat.name).flatMap(Logger.Format.init) ?? .text
        let logger =
            call.logger.level == .notice ? Logger(level: .warning, format: format) : call.logger
        let own = Manager(log: managed, options: options, logger: logger)
        manager = isManaged ? [Service("manager") { try await own.run() }] : []
        start = call.context.now()
        self.call = call
    }

    package static let stay = CommandOption(
        flag: "stay", summary: "keep everything running after the demonstration")

    /// Whether everything continues to run after the demonstration.
    package var stays: Bool { call.flag(Self.stay.name) }

    /// Runs a demonstration and converts its errors.
    package static func run(_ body: () async throws -> Void) async throws -> ExitCode {
        do {
            try await body()
        } catch {
            throw CommandError.of(error)
        }
        return .ok
    }

    /// Runs the story beside the manager and the services, and stops them at its end, or with
    /// `--stay` when the command is stopped.
    ///
    /// - Parameters:
    ///   - staying: the note for `--stay`.
    ///   - onStop: is called first when the command is stopped.
    /// - Throws: errors of the story, and an error if it was stopped before its end.
    package func play(
        beside services: [Service] = [], staying: EscapedText,
        onStop: @escaping @Sendable () -> Void = {},
        _ story: @escaping @Sendable () async throws -> Void
    ) async throws {
        let isTold = Mutex(false)
        let last = Service("story") {
            try await story()
            isTold.withLock { $0 = true }
            guard stays else { return }
            call.output.note("\(staying); stop it with Ctrl-C")
            while true { try await Task.sleep(for: .seconds(3600)) }
        }
        do {
            try await Self.run(
                manager + services + [last], call, onStop: onStop, note: "; its log is \(log.url)"
            ) { isTold.withLock { $0 } }
        } catch {
            await log.close()
            throw error
        }
        await log.close()
    }

    /// Starts what the log needs. A signal stops it as it stops the story.
    package static func prepare(
        _ call: Invocation, onStop: @escaping @Sendable () -> Void,
        _ body: @escaping @Sendable () async throws -> Void
    ) async throws {
        try await run([Service("preparation", run: body)], call, onStop: onStop) { false }
    }

    /// - Parameter isOver: whether a signal after this moment is an ordinary end.
    private static func run(
        _ services: [Service], _ call: Invocation, onStop: @escaping @Sendable () -> Void,
        note: EscapedText = "", isOver: () -> Bool
    ) async throws {
        let request = StopRequest()
        request.observe { cause in
            if case .signal = cause { onStop() }
        }
        let run = ServiceRun(services, signals: StopSignal.allCases, logger: call.logger)
        var failure: (any Error)?
        do {
            try await run.run(stoppingOn: request)
        } catch {
            failure = error
        }
        // Errors after a stop are caused by it.
        if case .signal(let signal)? = request.cause, !isOver() {
            throw CommandError(
                ExitCode(rawValue: signal.exitCode) ?? .terminated,
                "the demonstration was stopped before its end\(note)")
        }
        if let failure { throw failure }
    }

    /// Prints a line of the story: on standard output for people, and on standard error if programs
    /// read the result.
    package func tell(_ line: StoryLine) { tell(line, label: nil) }

    /// - Parameter label: a word in a column before the subject.
    package func tell(_ line: StoryLine, label: String?) {
        let tenths = max(0, line.at.milliseconds - start) / 100
        let time = "\(tenths / 10).\(tenths % 10)"
        let padding = EscapedText(trusted: String(repeating: " ", count: max(0, 5 - time.count)))
        let column = label.map { $0 + String(repeating: " ", count: max(1, 10 - $0.count)) }
        let what = (label == nil && line.kind == .command ? "command " : "") + line.text
        let subject = line.subject.isEmpty ? "" : line.subject + ": "
        let text: EscapedText =
            line.subject == "story"
            ? "\(padding)\(time) s  -- \(line.text)"
            : "\(padding)\(time) s  \(column ?? "")\(subject)\(what)"
        switch call.output.form {
        case .table, .wide:
            // The demonstration continues if nobody reads its output.
            try? call.output.print(text)
        case .json, .jsonl, .yaml, .csv, .name: call.output.note(text)
        }
    }

    /// Prints the result after the lines of the story.
    package func show(_ result: some ResultObject) throws {
        if call.output.form == .table || call.output.form == .wide {
            try call.output.print("")
        }
        try call.show(result)
    }
}

/// The folder for the log and the data of a demonstration.
package enum DevFolder {
    /// Creates the folder and returns its path.
    ///
    /// - Parameter path: the folder; nil for a new temporary folder.
    package static func make(_ path: String?, _ context: ProcessContext) throws(CommandError)
        -> String
    {
        guard let path else {
            let base = context.environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
            let folder = base + "/muster-dev-" + String(UInt64.random(in: 0...(.max)), radix: 36)
            guard mkdir(folder, 0o700) == 0 else { throw failed(base) }
            return folder
        }
        if mkdir(path, 0o755) != 0, errno != EEXIST { throw failed(path) }
        if access(path + "/muster.db", F_OK) == 0 {
            throw CommandError.usage(
                "the folder \(path) already contains a log",
                advice: "name another --folder, because the demonstration needs a new log")
        }
        return path
    }

    private static func failed(_ path: String) -> CommandError {
        let problem: FileProblem =
            errno == EACCES ? .notPermitted : .failed(String(cString: strerror(errno)))
        return problem.commandError(path)
    }
}
