internal import Glibc
internal import MusterRuntime

/// One run of a program: without a shell, in its own process group, with limits.
///
/// Blocks its thread until the program has ended, so it must run on a `BlockingThread`. Processes
/// that the program leaves behind are not waited for. If a limit is exceeded, the whole group
/// receives SIGTERM and soon after SIGKILL.
package struct HookRun: Sendable {
    var program: String
    var arguments: [String] = []
    /// All environment variables, `NAME=VALUE`.
    var environment: [String]
    /// The standard input.
    var input: [UInt8]
    var timeMax: Duration
    /// Whether it is a copy, which may take long. Its limits start again with each line that
    /// reports progress.
    var isCopy = false
    /// How long a copy may take in all. It could count for ever.
    var copyMax: Duration
    var outputMax = 1 << 20
    /// How long the group may take to end after SIGTERM.
    var grace: Duration = .seconds(2)
    /// Whether the caller has stopped waiting for the program. The program is then ended.
    var isAbandoned: @Sendable () -> Bool = { false }
    /// Called for each complete line on standard output. Returns whether the line reports progress
    /// of a copy.
    var onLine: @Sendable (String) -> Bool

    /// How a program has ended.
    package enum End: Hashable, Sendable {
        case exited(Int32)
        case signalled(Int32)
        case timedOut
        /// A copy that reported progress, and did not finish.
        case endless
        case flooded
        case abandoned
        case notStarted(String)
    }

    private struct State {
        var process: ChildProcess
        var output: Int32
        var errors: Int32
        var toInput: Int32
        var written = 0
        var received = 0
        var line: [UInt8] = []
        var said: [UInt8] = []
        var limit: Duration
        /// The end of the longest copy.
        var copyLimit: Duration
    }

    /// Runs the program.
    ///
    /// - Returns: how it ended, and the last part of its standard error.
    package func run() -> (end: End, said: String) {
        let process: ChildProcess
        do {
            process = try start()
        } catch {
            let notProgram =
                "it is no program for this machine, and no script whose first line begins with #!"
            return (.notStarted(error.code == ENOEXEC ? notProgram : error.description), "")
        }
        let (input, output, errors) = process.pipes
        for end in [input, output, errors] { _ = fcntl(end, F_SETFL, O_NONBLOCK) }
        var state = State(
            process: process, output: output, errors: errors, toInput: input, limit: now + timeMax,
            copyLimit: now + copyMax)
        defer {
            for end in [state.output, state.errors, state.toInput] where end >= 0 { close(end) }
        }
        let end = follow(&state)
        return (end, String(decoding: state.said.suffix(2000), as: UTF8.self))
    }

    /// Waits while somebody is writing the program.
    private func start() throws(SystemError) -> ChildProcess {
        let limit = now + timeMax
        while true {
            do {
                return try ChildProcess(
                    [program] + arguments, environment: environment, streams: (.pipe, .pipe, .pipe),
                    in: .group)
            } catch {
                guard error.code == ETXTBSY, now < limit, !isAbandoned() else { throw error }
                _ = poll(nil, 0, 10)
            }
        }
    }

    // MARK: While it runs

    private var now: Duration { .nanoseconds(SystemClock.bootNanoseconds()) }

    private func follow(_ state: inout State) -> End {
        while true {
            if let end = state.process.endIfOver().flatMap(Self.end) {
                // Output that was written before the end is still in the pipes.
                drain(&state)
                finishLine(&state)
                return end
            }
            if state.received > outputMax { return kill(&state, .flooded) }
            if isAbandoned() { return kill(&state, .abandoned) }
            if now >= state.limit { return kill(&state, .timedOut) }
            if isCopy, now >= state.copyLimit { return kill(&state, .endless) }
            feed(&state)
            wait(state, until: state.limit)
            drain(&state)
        }
    }

    /// Nil if it is not known. The run then ends at its limit.
    private static func end(_ end: ProcessEnd) -> End? {
        switch end {
        case .exited(let code): .exited(code)
        case .signalled(let signal): .signalled(signal)
        case .unknown: nil
        }
    }

    /// Waits for output, space for input, or a time. The end of a process gives no signal here.
    private func wait(_ state: State, until limit: Duration) {
        var ends = [
            pollfd(fd: state.output, events: Int16(POLLIN), revents: 0),
            pollfd(fd: state.errors, events: Int16(POLLIN), revents: 0),
            pollfd(fd: state.toInput, events: Int16(POLLOUT), revents: 0),
        ]
        let isOver = state.output < 0 && state.errors < 0
        let left = limit - now
        let pause = min(left, .milliseconds(isOver ? 5 : 20))
        let (_, attoseconds) = max(pause, .zero).components
        _ = poll(&ends, 3, Int32(attoseconds / 1_000_000_000_000_000) + 1)
    }

    private func feed(_ state: inout State) {
        guard state.toInput >= 0 else { return }
        while state.written < input.count {
            let rest = Array(input[state.written...])
            let count = write(state.toInput, rest, rest.count)
            if count < 0 {
                if errno == EAGAIN { return }
                if errno == EINTR { continue }
                break
            }
            state.written += count
        }
        close(state.toInput)
        state.toInput = -1
    }

    private func drain(_ state: inout State) {
        var chunk = [UInt8](repeating: 0, count: 16 * 1024)
        // Limited, so that a program that writes continuously cannot delay the check of its limits.
        var left = outputMax
        while state.received <= outputMax, left > 0 {
            let count = Self.take(&chunk, from: &state.output)
            if count == 0 { break }
            left -= count
            takeLines(chunk[..<count], &state)
        }
        while state.received <= outputMax {
            let count = Self.take(&chunk, from: &state.errors)
            if count == 0 { break }
            state.received += count
            state.said = (state.said + chunk[..<count]).suffix(4000)
        }
    }

    /// Reads what a pipe holds now, and closes it at its end.
    ///
    /// - Returns: the number of bytes; 0 if there are none.
    private static func take(_ chunk: inout [UInt8], from pipe: inout Int32) -> Int {
        while pipe >= 0 {
            let count = read(pipe, &chunk, chunk.count)
            if count > 0 { return count }
            if count == 0 {
                close(pipe)
                pipe = -1
            } else if errno != EINTR {
                return 0
            }
        }
        return 0
    }

    private func takeLines(_ bytes: ArraySlice<UInt8>, _ state: inout State) {
        for byte in bytes {
            state.received += 1
            if byte == UInt8(ascii: "\n") {
                finishLine(&state)
            } else {
                state.line.append(byte)
            }
        }
    }

    private func finishLine(_ state: inout State) {
        if state.line.isEmpty { return }
        let moves = onLine(String(decoding: state.line, as: UTF8.self))
        if isCopy, moves {
            state.limit = now + timeMax
            state.received = 0
        }
        state.line = []
    }

    /// Ends the whole group, first with SIGTERM, then with SIGKILL.
    private func kill(_ state: inout State, _ end: End) -> End {
        state.process.signalGroup(SIGTERM)
        let limit = now + grace
        var isOver = false
        while !isOver, now < limit {
            _ = poll(nil, 0, 10)
            isOver = state.process.endIfOver() != nil
        }
        // Other processes of the group may ignore SIGTERM.
        state.process.signalGroup(SIGKILL)
        if !isOver { state.process.waitForEnd() }
        return end
    }
}

extension HookRun {
    /// A run that is no copy and is never abandoned.
    package init(
        program: String, environment: [String], input: [UInt8], timeMax: Duration,
        copyMax: Duration, onLine: @escaping @Sendable (String) -> Bool
    ) {
        self.init(
            program: program, environment: environment, input: input, timeMax: timeMax,
            isCopy: false, copyMax: copyMax, onLine: onLine)
    }
}
