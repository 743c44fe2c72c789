/// The options and arguments for one command, from a source other than a command line, such as an
/// HTTP request. The values are checked when the command runs.
package struct CommandInput: Hashable, Sendable {
    /// An option by its long name.
    package struct Option: Hashable, Sendable {
        package let name: String
        /// Nil for a flag that is set.
        package let value: String?

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }

        package init(flag name: String) {
            self.name = name
            value = nil
        }

        /// Reads `NAME=VALUE`, or `NAME` for a flag.
        package init(assignment: some StringProtocol) {
            name = String(assignment.prefix { $0 != "=" })
            let hasValue = assignment.count > name.count
            value = hasValue ? String(assignment.dropFirst(name.count + 1)) : nil
        }
    }

    package let command: String
    package let options: [Option]
    package let arguments: [String]

    package init(_ command: String, options: [Option] = [], arguments: [String] = []) {
        self.command = command
        self.options = options
        self.arguments = arguments
    }

    /// The last value of an option; nil if the option is not given.
    package func value(of option: String) -> String? {
        options.last { $0.name == option }?.value
    }
}

extension CommandInput: CustomStringConvertible {
    /// For log messages: `remove --reason=broken -- n3`.
    package var description: String {
        let texts = options.map { option in
            "--" + option.name + (option.value.map { "=" + $0 } ?? "")
        }
        return ([command] + texts + ["--"] + arguments).joined(separator: " ")
    }
}
