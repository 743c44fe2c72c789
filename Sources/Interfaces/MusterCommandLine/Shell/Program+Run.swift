import MusterRuntime
import Synchronization

extension Program {
    /// Runs the command of the process and reports errors.
    package func run(_ context: ProcessContext) async -> ExitCode {
        do {
            return try await perform(context)
        } catch let error as CommandError {
            say(error, context)
            return error.exitCode
        } catch OutputProblem.readerGone {
            return .ok
        } catch OutputProblem.failed(let reason) {
            say(CommandError(.failed, "standard output: \(reason)"), context)
            return .failed
        } catch {
            say(CommandError(.failed, "\(String(describing: error))"), context)
            return .failed
        }
    }

    /// The same, for callers that handle errors.
    package func perform(_ context: ProcessContext) async throws -> ExitCode {
        if context.words.first == Completion.command {
            let completion = Completion(program: self, context: context)
            let words = Array(context.words.dropFirst())
            try context.writeOutput(await completion.reply(to: words))
            return .ok
        }
        let line = try LineParser.parse(context.words, by: self)
        let pages = HelpPages(program: self, width: context.width)
        let page: String
        switch line.mode {
        case .version: page = "\(name) \(version)\n"
        case .help: page = pages.help(at: line.path)
        case .run:
            if let command = line.command, let run = command.run {
                guard line.given[StandardOptions.output.name]?.last == "help" else {
                    return try await run(try invocation(of: command, line, context))
                }
                page = pages.shape(of: command, at: line.path)
            } else {
                page = pages.help(at: [])
            }
        }
        try context.writeOutput(page)
        return .ok
    }

    /// Calls the function of a command, and returns its results instead of printing them. The
    /// command has no terminal, no environment and no files.
    package func results(
        of input: CommandInput, rows: RowWindow = .all
    ) async throws -> (code: ExitCode, values: [ResultValue]) {
        let checked = try LineParser.check(input, by: self)
        guard checked.mode == .run, let command = checked.command, let run = command.run else {
            throw CommandError.usage("the command has no result")
        }
        let results = Mutex<[ResultValue]>([])
        var context = ProcessContext(words: [])
        context.readsConfigurationFiles = false
        context.rows = rows
        context.takeResult = { value in results.withLock { $0.append(value) } }
        let code = try await run(try invocation(of: command, checked, context))
        return (code, results.withLock { $0 })
    }

    private func invocation(
        of command: Command, _ line: ParsedLine, _ context: ProcessContext
    ) throws(CommandError) -> Invocation {
        let files =
            context.readsConfigurationFiles
            ? try ConfigurationSearch.files(for: self, line: line, context) : []
        let configuration = try Configuration(
            options: command.options + options, line: line, environment: context.environment,
            variablePrefix: variablePrefix, files: files)
        func value(_ option: CommandOption) -> String {
            configuration[option.name].values.last ?? ""
        }
        guard let form = Output.Form(rawValue: value(StandardOptions.output)) else {
            throw .usage("--output \"help\" is only possible on the command line")
        }
        let output = Output(
            form: form,
            hasColor: Output.decideColor(
                value(StandardOptions.color), environment: context.environment,
                isTerminal: context.outputIsTerminal),
            timeFormat: configuration[StandardOptions.timeFormat.name].origin == .builtIn
                ? nil : .init(rawValue: value(StandardOptions.timeFormat)),
            context: context, csv: form == .csv ? command.csv : nil)
        for option in command.options where option.kind == .time {
            let text = configuration[option.name].values.last
            if let said = text.flatMap({ TimeText.assumption($0, now: context.now()) }) {
                output.note(said)
            }
        }
        let logger = Logger(
            level: LogLevel(rawValue: value(StandardOptions.logLevel)) ?? .notice,
            format: .init(rawValue: value(StandardOptions.logFormat)) ?? .text,
            sink: LogSink { context.writeError($0 + "\n") }, now: context.now)
        return Invocation(
            program: self, command: command, path: line.path, configuration: configuration,
            output: output, logger: logger, context: context, line: line, files: files)
    }

    private func say(_ error: CommandError, _ context: ProcessContext) {
        let isRed = Output.decideColor(
            nil, environment: context.environment, isTerminal: context.errorIsTerminal)
        let head = isRed ? Tone.bad.paint(name + ":") : name + ":"
        context.writeError(head + " " + error.description + "\n")
    }
}
