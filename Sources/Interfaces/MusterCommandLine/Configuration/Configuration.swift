import MusterRuntime

/// The source of a value.
package enum ValueOrigin: Hashable, Sendable {
    case line(option: String)
    case environment(variable: String)
    case file(path: String, line: Int)
    case builtIn
    case unset

    /// As `config show --origin` prints it.
    package var text: String {
        switch self {
        case .line(let option): "option --\(option)"
        case .environment(let variable): "environment \(variable)"
        case .file(let path, let line): "file \(path):\(line)"
        case .builtIn: "default"
        case .unset: "not set"
        }
    }
}

/// The values of all options of a command. The command line takes precedence over the environment,
/// files and defaults, separately for each option. The pairs of a `KEY=VALUE` option are merged by
/// key in the same order.
package struct Configuration: Sendable {
    /// Values with their source.
    package struct Resolved: Hashable, Sendable {
        package let values: [String]
        package let origin: ValueOrigin
    }

    private let resolved: [String: Resolved]

    /// - Parameters:
    /// - files: the first ones take precedence.
    ///   - environment: all variables of the process.
    /// - Throws: `CommandError` with `.usage` for an invalid variable.
    package init(
        options: [CommandOption], line: ParsedLine, environment: [String: String],
        variablePrefix: String, files: [ConfigurationFile]
    ) throws(CommandError) {
        var resolved: [String: Resolved] = [:]
        for option in options {
            var found: [Resolved] = []
            if let values = line.given[option.name] {
                try Self.refuseSecrets(values, option, variablePrefix)
                found.append(Resolved(values: values, origin: .line(option: option.name)))
            }
            if let variable = option.variable(prefix: variablePrefix),
                let text = environment[variable], !text.isEmpty
            {
                let values = try Self.values(of: text, option, variable)
                found.append(Resolved(values: values, origin: .environment(variable: variable)))
            }
            if let start = option.pairVariables(prefix: variablePrefix),
                let pairs = Self.pairs(environment, start, without: option.otherVariables)
            {
                found.append(pairs)
            }
            for file in files where option.isSetting {
                guard let entry = file.entries[option.name] else { continue }
                found.append(
                    Resolved(
                        values: entry.values, origin: .file(path: file.path, line: entry.line)))
            }
            if let value = option.defaultValue {
                found.append(Resolved(values: [value], origin: .builtIn))
            }
            resolved[option.name] = option.kind == .pair ? Self.merge(found) : found.first
        }
        self.resolved = resolved
    }

    package subscript(name: String) -> Resolved {
        resolved[name] ?? Resolved(values: [], origin: .unset)
    }

    /// All users of a machine can read command lines.
    private static func refuseSecrets(
        _ values: [String], _ option: CommandOption, _ prefix: String
    ) throws(CommandError) {
        guard option.kind == .pair else { return }
        for value in values {
            let key = value.prefix { $0 != "=" }
            guard CommandOption.isSecret(key: key) else { continue }
            let variable = option.pairVariables(prefix: prefix).map { start in
                " with the variable " + start + key.uppercased().replacing(".", with: "_") + ","
            }
            let asked = "--\(option.name) \(key)"
            throw .usage(
                "\(asked): all users can see a secret on the command line",
                advice: "set it\(variable ?? "") in a configuration file, or name a file that "
                    + "contains it with \(asked).file=PATH")
        }
    }

    /// The pairs from single variables. Empty variables are ignored.
    private static func pairs(
        _ environment: [String: String], _ start: String, without others: Set<String>
    ) -> Resolved? {
        let names = environment.keys.filter {
            $0.hasPrefix(start) && $0.count > start.count && environment[$0] != ""
                && !others.contains($0)
        }.sorted()
        guard let first = names.first else { return nil }
        let values = names.map { name in
            let key = name.dropFirst(start.count).lowercased().replacing("_", with: ".")
            return key + "=" + (environment[name] ?? "")
        }
        return Resolved(values: values, origin: .environment(variable: first))
    }

    private static func values(
        of text: String, _ option: CommandOption, _ variable: String
    ) throws(CommandError) -> [String] {
        let values =
            option.kind == .pair
            ? text.split(separator: ",").map(String.init) : option.values(in: text)
        for value in values {
            if let problem = option.kind.problem(with: value) {
                throw .usage("the variable \(variable) " + problem)
            }
        }
        return values
    }

    /// Merges the pairs of all sources, with the origin of the first.
    private static func merge(_ sources: [Resolved]) -> Resolved? {
        guard let first = sources.first else { return nil }
        var seen: Set<Substring> = []
        var pairs: [String] = []
        for source in sources {
            // The last value of a key within one source is valid.
            var own: Set<Substring> = []
            for pair in source.values.reversed() {
                let key = pair.prefix { $0 != "=" }
                if !seen.contains(key), own.insert(key).inserted { pairs.append(pair) }
            }
            seen.formUnion(own)
        }
        return Resolved(values: pairs.sorted(), origin: first.origin)
    }
}
