import Glibc
import MusterAgent
import MusterCommandLine
import MusterFleet
import MusterRuntime
import Synchronization

/// The commands of this program that `MainJobStory` starts. They die with this process, also after `kill -9`.
///
/// Each has a name. Its output is in the files NAME.txt and NAME.log of the folder.
final class StoryProcesses: Sendable {
    let folder: String
    private let children: Children
    /// Those that have to run until the end, by name.
    private let lasting = Mutex<[String: Children.Child]>([:])

    /// A variable by which the descendants of a command are found.
    private static let mark = "MUSTER_DEV_PROCESS"

    /// Makes the folder. Call it once in a process.
    ///
    /// - Parameter settings: variables that all commands get.
    init(folder: String, settings: [String: String], _ context: ProcessContext) throws {
        try LocalFile.makeFolder(folder)
        self.folder = try RealPath.of(folder)
        let own = [
            "PROGRAM": try RealPath.of("/proc/self/exe"), "FOLDER": self.folder,
            // The audit of a story does not belong among those of the user.
            "XDG_STATE_HOME": self.folder + "/state",
        ]
        let environment = context.environment.merging(settings) { $1 }.merging(own) { $1 }
        children = Children(environment: environment)
        SignalStream.begin([SIGCHLD]) { [children] _ in children.noteEnds() }
    }

    /// Starts a command that runs until the end.
    ///
    /// - Parameter words: its arguments, for the shell. `$PROGRAM` is this program, and `$FOLDER` the folder.
    func start(_ name: String, _ words: String) throws {
        let child = try child(name, words)
        lasting.withLock { $0[name] = child }
    }

    /// Runs a command to its end, and returns the lines of its output.
    ///
    /// - Throws: `StoryFailure` if it fails.
    func lines(of name: String, _ words: String) async throws -> [String] {
        let child = try child(name, words)
        guard let end = await child.waitForEnd() else {
            await child.killAndWait()
            throw CancellationError()
        }
        guard end.code == 0 else { throw failure(of: name, end) }
        let bytes = try LocalFile.content(of: "\(folder)/\(name).txt", max: 1 << 20)
        return String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
    }

    /// Sends SIGKILL to the program that a `muster run` has started, and returns its process id.
    func killProgram(of name: String) throws -> pid_t {
        let wrapper = lasting.withLock { $0.removeValue(forKey: name) }
        let mark = "\(Self.mark)=\(folder)/\(name)"
        let marked = ProcessTable.processes { $0.contains(mark) }
        guard let id = marked.first(where: { $0 != wrapper?.id }), kill(id, SIGKILL) == 0 else {
            throw StoryFailure("the server of \(name) does not run")
        }
        return id
    }

    /// - Throws: `StoryFailure` if a command has ended that should run.
    func check() throws {
        for (name, child) in lasting.withLock({ $0 }) {
            if let end = child.end.value { throw failure(of: name, end) }
        }
    }

    /// Waits until the task is cancelled, and then ends the commands.
    func run() async {
        // The cancellation ends the wait.
        while !Task.isCancelled { try? await Task.sleep(for: .seconds(3600)) }
        let all = lasting.withLock { Array($0.values) }
        for child in all { child.send(SIGTERM, toGroup: false) }
        let deadline = ContinuousClock.now + .seconds(10)
        for child in all {
            _ = await Task { await child.waitForEnd(until: deadline) }.value
            await child.killAndWait()
        }
    }

    private func child(_ name: String, _ words: String) throws -> Children.Child {
        let files = #">"$FOLDER/\#(name).txt" 2>"$FOLDER/\#(name).log""#
        return try children.startWork(
            #"exec "$PROGRAM" \#(words) \#(files)"#, with: [Self.mark: "\(folder)/\(name)"])
    }

    private func failure(of name: String, _ end: ProcessEnd) -> StoryFailure {
        StoryFailure("the process \(name) \(end); see \(folder)/\(name).log")
    }
}
