import MusterRuntime

/// The settings in a configuration file.
package struct ConfigurationFile: Sendable {
    /// The values of a setting and their line.
    package struct Entry: Sendable {
        package let values: [String]
        package let line: Int
    }

    package let path: String
    /// By the option's name.
    package let entries: [String: Entry]

    /// Parses a file.
    ///
    /// - Throws: `CommandError` with `.usage`, the file, the line and, for an unknown key, the most
    ///   similar one.
    package static func read(
        _ bytes: [UInt8], path: String, settings: [CommandOption]
    ) throws(CommandError) -> ConfigurationFile {
        let document: YAMLNode?
        do {
            document = try YAMLReader.read(bytes)
        } catch {
            throw problem("\(error.problem)", path, error.line)
        }
        guard let document, !document.isEmpty else {
            return ConfigurationFile(path: path, entries: [:])
        }
        guard case .mapping(let members) = document.content else {
            throw problem(
                "a configuration must be a mapping of keys to values, not \(document.kindName)",
                path,
                document.line)
        }
        var entries: [String: Entry] = [:]
        for member in members {
            guard let setting = setting(member.key, settings) else {
                throw unknown(member, settings, path)
            }
            if let before = entries[setting.name] {
                throw problem(
                    "\(member.key) is already set in line \(before.line)", path, member.line)
            }
            let values = try values(of: member, setting, path)
            entries[setting.name] = Entry(values: values, line: member.line)
        }
        return ConfigurationFile(path: path, entries: entries)
    }

    /// Finds the setting of a key. Letter case, hyphens and underscores do not matter.
    private static func setting(_ key: String, _ settings: [CommandOption]) -> CommandOption? {
        settings.first { $0.name == key } ?? settings.first { letters($0.name) == letters(key) }
    }

    /// What counts in the name of a key.
    static func letters(_ name: String) -> String {
        name.lowercased().filter { $0 != "-" && $0 != "_" }
    }

    private static func values(
        of member: YAMLNode.Member, _ setting: CommandOption, _ path: String
    ) throws(CommandError) -> [String] {
        var values: [String] = []
        switch member.value.content {
        case .scalar(let text, _):
            guard !member.value.isEmpty else {
                throw problem("\(member.key) has no value", path, member.line)
            }
            values = setting.values(in: text)
        case .sequence(let nodes) where setting.repeats && setting.kind != .pair:
            for node in nodes {
                guard case .scalar(let text, _) = node.content else {
                    throw problem("\(member.key) must be a list of single values", path, node.line)
                }
                values.append(text)
            }
        case .mapping(let members) where setting.kind == .pair:
            for inner in members {
                guard case .scalar(let text, _) = inner.value.content else {
                    throw problem(
                        "\(member.key).\(inner.key) needs a single value", path, inner.line)
                }
                values.append(inner.key + "=" + text)
            }
        default:
            let wanted: EscapedText =
                setting.kind == .pair
                ? "a mapping" : setting.repeats ? "a value or a list" : "a single value"
            throw problem(
                "\(member.key) needs \(wanted), not \(member.value.kindName)", path, member.line)
        }
        values = values.map(setting.kind.spelled)
        for value in values {
            if let wrong = setting.kind.problem(with: value) {
                throw problem("\(member.key) " + wrong, path, member.line)
            }
        }
        return values
    }

    private static func unknown(
        _ member: YAMLNode.Member, _ settings: [CommandOption], _ path: String
    ) -> CommandError {
        let near = NearestWord.find(letters(member.key), among: settings.map { letters($0.name) })
        if let near, let setting = setting(near, settings) {
            return problem(
                "unknown key \"\(member.key)\"; did you mean \"\(setting.name)\"?", path,
                member.line)
        }
        let names = settings.map(\.name).joined(separator: ", ")
        return problem(
            "unknown key \"\(member.key)\"; the known keys are \(names)", path, member.line)
    }

    private static func problem(_ text: EscapedText, _ path: String, _ line: Int) -> CommandError {
        .usage("\(path), line \(line): " + text)
    }
}

/// Finds the configuration files: the one from `--config` or its variable, the user's, and the
/// machine's. The first ones take precedence.
enum ConfigurationSearch {
    static func files(
        for program: Program, line: ParsedLine, _ context: ProcessContext
    ) throws(CommandError) -> [ConfigurationFile] {
        let named =
            line.given[StandardOptions.configuration.name]?.last
            ?? context.environment[program.variablePrefix + "CONFIG"]
        let user = userPath(program, context)
        var files: [ConfigurationFile] = []
        let settings = program.settings
        for (path, isNamed) in paths(for: program, named: named, context) {
            let bytes: [UInt8]
            do {
                bytes = try context.readFile(path)
            } catch {
                // With `sudo`, HOME may be the folder of another user.
                let isForeign = error == .notPermitted && path == user
                if !isNamed && (error == .missing || isForeign) { continue }
                throw error.commandError(path)
            }
            files.append(try ConfigurationFile.read(bytes, path: path, settings: settings))
        }
        return files
    }

    /// - Parameter named: the value of `--config` or its variable.
    static func paths(
        for program: Program, named: String?, _ context: ProcessContext
    ) -> [(path: String, isNamed: Bool)] {
        var paths: [(path: String, isNamed: Bool)] = []
        if let named, !named.isEmpty { paths.append((named, true)) }
        if let user = userPath(program, context) { paths.append((user, false)) }
        return paths + [("/etc/\(program.name)/\(program.name).yaml", false)]
    }

    private static func userPath(_ program: Program, _ context: ProcessContext) -> String? {
        if let folder = context.environment["XDG_CONFIG_HOME"], folder.hasPrefix("/") {
            return folder + "/\(program.name)/config.yaml"
        }
        guard let home = context.environment["HOME"], home.hasPrefix("/") else { return nil }
        return home + "/.config/\(program.name)/config.yaml"
    }
}
