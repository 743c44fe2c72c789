import Glibc
import MusterCommandLine
import MusterDemoCommand
import MusterRuntime

/// `muster demo` runs in a separate program, because production does not need it. That is in the same folder as
/// `muster` after a build, and in `libexec` in an installed package.
enum CompanionProgram {
    private static let name = "muster-demo"

    static let demoCommand = DemoCommand.command(beside: SampleCommands.all) { _, call in
        try replaceProcess(call)
    }

    /// Replaces this process by the program, which gets the same command and options.
    private static func replaceProcess(_ call: Invocation) throws -> Never {
        let muster = try RealPath.of("/proc/self/exe")
        let folder = muster[..<(muster.lastIndex(of: "/") ?? muster.startIndex)]
        let words = call.path + given(call) + ["--\(DemoCommand.program.name)", muster]
        for path in ["\(folder)/\(name)", "\(folder)/../libexec/muster/\(name)"] {
            start([path] + words)
        }
        let reason = String(cString: strerror(errno))
        throw CommandError(
            .failed, "the demonstration, a program named \(name), cannot be started: \(reason)",
            advice: "build it with: swift build --product \(name)")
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
