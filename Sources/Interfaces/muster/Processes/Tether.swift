import Glibc
import MusterCommandLine
import MusterModel
import MusterRuntime

/// Cleans up if this process dies, also by `kill -9`.
///
/// A shell waits on a socket from this process. If the socket closes before `release`, the shell ends a
/// process group. For an upgrade, it then starts the same command line once more, with `variable` set. That
/// process only records that this run has ended, so that another run may continue.
struct Tether {
    /// Its value is the node and the permit of the run that has ended, with a slash between them.
    static let variable = "MUSTER_UPGRADE_ENDED"

    private let shell: ChildProcess
    private let socket: Int32

    private static let script = """
        signal=$1 group=
        shift
        while read -r word value; do
            case $word in group) group=$value ;; permit) export \(variable)="$value" ;; *) exit ;; esac
        done
        if [ -n "$group" ] && kill -s "$signal" -- "-$group"; then
            for _ in 1 2 3 4 5; do kill -s 0 -- "-$group" && sleep 1; done
            kill -s KILL -- "-$group"
        fi
        [ -z "$\(variable)" ] || exec "$@"
        """

    /// For an upgrade. Nil if the shell cannot be started: a person then has to release the permit of a run that dies.
    init?(_ call: Invocation) {
        // The upgrade also works without the shell.
        guard let program = try? RealPath.of("/proc/self/exe") else { return nil }
        self.init(
            signal: "TERM", then: [program] + CommandLine.arguments.dropFirst(),
            environment: call.context.environment)
    }

    /// One that kills its group at once; nil if the shell cannot be started.
    static func killing() -> Tether? { Tether(signal: "KILL", then: [], environment: [:]) }

    private init?(signal: String, then again: [String], environment: [String: String]) {
        var ends: [Int32] = [0, 0]
        let kind = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue)
        guard socketpair(AF_UNIX, kind, 0, &ends) == 0 else { return nil }
        defer { close(ends[0]) }
        let words = ["/bin/sh", "-c", Self.script, "sh", signal] + again
        // The caller works without the shell.
        let started = try? ChildProcess(
            words, environment: environment.map { "\($0)=\($1)" },
            streams: (.file(ends[0]), .nothing, .nothing), in: .session)
        guard let started else {
            close(ends[1])
            return nil
        }
        (shell, socket) = (started, ends[1])
    }

    /// Tells the permit that this run has, or is asking for.
    func note(_ permit: RequestID, of node: NodeID) { say("permit \(node.text)/\(permit.text)") }

    /// Tells the process group of the program; nil when it has ended.
    func note(group: pid_t?) { say("group " + (group.map(String.init) ?? "")) }

    /// Ends the shell without an effect.
    func release() {
        say("done")
        close(socket)
        shell.waitForEnd()
    }

    private func say(_ line: String) {
        _ = send(socket, line + "\n", line.utf8.count + 1, Int32(MSG_NOSIGNAL))
    }
}
