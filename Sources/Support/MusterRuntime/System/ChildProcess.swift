package import Glibc

/// Starts programs, without a shell.
///
/// A child gets its three standard streams, and no other file that is marked as close-on-exec. Its
/// signals have their default actions and are not blocked; otherwise it would inherit those that
/// this process ignores or blocks, such as SIGPIPE.
package enum ChildProcess {
    /// Which signals reach a child.
    package enum Company: Sendable {
        /// Its own process group, so that it can be stopped together with its children.
        case group
        /// Its own session. Signals of the terminal do not reach it.
        case session
    }

    /// Why a program could not be started.
    package struct Problem: Error, Hashable, CustomStringConvertible {
        package let code: Int32
        package var description: String { String(cString: strerror(code)) }
    }

    /// POSIX_SPAWN_SETSID, which glibc's header only defines for GNU C.
    private static let newSession: Int16 = 0x80
    /// How often the start is repeated, every 10 ms, while the program's file is open for writing.
    private static let busyMax = 20

    /// Starts a program. The caller must wait for its end.
    ///
    /// - Parameters:
    ///   - words: the program's path, then its arguments.
    ///   - environment: all of its variables, as `NAME=VALUE`.
    ///   - streams: its standard input, output and error. They stay open in this process.
    ///   - ignored: a signal that the child ignores. This process ignores it during the call.
    /// - Returns: its process id.
    /// - Throws: an error if it does not run.
    package static func start(
        _ words: [String], environment: [String],
        streams: (input: Int32, output: Int32, errors: Int32), in company: Company,
        ignoring ignored: Int32? = nil
    ) throws(Problem) -> pid_t {
        // A child can only inherit that.
        let handler = ignored.flatMap { signal($0, SIG_IGN) }
        defer { if let ignored { signal(ignored, handler) } }
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, streams.input, STDIN_FILENO)
        posix_spawn_file_actions_adddup2(&actions, streams.output, STDOUT_FILENO)
        posix_spawn_file_actions_adddup2(&actions, streams.errors, STDERR_FILENO)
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
        guard code == 0 else { throw Problem(code: code) }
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
