/// The part of a program that few of its users need. The reference has a page of its own for it.
package struct Appendix: Sendable {
    /// Follows the title of that page: `for Raft stores`.
    let title: String
    /// A paragraph or the summary of an example belongs to the appendix if it begins with these words.
    private let opening: String
    private let commands: Set<String>
    private let options: Set<String>

    /// - Parameters:
    ///   - commands: each with all its words, such as `topics list`. Their subcommands count too.
    ///   - options: those of other commands, as `NAME`, or as `COMMAND --NAME` for one command.
    package init(_ title: String, opening: String, commands: [String], options: [String]) {
        self.title = title
        self.opening = opening.lowercased()
        self.commands = Set(commands)
        self.options = Set(options)
    }

    func contains(command path: [String]) -> Bool {
        path.indices.contains { commands.contains(path[...$0].joined(separator: " ")) }
    }

    func contains(option name: String, of path: [String]) -> Bool {
        options.contains(name) || options.contains(path.joined(separator: " ") + " --" + name)
    }

    func contains(text: String) -> Bool { text.lowercased().hasPrefix(opening) }

    /// An example also belongs to the appendix if it uses one of its options.
    func contains(_ example: Command.Example, of path: [String]) -> Bool {
        contains(text: example.summary)
            || example.line.split(separator: " ").contains {
                $0.hasPrefix("--") && contains(option: String($0.dropFirst(2)), of: path)
            }
    }
}
