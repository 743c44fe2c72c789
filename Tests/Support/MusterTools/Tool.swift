package import Foundation
import MusterRuntime
import Synchronization

/// Another program that a test or a benchmark runs. Each has its own process group.
///
/// Foundation's class for this learns of the end through a socket that other children inherit, and
/// through a run loop. With several threads it can wait for ever.
///
/// The streams are files without a name, so a program never waits for its reader.
package final class Tool: Sendable {
    /// How a program ended.
    package struct End: Sendable {
        /// The exit code, or the number of the signal.
        package let status: Int32
        package let isSignal: Bool
    }

    /// A program failed, or could not be started.
    package struct Failure: Error, CustomStringConvertible {
        package let description: String
    }

    /// Its process id.
    package let process: pid_t
    private let output: Stream
    private let errors: Stream
    private let ending = Mutex<End?>(nil)

    /// Starts a program from the PATH.
    ///
    /// - Parameter environment: all of its variables; nil: those of this process.
    package init(
        _ words: [String], in folder: URL? = nil, environment: [String: String]? = nil,
        input: Data = Data()
    ) throws {
        (output, errors) = (try Stream(), try Stream())
        let source = try Stream(input)
        process = try ChildProcess(
            ["/usr/bin/env", "--chdir", folder?.path(percentEncoded: false) ?? "."] + words,
            environment: (environment ?? ProcessInfo.processInfo.environment).map { "\($0)=\($1)" },
            streams: (.file(source.descriptor), .file(output.descriptor), .file(errors.descriptor)),
            in: .group
        ).id
        withExtendedLifetime(source) {}
    }

    /// A child that nobody waits for would hang the exit tests of Swift Testing in this process.
    deinit {
        guard ending.withLock({ $0 == nil }) else { return }
        Thread.detachNewThread { [process] in waitpid(process, nil, 0) }
    }

    /// Runs a program to its end.
    ///
    /// - Returns: its standard output.
    /// - Throws: `Failure` if the exit code is not 0.
    @discardableResult
    package static func run(_ words: [String], in folder: URL? = nil, input: Data = Data()) throws
        -> Data
    {
        let tool = try Tool(words, in: folder, input: input)
        let status = tool.wait().status
        guard status == 0 else {
            let said = (tool.out + tool.err).suffix(2000)
            throw Failure(description: "\(words) ended with \(status): \(said)")
        }
        return tool.output.content
    }

    /// The same for a program that prints text.
    package static func text(of words: [String]) throws -> String {
        String(decoding: try run(words), as: UTF8.self)
    }

    /// Its standard output so far.
    package var out: String { String(decoding: output.content, as: UTF8.self) }
    /// Its standard error so far.
    package var err: String { String(decoding: errors.content, as: UTF8.self) }

    package var isRunning: Bool { ending.withLock { collect(&$0) == nil } }

    /// Sends a signal, unless the program has ended.
    ///
    /// - Parameter toGroup: also to the processes that it has started.
    package func signal(_ number: Int32, toGroup: Bool = false) {
        ending.withLock { end in
            if collect(&end) == nil { kill(toGroup ? -process : process, number) }
        }
    }

    /// Blocks the thread until the program has ended.
    @discardableResult
    package func wait() -> End {
        while true {
            if let end = ending.withLock({ collect(&$0) }) { return end }
            var info = siginfo_t()
            waitid(P_PID, id_t(process), &info, WEXITED | WNOWAIT)
        }
    }

    /// The process id stays reserved until this finds the end, so no signal reaches a stranger.
    private func collect(_ end: inout End?) -> End? {
        var status: Int32 = 0
        if end == nil, waitpid(process, &status, WNOHANG) == process {
            let signal = status & 0x7F
            end = End(status: signal == 0 ? status >> 8 & 0xFF : signal, isSignal: signal != 0)
        }
        return end
    }

    private final class Stream: Sendable {
        let descriptor: Int32

        init(_ content: Data = Data()) throws {
            let file = FileManager.default.temporaryDirectory
                .appending(path: "muster-tool-\(UUID().uuidString)")
            try content.write(to: file)
            defer { unlink(file.path(percentEncoded: false)) }
            descriptor = open(file.path(percentEncoded: false), O_RDWR | O_APPEND | O_CLOEXEC)
            if descriptor < 0 { throw Failure(description: "\(file): error \(errno)") }
        }

        deinit { close(descriptor) }

        var content: Data {
            var content = Data()
            var chunk = [UInt8](repeating: 0, count: 65536)
            while case let count = pread(descriptor, &chunk, chunk.count, content.count), count > 0
            {
                content.append(chunk, count: count)
            }
            return content
        }
    }
}
