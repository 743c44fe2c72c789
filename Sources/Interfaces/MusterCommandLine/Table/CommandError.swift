package import MusterRuntime

/// An error of a command, for people.
package struct CommandError: Error, Equatable, CustomStringConvertible {
    package let exitCode: ExitCode
    /// One sentence.
    package let message: EscapedText
    package let advice: EscapedText?

    package init(_ exitCode: ExitCode, _ message: EscapedText, advice: EscapedText? = nil) {
        self.exitCode = exitCode
        self.message = message
        self.advice = advice
    }

    /// An error of the command line.
    package static func usage(_ message: EscapedText, advice: EscapedText? = nil) -> CommandError {
        CommandError(.usage, message, advice: advice)
    }

    package var description: String {
        message.text + (advice.map { "\n  " + $0.text } ?? "")
    }
}
