import Glibc
import MusterRuntime

/// Ends a process group if this process dies, also by `kill -9`.
///
/// Another run of an upgrade takes over from one that is dead. The program of the dead run must not go on
/// then, and restart its node after that run has left it. So a shell waits on a socket from this process,
/// and signals the group if the socket closes without a line.
struct Tether {
    private let shell: pid_t
    private let socket: Int32

    /// Nil if the shell cannot be started.
    init?(to group: pid_t) {
        var ends: [Int32] = [0, 0]
        guard
            socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0
        else { return nil }
        defer { close(ends[0]) }
        let words = ["/bin/sh", "-c", #"read -r line || kill -s TERM -- "-$0""#, "\(group)"]
        // The program also works without this protection.
        let started = try? ChildProcess.start(
            words, environment: [], streams: (ends[0], ends[0], ends[0]), in: .group)
        guard let started else {
            close(ends[1])
            return nil
        }
        (shell, socket) = (started, ends[1])
    }

    /// Lets the group go on.
    func release() {
        _ = send(socket, "\n", 1, Int32(MSG_NOSIGNAL))
        close(socket)
        waitpid(shell, nil, 0)
    }
}
