package import MusterRuntime

/// A call of a command, with the values of all options.
package struct Invocation: Sendable {
    package let program: Program
    package let command: Command
    /// The full name of the command.
    package let path: [String]
    package let configuration: Configuration
    package let output: Output
    package let logger: Logger
    package let context: ProcessContext

    let line: ParsedLine
    let files: [ConfigurationFile]

    // MARK: Options

    /// Traps if the command has no such option.
    package func text(_ option: String) -> String? {
        let known = command.options + program.options
        precondition(known.contains { $0.name == option }, "the command has no option \(option)")
        return configuration[option].values.last
    }

    /// The values of a repeated option.
    package func texts(_ option: String) -> [String] {
        _ = text(option)
        return configuration[option].values
    }

    /// The value of a flag.
    package func flag(_ option: String) -> Bool { text(option) == "true" }

    /// The value of a number option.
    package func number(_ option: String) -> Int64? { text(option).flatMap { Int64($0) } }

    /// The values of a `numbers` option.
    package func numbers(_ option: String) -> [Int64]? {
        text(option)?.split(separator: ",").compactMap { Int64($0) }
    }

    /// The value of a duration option.
    package func duration(_ option: String) -> Duration? {
        text(option).flatMap(DurationText.milliseconds).map { .milliseconds($0) }
    }

    /// The value of a time option, in milliseconds since 1970.
    package func time(_ option: String) -> Int64? {
        text(option).flatMap { TimeText.milliseconds($0, now: context.now()) }
    }

    /// The keys and values of a `KEY=VALUE` option, by key in byte order.
    package func pairs(_ option: String) -> [(key: String, value: String)] {
        texts(option).map { pair in
            let key = pair.prefix { $0 != "=" }
            return (String(key), String(pair.dropFirst(key.count + 1)))
        }
    }

    // MARK: Arguments

    /// Traps if the command has no such argument.
    package func argument(_ name: String) -> String? { all(name).first }

    /// The values of a repeated argument.
    package func all(_ name: String) -> [String] {
        guard let index = command.arguments.firstIndex(where: { $0.name == name }) else {
            preconditionFailure("the command has no argument \(name)")
        }
        let rest = line.arguments.dropFirst(index)
        return Array(command.arguments[index].repeats ? rest : rest.prefix(1))
    }

    // MARK: Results

    /// Prints the result in the requested format.
    package func show(_ value: ResultValue) throws {
        guard context.rows != .all, let rows = command.layout?.rows else { return try send(value) }
        try send(value.changingRows(at: rows, context.rows.part))
    }

    /// Prints a result that has only rows. Only the wanted ones are asked for their values.
    package func show<Row>(rows: some Collection<Row>, _ value: (Row) -> ResultValue?) throws {
        guard let name = command.layout?.rows else { preconditionFailure("\(path) lists nothing") }
        let values = context.rows.part(of: rows).compactMap(value)
        try send(.object([.init(name: name.description, value: .array(values))]))
    }

    private func send(_ value: ResultValue) throws {
        guard let result = command.result, let layout = result.layout else {
            preconditionFailure("\(path) has no layout")
        }
        assert(
            result.shape.problems(of: value).isEmpty,
            "\(path): \(result.shape.problems(of: value))")
        try output.show(value, layout)
    }
}
