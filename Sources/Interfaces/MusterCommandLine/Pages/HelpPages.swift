/// The help texts of `--help`, which begin with what most people need.
struct HelpPages {
    let program: Program
    let width: Int

    /// The help of a command, or of the program for an empty path.
    func help(at path: [String]) -> String {
        guard let command = program.command(at: path) else { return programHelp() }
        let full = program.line(path)
        return command.commands.isEmpty ? help(of: command, full) : groupHelp(command, full)
    }

    private func programHelp() -> String {
        let mostUsed = program.mostUsed.compactMap { program.command(at: [$0]) }
        return "\(program.name): \(program.summary)\n"
            + list("Most used commands", mostUsed.map(\.item))
            + list("Examples", program.items(program.examples))
            + program.sections.map { list($0.title, $0.commands.map(\.item)) }.joined()
            + "\nMore: \"\(program.name) help COMMAND\", "
            + (program.glossary.isEmpty ? "" : "\"\(program.name) help WORD\", ")
            + "\"\(program.name) options\"\n"
    }

    private func groupHelp(_ command: Command, _ full: String) -> String {
        "\(full): \(command.summary)\n" + list("Commands", command.commands.map(\.item))
            + "\nMore: \"\(program.name) help \(command.name) COMMAND\"\n"
    }

    private func help(of command: Command, _ full: String) -> String {
        var page = "\(full): \(command.summary)\n"
        page += list("Examples", program.items(command.examples))
        page += "\nUsage: " + command.usage(as: full) + "\n"
        if !command.arguments.isEmpty {
            page += "\n" + Prose.list(command.arguments.map { ($0.name, note($0)) }, width: width)
        }
        page += options(of: command)
        page += list("Exit codes", command.exitCodes.map(\.item))
        page += "\nOptions of all commands: \"\(program.name) options\""
        if command.shape != nil { page += "; the result's JSON: \"\(full) -o help\"" }
        return page + "\n"
    }

    private func options(of command: Command) -> String {
        let first = command.mostUsed.flatMap { name in command.options.filter { $0.name == name } }
        let others = command.options.filter { !command.mostUsed.contains($0.name) }
        return list("Most used options", program.items(first))
            + list(first.isEmpty ? "Options" : "Other options", program.items(others))
    }

    /// A part of the page; nothing without items.
    private func list(_ title: String, _ items: [Prose.Item]) -> String {
        items.isEmpty ? "" : "\n\(title):\n" + Prose.list(items, width: width)
    }

    private func note(_ argument: CommandArgument) -> String {
        if case .word(let words) = argument.kind {
            return argument.summary + ": " + words.joined(separator: ", ")
        }
        return argument.summary
    }

    /// The page of `options`.
    func commonOptions() -> String {
        "Options of all commands:\n"
            + Prose.list(program.items(program.options), width: width)
            + list("Exit codes", ExitCode.allCases.map(\.item))
    }

    /// The page of `-o help`.
    func shape(of command: Command, at path: [String]) -> String {
        let full = program.line(path)
        guard let shape = command.shape else { return "\(full) prints no result in JSON.\n" }
        var page = shape.helpText()
        if let rows = command.layout?.rows {
            page += "\n-o jsonl prints each of \"\(rows)\" on a separate line.\n"
        }
        return page
    }
}

// Used by all pages.

extension Program {
    /// A command as it is typed: `muster log`.
    func line(_ path: [String]) -> String { ([name] + path).joined(separator: " ") }

    /// The examples as command lines, with their descriptions.
    func items(_ examples: [Command.Example]) -> [Prose.Item] {
        examples.map { (name + " " + $0.line, $0.summary) }
    }

    func items(_ options: [CommandOption]) -> [Prose.Item] { options.map { ($0.usage, note($0)) } }

    /// The description of an option, with its words, default and variable.
    func note(_ option: CommandOption) -> String {
        let note = option.summary
        var extras: [String] = []
        if !option.isFlag, case .word(let words) = option.kind {
            extras.append(words.joined(separator: ", "))
        }
        if option.repeats { extras.append("may be repeated") }
        if let value = option.defaultValue { extras.append("default: \(value)") }
        if let variable = option.variable(prefix: variablePrefix) {
            extras.append(variable)
        }
        return extras.isEmpty ? note : note + " (" + extras.joined(separator: "; ") + ")"
    }
}

extension ExitCode {
    var item: Prose.Item { ("\(rawValue)", summary) }
}

extension Command {
    var item: Prose.Item { (name, summary) }

    /// - Parameter full: its name with the program's.
    func usage(as full: String) -> String {
        ([full] + (options.isEmpty ? [] : ["[options]"]) + arguments.map(\.usage))
            .joined(separator: " ")
    }
}
