/// A command of the program. Parser, help, completion and manual use this description.
package struct Command: Sendable {
    /// The implementation of a command.
    package typealias Run = @Sendable (Invocation) async throws -> ExitCode

    /// An example of a command line.
    package struct Example: Sendable {
        /// Without the program's name.
        package let line: String
        package let summary: String

        package init(_ line: String, _ summary: String) {
            self.line = line
            self.summary = summary
        }
    }

    /// What a command prints.
    package struct Result: Sendable {
        /// The schema of its JSON.
        package let shape: ResultShape
        /// The layout for people; nil if the command prints items as they come.
        package let layout: ResultLayout?

        package init(_ shape: ResultShape, _ layout: ResultLayout? = nil) {
            self.shape = shape
            self.layout = layout
        }
    }

    package let name: String
    /// One line without a full stop.
    package let summary: String
    /// Paragraphs for the manual, separated by empty lines.
    package private(set) var discussion = ""
    package private(set) var examples: [Example] = []
    package private(set) var arguments: [CommandArgument] = []
    package private(set) var options: [CommandOption] = []
    /// The names of the options that its help lists first.
    package private(set) var mostUsed: [String] = []
    /// Exit codes besides 0, 1, 4 and 64.
    package private(set) var exitCodes: [ExitCode] = []
    /// Nil if it prints no result.
    package var result: Result? { makeResult() }
    package var shape: ResultShape? { result?.shape }
    package var layout: ResultLayout? { result?.layout }
    package var csv: CSVRendering? { result.map { CSVRendering($0.shape, rows: $0.layout?.rows) } }
    /// Subcommands. A command with subcommands does nothing by itself.
    package private(set) var commands: [Command] = []
    package private(set) var run: Run?

    // Each start of the program makes all commands and needs the result of one at most.
    private var makeResult: @Sendable () -> Result? = { nil }

    package init(
        _ name: String, _ summary: String, discussion: String = "", examples: [Example] = [],
        arguments: [CommandArgument] = [], options: [CommandOption] = [],
        exitCodes: [ExitCode] = [],
        result: @autoclosure @escaping @Sendable () -> Result? = nil, run: @escaping Run
    ) {
        self.name = name
        self.summary = summary
        self.discussion = discussion
        self.examples = examples
        self.arguments = arguments
        self.options = options
        self.exitCodes = exitCodes
        makeResult = result
        self.run = run
    }

    package init(_ name: String, _ summary: String, commands: [Command]) {
        self.name = name
        self.summary = summary
        self.commands = commands
    }

    /// The same command, whose help lists these options first.
    package func with(mostUsed names: [String]) -> Command {
        var command = self
        command.mostUsed = names
        return command
    }

    /// Itself, or all its subcommands, with their full names.
    func leaves(below path: [String] = []) -> [(path: [String], command: Command)] {
        let path = path + [name]
        return commands.isEmpty ? [(path, self)] : commands.flatMap { $0.leaves(below: path) }
    }
}
