internal import Glibc
internal import MusterRuntime
internal import Synchronization

/// One process of `erl`, with the requests that it has not answered yet.
///
/// Its own thread reads the answers. The process ends when the pipe for requests is closed, so it does
/// not outlive the agent, whatever happens to that.
///
/// Requests and answers have the file descriptors 3 and 4, because Erlang prints on the standard ones:
/// its own warnings, and all that a called function prints. That text explains a failure.
package final class ErlangProcess: Sendable {
    /// What a request returns.
    package typealias Answer = Result<ErlangTerm, ErlangProblem>

    private struct Waiting {
        let continuation: CheckedContinuation<Answer, Never>
        /// When the process itself should have said that there is no answer.
        let deadline: Duration
    }

    private struct State {
        var number: Int64 = 0
        var waiting: [Int64: Waiting] = [:]
        var hasEnded = false
        /// Whether it was ended because an answer was overdue.
        var wasOverdue = false
        /// The beginning of what the process has printed since its last answer.
        var printed: [UInt8] = []

        /// Why there are no more answers.
        var end: String {
            let words = String(decoding: printed, as: UTF8.self)
                .split(whereSeparator: \.isWhitespace).joined(separator: " ")
            return (wasOverdue ? "erl gave no answer in time, and was ended" : "erl has ended")
                + (words.isEmpty ? "" : ": " + words.prefix(ErlangProcess.reasonMax))
        }
    }

    private let state = Mutex(State())
    /// Held while a request is written, so that requests do not mix.
    private let input: Mutex<Int32>
    private let output: Int32
    private let printing: Int32
    private let process: ChildProcess

    private static let answerMax = 256 << 20
    /// The length of a reason. What follows are the frames of a stack.
    private static let reasonMax = 350
    /// A shell that moves the pipes, and becomes the program.
    private static let shell = ["/bin/sh", "-c", #"exec "$@" 3<&0 4>&1 </dev/null >&2"#, "sh"]

    var hasEnded: Bool { state.withLock { $0.hasEnded } }

    /// - Throws: why the program does not run.
    package init(_ words: [String], environment: [String]) throws(ErlangProblem) {
        do {
            process = try ChildProcess(
                Self.shell + words, environment: environment, streams: (.pipe, .pipe, .pipe),
                in: .session)
        } catch {
            throw .unusable("\(words[0]) cannot be started: \(error)")
        }
        input = Mutex(process.pipes.input)
        (output, printing) = (process.pipes.output, process.pipes.errors)
        // A child of the process may keep this pipe open after the end.
        _ = fcntl(printing, F_SETFL, O_NONBLOCK)
        BlockingThread.start { self.read() }
    }

    // MARK: Asking

    /// Sends a request. The answer comes in any case, at the latest some seconds after the limit.
    ///
    /// - Parameter request: makes the message for a number.
    package func ask(limit: Duration, _ request: (Int64) -> ErlangTerm) async -> Answer {
        await withCheckedContinuation { continuation in
            let deadline = Self.now + limit + .seconds(15)
            let number: Int64? = state.withLock { state in
                if state.hasEnded { return nil }
                state.number += 1
                state.waiting[state.number] = Waiting(
                    continuation: continuation, deadline: deadline)
                return state.number
            }
            guard let number else {
                return continuation.resume(
                    returning: .failure(.unusable(state.withLock { $0.end })))
            }
            let bytes = request(number).bytes
            // A write waits while the pipe is full. If the process has ended, the reader answers.
            BlockingThread.start { self.write(bytes) }
        }
    }

    private func write(_ bytes: [UInt8]) {
        let length = UInt32(bytes.count)
        let frame = (0..<4).map { UInt8(truncatingIfNeeded: length >> (24 - 8 * $0)) } + bytes
        input.withLock { input in
            var done = 0
            while input >= 0, done < frame.count {
                let count = frame[done...].withUnsafeBytes {
                    Glibc.write(input, $0.baseAddress, $0.count)
                }
                if count < 0 {
                    if errno == EINTR { continue }
                    return
                }
                done += count
            }
        }
    }

    /// Lets the process end.
    func end() {
        input.withLock { input in
            if input >= 0 { close(input) }
            input = -1
        }
    }

    // MARK: Answers

    private static var now: Duration { .nanoseconds(SystemClock.bootNanoseconds()) }

    private func read() {
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 256 * 1024)
        var isPrinting = true
        while true {
            var ends = [output, isPrinting ? printing : -1].map {
                pollfd(fd: $0, events: Int16(POLLIN), revents: 0)
            }
            _ = poll(&ends, 2, 1000)
            if ends[1].revents != 0 { isPrinting = readPrinted() }
            if noteOverdueAnswer() { break }
            if ends[0].revents == 0 { continue }
            let count = Glibc.read(output, &chunk, chunk.count)
            if count < 0, errno == EINTR { continue }
            if count <= 0 { break }
            bytes += chunk[..<count]
            guard take(from: &bytes) else { break }
        }
        finish()
    }

    /// - Returns: whether a request has waited beyond its deadline.
    private func noteOverdueAnswer() -> Bool {
        let now = Self.now
        return state.withLock { state in
            state.wasOverdue = state.waiting.contains { now > $0.value.deadline }
            return state.wasOverdue
        }
    }

    /// Reads what the process has printed, without waiting.
    ///
    /// - Returns: false if nothing more can come.
    private func readPrinted() -> Bool {
        var chunk = [UInt8](repeating: 0, count: 4096)
        let count = Glibc.read(printing, &chunk, chunk.count)
        if count < 0 { return errno == EINTR || errno == EAGAIN }
        state.withLock { if $0.printed.count < chunk.count { $0.printed += chunk[..<count] } }
        return count > 0
    }

    /// Passes on the complete answers.
    ///
    /// - Returns: false if the output cannot be understood.
    private func take(from bytes: inout [UInt8]) -> Bool {
        var start = 0
        while bytes.count - start >= 4 {
            let length = bytes[start..<start + 4].reduce(0) { $0 << 8 | Int($1) }
            if length > Self.answerMax { return false }
            guard bytes.count - start - 4 >= length else { break }
            let message = Array(bytes[start + 4..<start + 4 + length])
            start += 4 + length
            do throws(ErlangTerm.Mismatch) {
                let fields = try ErlangTerm(message).fields(2)
                // Read all of it first: if that fails, `finish` must still find the request and answer it.
                let (number, answer) = (try fields[0].integer(), try Self.answer(fields[1]))
                let waiting = state.withLock { state in
                    state.printed = []
                    return state.waiting.removeValue(forKey: number)
                }
                waiting?.continuation.resume(returning: answer)
            } catch {
                return false
            }
        }
        bytes.removeFirst(start)
        return true
    }

    private static func answer(_ term: ErlangTerm) throws(ErlangTerm.Mismatch) -> Answer {
        let fields = try term.fields(2)
        switch try fields[0].string() {
        case "value": return .success(fields[1])
        case "absent": return .failure(.absent(try fields[1].string()))
        case "refused": return .failure(.refused(try fields[1].string()))
        case "silent": return .failure(.silent(try fields[1].string()))
        default: return .failure(.failed(try fields[1].string()))
        }
    }

    /// Ends the process, and answers all requests that wait.
    private func finish() {
        // First, because a writer may be waiting for it with the lock.
        kill(process.id, SIGKILL)
        end()
        process.waitForEnd()
        _ = readPrinted()
        close(output)
        close(printing)
        let (waiting, reason) = state.withLock { state in
            defer { state.waiting = [:] }
            state.hasEnded = true
            return (state.waiting.values.map(\.continuation), state.end)
        }
        for each in waiting { each.resume(returning: .failure(.failed(reason))) }
    }
}
