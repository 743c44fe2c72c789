package import Glibc
internal import Synchronization

/// A program that this process has started, without a shell. Its owner must wait for its end.
///
/// A child gets its three standard streams, and no other file that is marked as close-on-exec. Its
/// signals have their default actions and are not blocked; otherwise it would inherit those that
/// this process ignores or blocks, such as SIGPIPE.
package struct ChildProcess: Sendable {
    package let id: pid_t
    /// This process's ends of the streams that are pipes; -1 for the others. The owner closes them.
    package let pipes: (input: Int32, output: Int32, errors: Int32)

    /// Where a standard stream of a child leads.
    package enum Stream: Equatable, Sendable {
        /// An open file, which stays open in this process.
        case file(Int32)
        case nothing
        case pipe
    }

    /// Standard input, output and error.
    package typealias Streams = (input: Stream, output: Stream, errors: Stream)

    /// The streams of this process.
    package static let ownStreams: Streams = (
        .file(STDIN_FILENO), .file(STDOUT_FILENO), .file(STDERR_FILENO)
    )
    /// No input, and all output on this process's standard error.
    package static let errorStreams: Streams = (
        .nothing, .file(STDERR_FILENO), .file(STDERR_FILENO)
    )

    /// Which signals reach a child.
    package enum Company: Sendable {
        /// Its own process group, so that it can be stopped together with its children.
        case group
        /// Its own session. Signals of the terminal do not reach it.
        case session
    }

    /// POSIX_SPAWN_SETSID, which glibc's header only defines for GNU C.
    private static let newSession: Int16 = 0x80
    /// How often the start is repeated, every 10 ms, while the program's file is open for writing.
    private static let busyMax = 20
    /// Held from the creation of pipes to the start, so that no other child inherits them.
    private static let starting = Mutex(())

    /// Starts a program.
    ///
    /// - Parameters:
    ///   - words: the program's path, then its arguments.
    ///   - environment: all of its variables, as `NAME=VALUE`.
    ///   - ignored: a signal that the child ignores. This process ignores it during the call.
    /// - Throws: an error if it does not run.
    package init(
        _ words: [String], environment: [String], streams: Streams, in company: Company,
        ignoring ignored: Int32? = nil
    ) throws(SystemError) {
        (id, pipes) = try Self.starting.withLock { _ throws(SystemError) in
            var ends: [(own: Int32, child: Int32)] = []
            defer { for end in ends { close(end.child) } }
            do throws(SystemError) {
                for stream in [streams.input, streams.output, streams.errors] {
                    ends.append(try Self.ends(of: stream, isInput: ends.isEmpty))
                }
                let id = try Self.spawn(words, environment, ends.map(\.child), company, ignored)
                return (id, (ends[0].own, ends[1].own, ends[2].own))
            } catch {
                for end in ends where end.own >= 0 { close(end.own) }
                throw error
            }
        }
    }

    // MARK: Its end

    /// Nil while it runs. The end is told only once.
    package func endIfOver() -> ProcessEnd? { Self.wait(for: id, WNOHANG)?.end }

    /// Blocks the thread until it has ended.
    @discardableResult
    package func waitForEnd() -> ProcessEnd { Self.wait(for: id, 0)?.end ?? .unknown }

    /// Sends a signal to it and to its own children.
    package func signalGroup(_ signal: Int32) { kill(-id, signal) }

    /// Any child that has ended, or an orphan that this process has inherited; nil if there is none.
    package static func nextEnd() -> (id: pid_t, end: ProcessEnd)? {
        wait(for: -1, WNOHANG).flatMap { $0.end == .unknown ? nil : $0 }
    }

    private static func wait(for id: pid_t, _ options: Int32) -> (id: pid_t, end: ProcessEnd)? {
        var (status, ended): (Int32, pid_t) = (0, 0)
        repeat { ended = waitpid(id, &status, options) } while ended < 0 && errno == EINTR
        if ended == 0 { return nil }
        return (ended, ended < 0 ? .unknown : ProcessEnd(status: status))
    }

    // MARK: Its start

    private static func ends(of stream: Stream, isInput: Bool) throws(SystemError) -> (
        own: Int32, child: Int32
    ) {
        var ends: [Int32] = [-1, -1]
        switch stream {
        case .file(let file): ends[1] = fcntl(file, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
        case .nothing: ends[1] = open("/dev/null", O_RDWR | O_CLOEXEC)
        case .pipe:
            guard pipe(&ends) == 0 else { throw .last }
            for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
            if isInput { ends.reverse() }
        }
        guard ends[1] >= 0 else { throw .last }
        return (ends[0], ends[1])
    }

    private static func spawn(
        _ words: [String], _ environment: [String], _ streams: [Int32], _ company: Company,
        _ ignored: Int32?
    ) throws(SystemError) -> pid_t {
        // A child can only inherit that.
        let handler = ignored.flatMap { signal($0, SIG_IGN) }
        defer { if let ignored { signal(ignored, handler) } }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for (number, stream) in streams.enumerated() {
            posix_spawn_file_actions_adddup2(&actions, stream, Int32(number))
        }
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        set(&attributes, company, ignored)
        var texts = words.map { strdup($0) }
        texts.append(nil)
        var variables = environment.map { strdup($0) }
        variables.append(nil)
        defer { for each in texts + variables { free(each) } }
        var process: pid_t = 0
        var code = posix_spawn(&process, words[0], &actions, &attributes, &texts, &variables)
        // If another thread has started a child while this program's file was written, the child
        // has the file open for writing until it runs its own program, a few milliseconds later.
        for _ in 0..<busyMax where code == ETXTBSY {
            _ = poll(nil, 0, 10)
            code = posix_spawn(&process, words[0], &actions, &attributes, &texts, &variables)
        }
        guard code == 0 else { throw SystemError(code: code) }
        return process
    }

    private static func set(
        _ attributes: inout posix_spawnattr_t, _ company: Company, _ ignored: Int32?
    ) {
        var signals = sigset_t()
        sigfillset(&signals)
        if let ignored { sigdelset(&signals, ignored) }
        posix_spawnattr_setsigdefault(&attributes, &signals)
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        var flags = Int16(POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK)
        switch company {
        case .group:
            posix_spawnattr_setpgroup(&attributes, 0)
            flags |= Int16(POSIX_SPAWN_SETPGROUP)
        case .session: flags |= newSession
        }
        posix_spawnattr_setflags(&attributes, flags)
    }
}
