/// A complete command that a person can type: `muster retry n4 --cluster orders`. Every command that
/// Muster advises about a cluster is written by this type.
package struct CommandText: Hashable, Sendable, CustomStringConvertible {
    private let command: String
    private let arguments: [String]
    private let options: [String]
    private var overrides = ""

    /// - Parameters:
    ///   - arguments: names and other values, which may be any text.
    ///   - options: the options with their values.
    ///   - cluster: nil: the log contains only one.
    package init(
        _ command: String, _ arguments: String..., options: [String] = [], of cluster: ClusterID?
    ) {
        self.init(command, arguments: arguments, options: options, of: cluster)
    }

    package init(
        _ command: String, arguments: [String], options: [String], of cluster: ClusterID?
    ) {
        self.command = command
        self.arguments = arguments
        self.options = options + (cluster.map { ["--cluster", $0.text] } ?? [])
    }

    /// The same command with flags that override policies, and with a reason, which the reader has to
    /// complete.
    package func overriding(_ flags: [String]) -> CommandText {
        if flags.isEmpty { return self }
        var text = self
        text.overrides =
            flags.map { " " + ShellWords.quoted("--" + $0) }.joined() + " --reason \"…\""
        return text
    }

    /// `permit`, `finish` or `release` for the claim under which `muster status` lets people repair a node.
    package static func forRepair(
        _ command: String, _ node: NodeID, options: [String] = [], of cluster: ClusterID?
    ) -> CommandText {
        CommandText(command, node.text, options: ["--name", "repair"] + options, of: cluster)
    }

    package var description: String {
        func quoted(_ words: [String]) -> String {
            words.map { " " + ShellWords.quoted($0) }.joined()
        }
        let start = "muster " + command
        // A name may look like an option.
        return arguments.contains { $0.hasPrefix("-") }
            ? start + quoted(options) + overrides + " --" + quoted(arguments)
            : start + quoted(arguments + options) + overrides
    }
}
