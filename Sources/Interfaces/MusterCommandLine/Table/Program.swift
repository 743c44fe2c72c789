/// A program with all its commands.
package struct Program: Sendable {
    /// A group of commands with a heading.
    package struct Section: Sendable {
        package let title: String
        package let commands: [Command]

        package init(_ title: String, _ commands: [Command]) {
            self.title = title
            self.commands = commands
        }
    }

    /// Words that have a special meaning in the program, with their explanation.
    package struct Term: Sendable {
        package let words: [String]
        /// Paragraphs, separated by empty lines.
        package let meaning: String
        /// The word by which `help` lists it together with others.
        package let list: String

        package init(words: [String], meaning: String, list: String = "glossary") {
            self.list = list
            self.words = words
            self.meaning = meaning
        }
    }

    /// Also the name of its configuration folders.
    package let name: String
    package let summary: String
    package let version: String
    /// The libraries whose versions matter to users, each with its version.
    package let libraries: [String]
    /// Paragraphs for the manual, separated by empty lines.
    package let discussion: String
    package let examples: [Command.Example]
    /// The options of every command, including the standard ones.
    package let options: [CommandOption]
    package let sections: [Section]
    /// The names of the commands with which the help begins.
    package let mostUsed: [String]
    /// Nil if the main book of the reference has everything.
    var appendix: Appendix? { makeAppendix() }
    private let makeAppendix: @Sendable () -> Appendix?
    /// The own command for a word of another program, or for two words with a space between them.
    package var foreignCommands: [String: String] { makeForeignCommands() }
    private let makeForeignCommands: @Sendable () -> [String: String]
    /// The terms that `help WORD` explains.
    package var glossary: [Term] { readGlossary() }
    /// Only `help` needs the terms, so other commands do not spend time on reading them.
    private let readGlossary: @Sendable () -> [Term]

    /// Adds the standard options and the built-in commands.
    package init(
        _ name: String, _ summary: String, version: String, libraries: [String] = [],
        discussion: String = "",
        examples: [Command.Example] = [], options: [CommandOption] = [], sections: [Section],
        mostUsed: [String] = [],
        appendix: @escaping @autoclosure @Sendable () -> Appendix? = nil,
        foreignCommands: @escaping @autoclosure @Sendable () -> [String: String] = [:],
        glossary: @escaping @autoclosure @Sendable () -> [Term] = []
    ) {
        self.name = name
        self.summary = summary
        self.version = version
        self.libraries = libraries
        self.discussion = discussion
        self.examples = examples
        self.mostUsed = mostUsed
        makeAppendix = appendix
        makeForeignCommands = foreignCommands
        readGlossary = glossary
        self.options = options + StandardOptions.all
        self.sections = sections + [Section("About \(name)", BuiltInCommands.all)]
    }

    /// The commands on the first level, in the order of the help.
    package var commands: [Command] { sections.flatMap(\.commands) }

    /// The commands without subcommands, with their full names.
    package var leaves: [(path: [String], command: Command)] { commands.flatMap { $0.leaves() } }

    /// Nil if there is no command with this name, or no name.
    package func command(at path: [String]) -> Command? {
        var command: Command?
        for word in path {
            let candidates = command?.commands ?? commands
            guard let next = candidates.first(where: { $0.name == word }) else { return nil }
            command = next
        }
        return command
    }

    /// The prefix of all environment variables: `MUSTER_`.
    package var variablePrefix: String { name.uppercased() + "_" }

    /// All options that the environment and the configuration file can set, by name.
    package var settings: [CommandOption] {
        var seen: Set<String> = []
        let all = options + leaves.flatMap(\.command.options)
        return all.filter { $0.isSetting && seen.insert($0.name).inserted }
            .sorted { $0.name < $1.name }
    }
}
