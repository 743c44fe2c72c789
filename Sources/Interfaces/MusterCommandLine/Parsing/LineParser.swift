import MusterRuntime

/// Parses a command line with GNU conventions: `--name value`, `--name=value`, `-ovalue`, combined
/// letters, options after arguments, and `--` before words that are no options.
///
/// Options cannot be abbreviated, because new options would change the meaning of scripts.
/// `--no-NAME` unsets a flag that is a setting.
package struct LineParser {
    private let program: Program
    private var line = ParsedLine()
    private var group: Command?
    private var words: ArraySlice<String>
    private var takesOptions = true

    /// - Parameter words: the command line without the program's own name.
    /// - Throws: `CommandError` with `.usage`: what is wrong, and the nearest right word.
    package static func parse(_ words: [String], by program: Program) throws(CommandError)
        -> ParsedLine
    {
        var parser = LineParser(program: program, words: words[...])
        while let word = parser.words.popFirst() { try parser.take(word) }
        if parser.line.mode == .run { try parser.checkArguments() }
        return parser.line
    }

    /// Checks options and arguments that need no parsing. The errors are those of `parse`.
    static func check(_ input: CommandInput, by program: Program) throws(CommandError) -> ParsedLine
    {
        var parser = LineParser(program: program, words: [])
        try parser.takeCommand(input.command)
        for option in input.options { try parser.takeLong(option) }
        parser.line.arguments = input.arguments
        try parser.checkArguments()
        return parser.line
    }

    private mutating func take(_ word: String) throws(CommandError) {
        if takesOptions, word == "--" {
            takesOptions = false
        } else if takesOptions, word.hasPrefix("--") {
            try takeLong(CommandInput.Option(assignment: word.dropFirst(2)))
        } else if takesOptions, word.hasPrefix("-"), word != "-" {
            try takeLetters(word)
        } else if line.command == nil {
            try takeCommand(word)
        } else {
            line.arguments.append(word)
        }
    }

    // MARK: Commands

    private mutating func takeCommand(_ word: String) throws(CommandError) {
        let candidates = group?.commands ?? program.commands
        guard let found = candidates.first(where: { $0.name == word }) else {
            throw unknownCommand(word, among: candidates)
        }
        line.path.append(word)
        if found.commands.isEmpty { line.command = found } else { group = found }
    }

    private func unknownCommand(_ word: String, among candidates: [Command]) -> CommandError {
        let foreign = group == nil ? program.foreignCommands : [:]
        let meant =
            words.first.flatMap { foreign["\(word) \($0)"] } ?? foreign[word]
            ?? NearestWord.find(word, among: candidates.map(\.name))
        let near = meant.map { line.path + [$0] }
        let path = near ?? program.leaves.first { $0.path.count > 1 && $0.path.last == word }?.path
        let hint = path.map { "; did you mean \"\(program.line($0))\"?" as EscapedText }
        return .usage("unknown command \"\(word)\"\(hint ?? "")", advice: usageAdvice)
    }

    // MARK: Options

    private var knownOptions: [CommandOption] { (line.command?.options ?? []) + program.options }

    private mutating func takeLong(_ given: CommandInput.Option) throws(CommandError) {
        let (name, attached) = (given.name, given.value)
        if let option = knownOptions.first(where: { $0.name == name }) {
            try take(option, attached: attached, as: "--" + name)
        } else if name.hasPrefix("no-"), attached == nil,
            let option = knownOptions.first(where: {
                $0.isFlag && $0.isSetting && $0.name == name.dropFirst(3)
            })
        {
            line.given[option.name] = ["false"]
        } else {
            throw unknownOption("--" + name)
        }
    }

    private mutating func takeLetters(_ word: String) throws(CommandError) {
        var letters = word.dropFirst()
        while let letter = letters.popFirst() {
            guard let option = knownOptions.first(where: { $0.letters.contains(letter) }) else {
                throw unknownOption("-" + String(letter))
            }
            if option.isFlag {
                try take(option, attached: nil, as: "-" + String(letter))
                continue
            }
            var attached = letters.isEmpty ? nil : String(letters)
            // Users of kubectl write -o=json.
            if case .word = option.kind, let value = attached, value.hasPrefix("=") {
                attached = String(value.dropFirst())
            }
            return try take(option, attached: attached, as: "-" + String(letter))
        }
    }

    private mutating func take(
        _ option: CommandOption, attached: String?, as spelling: String
    ) throws(CommandError) {
        guard !option.isFlag else {
            guard attached == nil else {
                throw .usage("\(spelling) takes no value, but \"\(attached ?? "")\" was given")
            }
            if option.name == "help" { line.mode = .help }
            if option.name == "version", line.mode == .run { line.mode = .version }
            line.given[option.name] = ["true"]
            return
        }
        guard let value = attached ?? words.popFirst() else {
            throw .usage(
                "\(spelling) needs a value: \(option.placeholder ?? "")", advice: usageAdvice)
        }
        if let problem = option.kind.problem(with: value) {
            throw .usage("\(spelling) " + problem, advice: usageAdvice)
        }
        if option.repeats {
            line.given[option.name, default: []].append(value)
        } else {
            line.given[option.name] = [value]
        }
    }

    private func unknownOption(_ spelling: String) -> CommandError {
        if spelling.hasPrefix("--") {
            let known = knownOptions.map { "--" + $0.name }
            if let near = NearestWord.find(spelling, among: known) {
                return .usage(
                    "unknown option \(spelling); did you mean \(near)?", advice: usageAdvice)
            }
        }
        let owner = program.leaves.first { leaf in
            leaf.command.options.contains { $0.spellings.contains(spelling) }
        }
        if let owner, line.command == nil {
            return .usage(
                """
                option \(spelling) must follow its command, as in \
                "\(program.line(owner.path))"
                """, advice: usageAdvice)
        }
        return .usage("unknown option \(spelling)", advice: usageAdvice)
    }

    private var usageAdvice: EscapedText { "see \"\(program.line(line.path + ["--help"]))\"" }

    // MARK: Arguments

    private func checkArguments() throws(CommandError) {
        guard let command = line.command else {
            guard let group else { return }
            let names = group.commands.map(\.name).joined(separator: ", ")
            throw .usage(
                "\"\(program.name) \(group.name)\" needs one of: \(names)", advice: usageAdvice)
        }
        var rest = line.arguments[...]
        for argument in command.arguments {
            if argument.isRequired, rest.isEmpty {
                throw .usage("\(argument.name) is missing", advice: usageAdvice)
            }
            let taken = argument.repeats ? rest : rest.prefix(1)
            rest = rest.dropFirst(taken.count)
            for word in taken {
                if let problem = argument.kind.problem(with: word) {
                    throw .usage("\(argument.name) " + problem, advice: usageAdvice)
                }
            }
        }
        if let extra = rest.first {
            throw .usage("unexpected argument \"\(extra)\"", advice: usageAdvice)
        }
    }
}

/// A parsed command line, without values from the environment, files and defaults.
package struct ParsedLine: Sendable {
    /// What to do with the command.
    package enum Mode: Sendable {
        case run
        case help
        case version
    }

    package var mode: Mode = .run
    /// The full name of the command; may be empty.
    package var path: [String] = []
    /// Nil without a command, and for one with subcommands.
    package var command: Command?
    /// The values by option. Flags are `true` or `false`.
    package var given: [String: [String]] = [:]
    package var arguments: [String] = []

    package init() {}
}
