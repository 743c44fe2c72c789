import Glibc
import MusterCommandLine
import MusterDemoCommand
import MusterRuntime
import MusterSimulateCommand

/// A separate program for a command that production does not need. It is in the same folder as
/// `muster` after a build, and in `libexec` in an installed package.
struct CompanionProgram {
    let name: String
    /// What the program is, for an error message.
    let purpose: String

    static let simulateCommand = SimulateCommand.command { call in
        try CompanionProgram(name: "muster-simulate", purpose: "the simulator")
            .replaceProcess(call)
    }

    static let demoCommand = DemoCommand.command(beside: SampleCommands.all) { _, call in
        try CompanionProgram(name: "muster-demo", purpose: "the demonstration")
            .replaceProcess(call, adding: ["--\(DemoCommand.program.name)", ownPath()])
    }

    /// Replaces this process by the program, which gets the same command and options.
    private func replaceProcess(_ call: Invocation, adding options: [String] = []) throws -> Never {
        let muster = try Self.ownPath()
        let folder = muster[..<(muster.lastIndex(of: "/") ?? muster.startIndex)]
        let words = call.path + Self.given(call) + options
        for path in ["\(folder)/\(name)", "\(folder)/../libexec/muster/\(name)"] {
            Self.start([path] + words)
        }
        let reason = String(cString: strerror(errno))
        throw CommandError(
            .failed, "\(purpose), a program named \(name), cannot be started: \(reason)",
            advice: "build it with: swift build --product \(name)")
    }

    private static func ownPath() throws -> String { try RealPath.of("/proc/self/exe") }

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
