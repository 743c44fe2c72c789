/// An option of a command, or of all commands.
package struct CommandOption: Sendable {
    /// The long name without dashes: `output`.
    package let name: String
    /// Short names. Help texts show only the first one.
    package let letters: [Character]
    /// The placeholder of the value in help texts: `FORM`; nil for a flag.
    package private(set) var placeholder: String?
    package private(set) var kind: ValueKind = .word(["true", "false"])
    package let summary: String
    package private(set) var defaultValue: String?
    package private(set) var repeats = false
    /// Whether the environment and the configuration file can set it, too.
    package private(set) var isSetting: Bool
    /// Variables that begin like those of single pairs, but mean something else.
    package private(set) var otherVariables: Set<String> = []

    package init(
        _ name: String, _ letters: Character..., value placeholder: String,
        _ kind: ValueKind, _ summary: String, default defaultValue: String? = nil,
        repeats: Bool = false, isSetting: Bool = false
    ) {
        self.name = name
        self.letters = letters
        self.placeholder = placeholder
        self.kind = kind
        self.summary = summary
        self.defaultValue = defaultValue
        self.repeats = repeats
        self.isSetting = isSetting
    }

    package init(
        flag name: String, _ letters: Character..., summary: String, isSetting: Bool = false
    ) {
        self.name = name
        self.letters = letters
        self.summary = summary
        self.isSetting = isSetting
    }

    package var isFlag: Bool { placeholder == nil }

    /// The same option, whose pairs are not in these variables.
    package func without(variables: Set<String>) -> CommandOption {
        var option = self
        option.otherVariables = variables
        return option
    }

    /// The values of one text. People write a list as `a, b`.
    package func values(in text: String) -> [String] {
        guard repeats, kind != .pair else { return [text] }
        return text.split(separator: ",").map { part in
            String(part.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed())
        }.filter { !$0.isEmpty }
    }

    /// The same option as a setting.
    package var asSetting: CommandOption {
        var option = self
        option.isSetting = true
        return option
    }

    /// The environment variable: `MUSTER_LOG_LEVEL`; nil if it is no setting.
    package func variable(prefix: String) -> String? {
        guard isSetting else { return nil }
        return prefix + name.uppercased().replacing("-", with: "_")
    }

    /// The prefix of variables that set single pairs: `MUSTER_KAFKA_` for
    /// `MUSTER_KAFKA_SASL_MECHANISM`, the key `sasl.mechanism`; nil for other options.
    package func pairVariables(prefix: String) -> String? {
        kind == .pair ? variable(prefix: prefix).map { $0 + "_" } : nil
    }

    /// Whether the value of a pair with this key is a secret, and not the path of one.
    package static func isSecret(key: some StringProtocol) -> Bool {
        let key = key.lowercased()
        let ends = [".file", ".location", ".url", ".keytab", ".id"]
        if ends.contains(where: { key.hasSuffix($0) }) { return false }
        let words = [
            "password", "passphrase", "secret", "token", "key", "jaas", "credential",
            "oauthbearer.config",
        ]
        return words.contains { key.contains($0) }
    }

    /// As in help texts: `-o, --output FORM`.
    package var usage: String {
        let letter = letters.first.map { "-\($0), " } ?? "    "
        return letter + "--" + name + (placeholder.map { " " + $0 } ?? "")
    }
}
