import MusterAPI
import MusterBackup
import MusterCommandLine
import MusterLog
import MusterLogChoice
import MusterModel
import MusterReading
import MusterRuntime

extension Invocation {
    /// Opens the log named by `--log`, and closes it after `body`.
    func withLog<Result>(
        for access: LogChoice.Access,
        _ body: (any EventLog) async throws -> Result
    ) async throws -> Result {
        do {
            if let shared = SharedLog.current { return try await body(try shared.log(for: access)) }
            let log = try await openLog(for: access)
            do {
                let result = try await body(log)
                await log.close()
                return result
            } catch {
                await log.close()
                throw error
            }
        } catch {
            throw CommandError.of(error)
        }
    }

    /// The path of the log; nil if it is no SQLite file.
    func logFile() throws -> String? {
        do {
            return try LogChoice.file(of: logURL())
        } catch {
            throw CommandError.of(error)
        }
    }

    private func logURL() throws(CommandError) -> String {
        let url = text(CommonOptions.log.name) ?? ""
        for option in [CommonOptions.kafka, CommonOptions.kafkaProperties]
        where !url.hasPrefix("kafka:") {
            guard case .line = configuration[option.name].origin else { continue }
            throw CommandError.usage(
                "--\(option.name) is only for logs on Kafka, not for \(url)",
                advice: "omit the option, or use --log kafka://HOST:PORT/PREFIX")
        }
        return url
    }

    /// Opens the log named by `--log`. The caller must close it.
    func openLog(for access: LogChoice.Access) async throws -> any EventLog {
        try await LogChoice.open(
            logURL(), for: access,
            kafka: KafkaClientChoice(
                properties: pairs(CommonOptions.kafka.name).map { ($0.key, $0.value) },
                file: text(CommonOptions.kafkaProperties.name), logger: logger),
            credential: text(CommonOptions.credential.name))
    }

    /// Whether `--file` names a copy of the log.
    var readsCopy: Bool { !configuration[CommonOptions.copies.name].values.isEmpty }

    /// Like `withHistory`, for an answer about the past. Afterwards it says which time the source
    /// covers, because only the reading shows whether the journal still has its start.
    ///
    /// - Parameter asked: the latest time that the question names. A warning says if it is not covered.
    func withPast<Result>(
        until asked: Timestamp? = nil, _ body: (any EventLog) async throws -> Result
    ) async throws -> Result {
        try await withHistory { log in
            var period = try await SourcePeriod(of: log, self)
            if asked != nil { try await period.endAtWaitingInputs(in: log, self) }
            if let warning = period.warning(about: asked) { output.note("warning: \(warning)") }
            let result = try await body(log)
            period.say(self)
            return result
        }
    }

    /// Opens the copies that `CommonOptions.copies` names. Without any, or for a command without
    /// that option, opens the log.
    func withHistory<Result>(_ body: (any EventLog) async throws -> Result) async throws -> Result {
        let copies = configuration[CommonOptions.copies.name].values
        if copies.isEmpty { return try await withLog(for: .read, body) }
        // Neither kind of copy has to be closed.
        if let backup = try await backup(among: copies) {
            return try await translating { try await body(backup) }
        }
        return try await translating { try await body(ExportedJournal.open(copies, self)) }
    }

    /// Turns the errors of logs and backups into those for an operator.
    func translating<Result>(_ body: () async throws -> Result) async throws -> Result {
        do {
            return try await body()
        } catch let error as BackupError {
            throw CommandError(error)
        } catch {
            throw CommandError.of(error)
        }
    }

    /// The backup that `--file` names; nil if the files are exports.
    func backup(among files: [String]) async throws -> BackupLog? {
        guard let path = files.first(where: BackupLog.isBackup) else { return nil }
        guard files.count == 1 else {
            throw CommandError.usage("\(path) is a complete backup", advice: "name no other file")
        }
        return try await translating { try await BackupLog.open(path) }
    }

    /// How many brokers store each record; nil: the usual number.
    ///
    /// - Throws: an error if it was given for a log without brokers.
    func replication() throws(CommandError) -> Int32? {
        let name = CommonOptions.replication.name
        let url = text(CommonOptions.log.name) ?? ""
        if case .line = configuration[name].origin, !url.hasPrefix("kafka:") {
            throw .usage(
                "--replication is only for logs on Kafka, not for \(url)",
                advice: "omit the option, or use --log kafka://HOST:PORT/PREFIX")
        }
        return number(name).map { Int32(clamping: $0) }
    }

    /// Opens an existing log for appending, so that a typing error does not create a new log.
    func withExistingLog<Result>(
        _ body: (any EventLog) async throws -> Result
    ) async throws -> Result {
        try await withLog(for: .publish, body)
    }

    /// A name from the command line.
    ///
    /// - Parameter what: the kind of object, for the error message.
    func name<Value: Name>(
        _ text: String, _ what: EscapedText, as type: Value.Type = Value.self
    ) throws(CommandError) -> Value {
        try Value.checked(text, what)
    }

    func name<Value: Name>(argument: String, _ what: EscapedText) throws(CommandError) -> Value {
        try name(self.argument(argument) ?? "", what)
    }

    func name<Value: Name>(option: String) throws(CommandError) -> Value? {
        guard let text = text(option) else { return nil }
        return try name(text, "--\(option)")
    }

    /// The number of an option in its own type; nil if the option is not set.
    func count<Value: Number>(option: String) -> Value? {
        number(option).map { Value(UInt64(clamping: $0)) }
    }

    func timestamp(_ option: String) -> Timestamp? {
        time(option).map { Timestamp(milliseconds: $0) }
    }

    /// The store id or boot id of an option.
    func identifier(_ option: String) throws(CommandError) -> Identifier? {
        guard let text = text(option) else { return nil }
        guard let identifier = Identifier(hex: text) else {
            throw .usage("--\(option) needs 32 hex digits in lower case, not \"\(text)\"")
        }
        return identifier
    }
}
