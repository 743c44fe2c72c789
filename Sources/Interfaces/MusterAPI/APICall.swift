package import MusterCommandLine
import MusterHTTP
import MusterModel
import MusterRuntime
import MusterWire

/// One run of a command for an HTTP request.
package struct APICall: Hashable, Sendable {
    /// The requested part of the rows.
    package struct Page: Hashable, Sendable {
        var from = 0
        var count: Int?

        /// One more row shows whether there is a next page.
        var window: RowWindow {
            RowWindow(skip: from, count: count.map { min($0, .max - 1) + 1 } ?? .max)
        }
    }

    package let input: CommandInput
    /// The query parameters of the client.
    let query: [HTTPRequest.Field]
    private(set) var page = Page()
    /// Whether the client has asked for CSV instead of JSON.
    private(set) var wantsCSV = false

    /// The parameter that chooses the format of the answer, and its values.
    static let output = (name: "output", values: ["json", "csv"])

    /// The cluster in the query; nil if the query names none.
    var cluster: ClusterID? {
        query.last { $0.name == "cluster" }.map { ClusterID(unchecked: $0.value) }
    }

    var isDry: Bool { input.options.contains(.dryRun) }

    /// Whether the answer never changes, because it is about decisions that are given by number.
    var isSettled: Bool {
        ["at", "diff"].contains(input.command) && input.arguments.allSatisfy { UInt64($0) != nil }
    }

    /// The number of the first decision after the requested part of the history; nil for other
    /// queries.
    var following: UInt64? {
        func number(_ option: String) -> UInt64? {
            input.value(of: option).flatMap { UInt64($0) }
        }
        guard input.command == "log", let count = number("limit") else { return nil }
        return max(1, number("from") ?? 1).addingReportingOverflow(count).partialValue
    }

    /// - Parameters:
    ///   - arguments: the segments of the path after the command.
    ///   - fields: the options with their values.
    ///   - fixed: options that the server sets.
    /// - Throws: a usage error for an unknown name or an invalid value.
    init(
        _ command: MusterCommandLine.Command, arguments: [String], _ fields: [HTTPRequest.Field],
        fixed: [CommandInput.Option]
    ) throws(CommandError) {
        var options: [CommandInput.Option] = []
        for field in fields {
            if command.hasPages, try page.take(field) { continue }
            if field.name == Self.output.name {
                guard Self.output.values.contains(field.value) else {
                    throw .usage("output is json or csv, not \"\(field.value)\"")
                }
                wantsCSV = field.value == "csv"
                continue
            }
            guard let option = command.parameters.first(where: { $0.name == field.name }) else {
                let names = command.parameters.map { EscapedText($0.name) }
                throw .usage(
                    "\"\(command.name)\" has no parameter \"\(field.name)\"",
                    advice: "it has " + EscapedText.joined(names, by: ", "))
            }
            if option.isFlag {
                switch field.value {
                case "", "true": options.append(.init(flag: option.name))
                case "false": continue
                default: throw .usage("\(field.name) is true or false, not \"\(field.value)\"")
                }
            } else {
                options.append(.init(option.name, field.value))
            }
        }
        query = fields
        input = CommandInput(command.name, options: options + fixed, arguments: arguments)
    }
}

extension CommandInput.Option {
    static let dryRun = Self(flag: "dry-run")
}

extension APICall.Page {
    static let parameters = ["skip", "limit"]

    /// - Returns: false if the field does not describe a page.
    fileprivate mutating func take(_ field: HTTPRequest.Field) throws(CommandError) -> Bool {
        guard Self.parameters.contains(field.name) else { return false }
        guard let number = Int(field.value), number >= 0 else {
            throw .usage("\(field.name) needs a whole number, not \"\(field.value)\"")
        }
        if field.name == "limit" { count = number } else { from = number }
        return true
    }
}

/// The parameters of a request for a change: a JSON object whose members are named like the options
/// of the command.
enum RequestBody {
    /// - Throws: a usage error for an invalid body.
    static func fields(_ bytes: [UInt8]) throws(CommandError) -> [HTTPRequest.Field] {
        if bytes.isEmpty { return [] }
        do {
            return try JSONReader().read(bytes, .input) {
                root throws(JSONReadError) -> [HTTPRequest.Field] in
                var fields: [HTTPRequest.Field] = []
                for (name, value) in try root.object().members {
                    for text in try texts(value) { fields.append(.init(name.string, text)) }
                }
                return fields
            }
        } catch {
            throw .usage("the body is no JSON object of options: \(error.sentence)")
        }
    }

    /// Returns a value as the text of an option; several for an array.
    private static func texts(_ value: JSONValue) throws(JSONReadError) -> [String] {
        if value.isNull { return [] }
        // A value that is not a text is a flag, a number or a list.
        if let text = try? value.string() { return [text] }
        if let flag = try? value.bool() { return [String(flag)] }
        if let number = try? value.integer(UInt64.self) { return [String(number)] }
        return try value.array().read { element throws(JSONReadError) in try element.string() }
    }
}
