import Glibc
import MusterCommandLine
import MusterRuntime
import MusterSimulateCommand

/// The command `simulate`, which another program runs.
enum SimulatorProgram {
    /// Replaces this process by `muster-simulate`, the program with the simulator. It is in the
    /// same folder as this program after a build, and in `libexec` in an installed package.
    static let command = SimulateCommand.command(run: replaceProcess)

    @Sendable private static func replaceProcess(_ call: Invocation) async throws -> ExitCode {
        let program = try RealPath.of("/proc/self/exe")
        let folder = program[..<(program.lastIndex(of: "/") ?? program.startIndex)]
        let words = ["simulate"] + given(call)
        for place in ["/muster-simulate", "/../libexec/muster/muster-simulate"] {
            start([folder + place] + words)
        }
        let reason = String(cString: strerror(errno))
        throw CommandError(
            .failed, "the simulator, a program named muster-simulate, cannot be started: \(reason)",
            advice: "build it with: swift build --product muster-simulate")
    }

    /// Returns only if the process could not be replaced; `errno` says why.
    private static func start(_ words: [String]) {
        var copies: [UnsafeMutablePointer<CChar>?] = words.map { strdup($0) }
        copies.append(nil)
        execv(words[0], &copies)
        for copy in copies { free(copy) }
    }

    /// The options of the call, whether they were given on the command line, in the environment or
    /// in a configuration file.
    private static func given(_ call: Invocation) -> [String] {
        let common = [
            StandardOptions.output, StandardOptions.color, StandardOptions.timeFormat,
            StandardOptions.logLevel, StandardOptions.logFormat,
        ]
        var words: [String] = []
        for option in call.command.options + common {
            let setting = call.configuration[option.name]
            if setting.origin == .builtIn { continue }
            for value in setting.values {
                if !option.isFlag {
                    words.append("--\(option.name)=\(value)")
                } else if value == "true" {
                    words.append("--\(option.name)")
                }
            }
        }
        return words
    }
}
