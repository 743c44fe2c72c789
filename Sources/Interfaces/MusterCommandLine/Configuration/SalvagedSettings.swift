/// The values that can still be read from a command line, variables and files that have a mistake.
///
/// They have the precedence of a `Configuration`, and are not checked. Unknown options are skipped,
/// and a file that is no valid YAML is read line by line.
package struct SalvagedSettings: Sendable {
    private let program: Program
    private let context: ProcessContext
    private var members: [YAMLNode.Member] = []

    package init(of program: Program, _ context: ProcessContext) {
        self.program = program
        self.context = context
        let named = self[StandardOptions.configuration.name]
        for (path, _) in ConfigurationSearch.paths(for: program, named: named, context) {
            // The command has reported a file that cannot be read.
            members += Self.members(of: (try? context.readFile(path)) ?? [])
        }
    }

    /// The first word that is the name of a command.
    package var command: String? {
        context.words.first { word in program.commands.contains { $0.name == word } }
    }

    /// Whether the command line has the option.
    package func isGiven(_ option: String) -> Bool {
        context.words.contains { $0 == "--" + option || $0.hasPrefix("--\(option)=") }
    }

    /// The single value of an option; nil if none was found.
    package subscript(option: String) -> String? {
        onLine(option) ?? inEnvironment(option) ?? inFiles(option)
    }

    private func onLine(_ option: String) -> String? {
        let known = (program.settings + program.options).first { $0.name == option }
        let spellings = known?.spellings ?? ["--" + option]
        let words = context.words
        for (index, word) in words.enumerated().reversed() {
            if spellings.contains(word), index + 1 < words.count { return words[index + 1] }
            if word.hasPrefix("--\(option)=") { return String(word.dropFirst(option.count + 3)) }
        }
        return nil
    }

    private func inEnvironment(_ option: String) -> String? {
        let name = program.variablePrefix + option.uppercased().replacing("-", with: "_")
        return context.environment[name].flatMap { $0.isEmpty ? nil : $0 }
    }

    private func inFiles(_ option: String) -> String? {
        let wanted = ConfigurationFile.letters(option)
        for member in members where ConfigurationFile.letters(member.key) == wanted {
            if case .scalar(let text, _) = member.value.content, !member.value.isEmpty {
                return text
            }
        }
        return nil
    }

    private static func members(of bytes: [UInt8]) -> [YAMLNode.Member] {
        func mapping(_ text: [UInt8]) -> [YAMLNode.Member]? {
            // The command has reported the mistake.
            guard case .mapping(let members) = (try? YAMLReader.read(text))?.content else {
                return nil
            }
            return members
        }
        return mapping(bytes)
            ?? bytes.split(separator: UInt8(ascii: "\n")).flatMap { line in
                mapping(Array(line.drop { $0 <= UInt8(ascii: " ") })) ?? []
            }
    }
}
