import Foundation
import MusterCommandLine
import MusterTesting
import MusterTools
import Testing
import muster

/// The program as a user runs it: a process with arguments, a folder and an exit code.
struct Muster {
    /// How a run ended.
    struct Run {
        let words: [String]
        let status: Int32
        /// Whether a signal ended the process. Then `status` is the signal's number.
        let isSignal: Bool
        let out: String
        let err: String

        /// The standard output, parsed as JSON.
        func json() throws -> [String: Any] {
            try #require(!out.isEmpty, "\(words) ended with \(status): \(err)")
            let value = try JSONSerialization.jsonObject(with: Data(out.utf8))
            return try #require(value as? [String: Any], "\(words): \(out)")
        }

        var lines: [String] {
            out.split(separator: "\n").map(String.init)
        }
    }

    let folder: URL
    var environment: [String: String]
    /// The file that is run.
    var path = Muster.executable.path()

    /// The simulator of the same build.
    var simulator: Muster {
        Muster(folder: folder, environment: environment, path: path + "-simulate")
    }

    /// The program from the same build as the tests, in the folder of the test bundle.
    static let executable: URL = {
        let bundle = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
        return bundle.deletingLastPathComponent().appending(path: "muster")
    }()

    /// Runs the program, and waits for its end.
    @discardableResult
    func callAsFunction(
        _ words: String..., input: Data? = nil, environment: [String: String] = [:]
    ) async throws -> Run {
        try await run(words, input: input, environment: environment)
    }

    /// Gives requests and waits more time than their default: a busy machine may need it.
    func run(
        _ words: [String], input: Data? = nil, environment: [String: String] = [:]
    ) async throws -> Run {
        let command = Table.program.command(at: Array(words.prefix(1)))
        let isLimited = command?.options.contains { $0.name == "timeout" } ?? false
        var line = words
        if isLimited, !words.contains("--timeout") {
            line.insert(contentsOf: ["--timeout", "10m"], at: 1)
        }
        if Self.isPolling, input == nil, environment.isEmpty { return await runInProcess(line) }
        let process = try Running(line, self, environment: environment, input: input)
        return try await process.end()
    }

    /// Starts the program, and returns at once.
    func start(_ words: String..., environment: [String: String] = [:]) throws -> Running {
        try Running(words, self, environment: environment)
    }
}

/// A run of the program that may still be in progress.
final class Running {
    private let words: [String]
    private let process: Tool

    /// - Parameters:
    ///   - input: what the program reads from a pipe. Nil: the standard input is empty.
    ///   - program: a program that runs the program, with its arguments. Empty: it is run directly.
    init(
        _ words: [String], _ muster: Muster, environment: [String: String] = [:],
        input: Data? = nil, through program: [String] = []
    ) throws {
        self.words = words
        let pipe = input == nil ? [] : ["/bin/sh", "-c", #"/bin/cat | "$@""#, "sh"]
        process = try Tool(
            pipe + program + [muster.path] + words, in: muster.folder,
            environment: muster.environment.merging(environment) { $1 }, input: input ?? Data())
    }

    var out: String { process.out }
    var err: String { process.err }

    /// Waits until this text is in the standard output or the standard error.
    func until(_ what: String) async throws {
        try await eventually("\(words) says \(what)") {
            // A process that has ended says nothing more.
            let isOver = !process.isRunning
            if out.contains(what) || err.contains(what) { return true }
            try #require(!isOver, "\(words) ended without \(what): \(out) \(err)")
            return false
        }
    }

    func signal(_ number: Int32) {
        process.signal(number)
    }

    /// Sends a signal also to the processes that the program has started. Each run has its own
    /// process group.
    func signalGroup(_ number: Int32) {
        process.signal(number, toGroup: true)
    }

    /// Waits for the end. If it does not come, kills the process and fails.
    @discardableResult
    func end() async throws -> Muster.Run {
        let begin = ContinuousClock.now
        while process.isRunning, .now - begin < Duration.patience {
            let pause = min(.milliseconds(5) + (ContinuousClock.now - begin) / 8, .seconds(1) / 4)
            try await ContinuousClock().sleep(for: pause)
        }
        let isOver = !process.isRunning
        if !isOver { signal(SIGKILL) }
        let end = process.wait()
        try #require(isOver, "\(words) did not end within \(Duration.patience): \(out) \(err)")
        return Muster.Run(
            words: words, status: end.status, isSignal: end.isSignal, out: out, err: err)
    }
}

/// Waits until the condition is true. The commands in it run within the test process.
func eventually(_ what: String, _ isTrue: () async throws -> Bool) async throws {
    try await Muster.$isPolling.withValue(true) {
        try await MusterTesting.eventually(what, isTrue)
    }
}
