import MusterRuntime

/// `config show` and `config check`.
enum ConfigurationCommands {
    private static let setting: ResultShape = .object([
        .init("key", .text, "the key of the setting in a configuration file"),
        .init("values", .array(.text), "the values of the setting; secrets are hidden"),
        .init("origin", .text, "the source of the values"),
        .init("variable", .text, "the environment variable of the setting"),
        .init("summary", .text, "the description of the setting"),
    ])

    static let show = Command(
        "show", "print the current settings",
        discussion: """
            The command line takes precedence over environment variables, variables over \
            configuration files, and files over defaults. This applies to each setting separately.

            The configuration files take precedence in this order: the file that --config or its \
            variable names, the file of the user in the folder .config of the home folder (or in \
            XDG_CONFIG_HOME), and the file of the machine in /etc.
            """,
        examples: [
            .init("config show", "print the current settings"),
            .init("config show --origin", "also print the source of each value"),
        ],
        options: [CommandOption(flag: "origin", summary: "also print the source of each value")],
        result: Command.Result(
            .object([.init("settings", .array(setting), "all settings, by key")]),
            layout(hasOrigin: true))
    ) { call in
        let settings = call.program.settings
        let configuration = try Configuration(
            options: settings, line: call.line, environment: call.context.environment,
            variablePrefix: call.program.variablePrefix, files: call.files)
        let rows = settings.map { setting -> ResultValue in
            let found = configuration[setting.name]
            return .object([
                "key": .text(setting.name),
                "values": .texts(found.values.map { redact($0, setting) }),
                "origin": .text(found.origin.text),
                "variable": .text(setting.variable(prefix: call.program.variablePrefix) ?? ""),
                "summary": .text(setting.summary),
            ])
        }
        try call.output.show(
            .object(["settings": .array(rows)]), layout(hasOrigin: call.flag("origin")))
        return .ok
    }

    private static func layout(hasOrigin: Bool) -> ResultLayout {
        .table(
            "settings", name: "key", empty: "no settings",
            [
                .init("KEY", "key"), .init("VALUE", "values"),
                .init("ORIGIN", "origin", wide: !hasOrigin),
                .init("VARIABLE", "variable", wide: true),
            ])
    }

    /// Hides the secret values of pairs, and the credentials in URLs.
    static func redact(_ value: String, _ setting: CommandOption) -> String {
        let hidden = "(hidden)"
        if setting.kind == .pair {
            let key = value.prefix { $0 != "=" }
            return CommandOption.isSecret(key: key) ? key + "=" + hidden : value
        }
        guard let start = value.firstRange(of: "//"), let at = value.lastIndex(of: "@"),
            start.upperBound <= at
        else { return value }
        return value[..<start.upperBound] + hidden + value[at...]
    }

    static let check = Command(
        "check", "check the configuration files and the environment",
        discussion: """
            Reads all configuration files that the program would use, and reports errors in them. \
            The command also reports environment variables that have the prefix of the program but \
            no effect.
            """,
        examples: [.init("config check --config new.yaml", "check a file before it is used")],
        exitCodes: [.unhealthy],
        result: Command.Result(
            .object([
                .init("files", .array(.text), "the files that were read"),
                .init("warnings", .array(.text), "the variables that have no effect"),
            ]), ResultLayout([.facts([.init("files read", "files")]), .lines("warnings")]))
    ) { call in
        let prefix = call.program.variablePrefix
        let known =
            call.program.settings.compactMap { $0.variable(prefix: prefix) }
            + [prefix + "CONFIG"]
        // Checks all settings, not only those of this command.
        _ = try Configuration(
            options: call.program.settings, line: ParsedLine(),
            environment: call.context.environment, variablePrefix: prefix, files: call.files)
        let pairs = call.program.settings.compactMap { $0.pairVariables(prefix: prefix) }
        let strangers = call.context.environment.keys
            .filter { name in
                name.hasPrefix(prefix) && !known.contains(name)
                    && !pairs.contains { name.hasPrefix($0) }
            }.sorted()
        let warnings = strangers.map { name in
            let near = NearestWord.find(name, among: known)
            return "the variable \(name) has no effect"
                + (near.map { "; did you mean \($0)?" } ?? "")
        }
        try call.show(
            .object(["files": .texts(call.files.map(\.path)), "warnings": .texts(warnings)]))
        return warnings.isEmpty ? .ok : .unhealthy
    }
}
