import Glibc
package import MusterRuntime

/// The interface to the process: at first one without files, whose output nobody reads.
package struct ProcessContext: Sendable {
    /// The arguments.
    package var words: [String]
    package var environment: [String: String] = [:]
    package var outputIsTerminal = false
    package var errorIsTerminal = false
    /// The terminal's width in cells, for prose.
    package var width = 80
    /// The maximum width of tables; nil if it is unknown.
    package var tableWidth: Int?
    /// The wall clock: milliseconds since 1970.
    package var now: @Sendable () -> Int64 = SystemClock.wallMilliseconds
    /// Reads a file, or standard input for `-`, up to 256 KiB and one byte.
    package var readFile: @Sendable (String) throws(FileProblem) -> [UInt8] = {
        _ throws(FileProblem) in throw .missing
    }
    package var writeOutput: @Sendable (String) throws(OutputProblem) -> Void = { _ in }
    /// Writes to standard error and ignores errors.
    package var writeError: @Sendable (String) -> Void = { _ in }
    /// Replaces a file, and creates its folders.
    package var writeFile: @Sendable (_ path: String, _ text: String) throws(FileProblem) -> Void =
        {
            _, _ throws(FileProblem) in throw .notPermitted
        }

    /// The signals that a command may handle; none if it runs within another program.
    package var stopSignals: [StopSignal] = []

    /// False if the caller passes all settings as options.
    package var readsConfigurationFiles = true

    /// Receives results instead of standard output; nil: they are printed.
    package var takeResult: (@Sendable (ResultValue) -> Void)?

    /// The rows that a result has.
    package var rows = RowWindow.all

    package init(words: [String]) { self.words = words }

    /// Prints a message on standard error.
    package func note(_ text: EscapedText) { writeError(text.text + "\n") }

    /// Reads a file that the user has named.
    package func read(_ path: String) throws(CommandError) -> [UInt8] {
        do {
            return try readFile(path)
        } catch {
            throw error.commandError(path)
        }
    }

    /// Replaces a file, and creates its folders.
    package func write(_ text: String, to path: String) throws(CommandError) {
        do {
            try writeFile(path, text)
        } catch {
            throw error.commandError(path)
        }
    }
}

/// An error of standard output.
package enum OutputProblem: Error, Equatable {
    /// The reader is gone, as in `muster log | head`. This is no failure.
    case readerGone
    /// With the message of the system.
    case failed(String)
}

/// An error of a file.
package enum FileProblem: Error, Equatable {
    case missing
    case notPermitted
    /// With the message of the system.
    case failed(String)

    /// Why the last call of the system has failed.
    package static var ofSystem: FileProblem { FileProblem(code: errno) }

    /// - Parameter code: a value of `errno`.
    init(code: Int32) {
        self =
            switch code {
            case ENOENT: .missing
            case EACCES, EPERM: .notPermitted
            default: .failed(String(cString: strerror(code)))
            }
    }

    /// Converts the error for a command.
    package func commandError(_ path: String) -> CommandError {
        switch self {
        case .missing: .usage("the file \(path) does not exist")
        case .notPermitted: CommandError(.notPermitted, "no permission to use the file \(path)")
        case .failed(let reason): CommandError(.failed, "the file \(path): \(reason)")
        }
    }
}
