import Glibc
import MusterAgent
import MusterRuntime
import Synchronization

/// The children of this process. Each has a session of its own, so no signal of the terminal reaches it.
///
/// It waits for all processes, because the first process of a container also inherits orphans.
final class Children: Sendable {
    /// A child, which may have ended.
    struct Child: Sendable {
        let id: pid_t
        /// Nil while it runs.
        let end = Watched<ProcessEnd?>(nil)

        func send(_ signal: Int32, toGroup: Bool) {
            if end.value == nil { kill(toGroup ? -id : id, signal) }
        }

        /// Nil at the deadline, or if the task is cancelled.
        func waitForEnd(until deadline: ContinuousClock.Instant? = nil) async -> ProcessEnd? {
            await end.first(until: deadline) { $0 != nil } ?? nil
        }

        /// Kills its group, and waits even if the task is cancelled.
        func killAndWait() async {
            send(SIGKILL, toGroup: true)
            _ = await Task { await waitForEnd() }.value
        }
    }

    private struct Entry {
        let child: Child
        let tether: Tether?
        /// What the rest of its group gets after its end.
        let lastSignal: Int32
    }

    private let environment: [String: String]
    private let running = Mutex<[pid_t: Entry]>([:])

    /// The open files that this process has got from its parent, and passes on.
    private let inherited = Children.filesThatPassOn()

    /// Call it before a log is opened.
    init(environment: [String: String]) { self.environment = environment }

    /// Starts a program with the input and output of this process. It dies with this process.
    func startProgram(_ words: [String]) throws(SystemError) -> Child {
        try start(
            words, environment, ChildProcess.ownStreams, tether: .killing(),
            lastSignal: SIGTERM)
    }

    /// Starts a shell command whose output goes to standard error. It dies with this process.
    func startWork(_ command: String, with variables: [String: String])
        throws(SystemError) -> Child
    {
        try start(
            ["/bin/sh", "-c", command], environment.merging(variables) { $1 },
            ChildProcess.errorStreams, tether: .killing(), lastSignal: SIGKILL)
    }

    /// Starts a short shell command of which only the exit code counts.
    func startQuestion(_ command: String) throws(SystemError) -> Child {
        try start(
            ["/bin/sh", "-c", command], environment, (.nothing, .nothing, .nothing), tether: nil,
            lastSignal: SIGKILL)
    }

    /// Call it after each SIGCHLD.
    func noteEnds() {
        while let (id, end) = ChildProcess.nextEnd() {
            guard let entry = running.withLock({ $0.removeValue(forKey: id) }) else { continue }
            kill(-id, entry.lastSignal)
            entry.child.end.update { $0 = end }
            entry.tether?.release()
        }
    }

    private static func filesThatPassOn() -> Set<Int32> {
        // Without /proc, all files stay as they are.
        let names = (try? LocalFile.names(in: "/proc/self/fd")) ?? []
        return Set(names.compactMap { Int32($0) }.filter { fcntl($0, F_GETFD) == 0 })
    }

    private func start(
        _ words: [String], _ environment: [String: String], _ streams: ChildProcess.Streams,
        tether: Tether?, lastSignal: Int32
    ) throws(SystemError) -> Child {
        // libcurl opens some files that would pass on.
        for file in Self.filesThatPassOn().subtracting(inherited) {
            _ = fcntl(file, F_SETFD, FD_CLOEXEC)
        }
        // With the lock, `noteEnds` cannot look for a child before it is known.
        return try running.withLock { running throws(SystemError) in
            do throws(SystemError) {
                let id = try ChildProcess(
                    words, environment: environment.map { "\($0)=\($1)" }, streams: streams,
                    in: .session
                ).id
                tether?.note(group: id)
                let child = Child(id: id)
                running[id] = Entry(child: child, tether: tether, lastSignal: lastSignal)
                return child
            } catch {
                tether?.release()
                throw error
            }
        }
    }
}
