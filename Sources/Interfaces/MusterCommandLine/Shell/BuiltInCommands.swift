import MusterRuntime

/// The commands that every program has.
enum BuiltInCommands {
    static let all = [help, options, configuration, completion, manual, reference, version]

    private static let help = Command(
        "help", "show the help of a command, or the meaning of a word",
        discussion: "If a word is also the name of a command, the help of the command is shown.",
        examples: [
            .init("help", "list the commands"),
            .init("help config show", "show the help of one command"),
            .init("help glossary", "explain all words that have a special meaning"),
        ],
        arguments: [
            CommandArgument(
                "COMMAND", .text, "the words of a command, or a word to explain", count: .any)
        ]
    ) { call in
        let path = call.all("COMMAND")
        guard path.isEmpty || call.program.command(at: path) != nil else {
            let glossary = GlossaryPage(program: call.program, width: call.context.width)
            if let page = glossary.page(of: path) {
                try call.context.writeOutput(page)
                return .ok
            }
            if let error = glossary.suggestion(for: path) { throw error }
            // The parser reports the wrong word and similar ones.
            _ = try LineParser.parse(path + ["--help"], by: call.program)
            throw CommandError.usage("unknown command \"\(path.joined(separator: " "))\"")
        }
        let pages = HelpPages(program: call.program, width: call.context.width)
        try call.context.writeOutput(pages.help(at: path))
        return .ok
    }

    private static let options = Command(
        "options", "list the options of all commands"
    ) { call in
        let pages = HelpPages(program: call.program, width: call.context.width)
        try call.context.writeOutput(pages.commonOptions())
        return .ok
    }

    private static let version = Command(
        "version", "print the version",
        result: Command.Result(
            .object([
                .init("program", .text, "the name and version of the program"),
                .init("version", .text, "the version"),
                .init("libraries", .array(.text), "libraries in use, with their versions"),
            ]), ResultLayout([.lines("program"), .lines("libraries")], name: "version"))
    ) { call in
        let (name, version) = (call.program.name, call.program.version)
        try call.show([
            "program": "\(name) \(version)", "version": .text(version),
            "libraries": .array(call.program.libraries.map { .text($0) }),
        ])
        return .ok
    }

    private static let completion = Command(
        "completion", "print a completion script for a shell",
        discussion: """
            The script completes commands, options, their values, and names such as those of nodes \
            and clusters.
            """,
        examples: [
            .init("completion bash", "print the script for bash, to read with source <(...)"),
            .init(
                "completion fish",
                "print the script for fish, to save in its folder for completions"),
        ],
        arguments: [
            CommandArgument("SHELL", .word(["bash", "zsh", "fish"]), "the shell")
        ]
    ) { call in
        try call.context.writeOutput(
            Completion.script(for: call.argument("SHELL") ?? "", call.program.name))
        return .ok
    }

    private static let manual = Command(
        "man", "write the manual pages to a folder",
        discussion:
            "Writes a page for the program, one for each command and one for the configuration.",
        examples: [.init("man share/man/man1", "write the pages to the folder share/man/man1")],
        arguments: [CommandArgument("FOLDER", .directory, "the folder for the pages")]
    ) { call in
        let folder = call.argument("FOLDER") ?? "."
        for page in ManualPages(program: call.program).all() {
            try call.context.write(page.text, to: folder + "/" + page.name)
        }
        return .ok
    }

    private static let reference = Command(
        "reference", "print the reference of all commands as Markdown",
        options: [
            CommandOption(
                "book", value: "BOOK", .word(Book.allCases.map(\.rawValue)),
                "print only the page of this book, without settings and results")
        ]
    ) { call in
        let book = call.text("book").flatMap(Book.init(rawValue:))
        try call.context.writeOutput(ReferencePage(program: call.program, book: book).markdown())
        return .ok
    }

    private static let configuration = Command(
        "config", "show and check the configuration",
        commands: [ConfigurationCommands.show, ConfigurationCommands.check])
}
