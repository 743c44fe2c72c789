package import MusterCommandLine
package import MusterMember
package import MusterRuntime

/// The line of one member, such as `server {address};`.
///
/// Nobody knows how the reader of the line splits it, and nothing is escaped. So a value may have only characters
/// that are special to no configuration file and no shell. A member with another value gets no line.
package struct LinePattern: Sendable {
    /// Why a member gets no line, as the end of a sentence.
    package struct Unfit: Error, Hashable {
        package let reason: EscapedText
    }

    private enum Part: Sendable {
        case text(String)
        case field(Field)
    }

    private enum Field: Sendable {
        case node, address, host, port, zone
        case label(String)
    }

    private var parts: [Part] = []

    package static let placeholders = "{node}, {address}, {host}, {port}, {zone} and {label.KEY}"

    /// Braces around anything but a word are text, as are those of a variable such as `${name}`.
    package init(_ pattern: String) throws(CommandError) {
        var rest = pattern[...]
        while let open = rest.firstIndex(of: "{") {
            let (before, after) = (rest[..<open], rest[open...].dropFirst())
            let word = after.prefix { $0.isLetter || $0.isNumber || "._-/".contains($0) }
            guard word.first?.isLetter == true, after.dropFirst(word.count).first == "}",
                before.last != "$"
            else {
                parts.append(.text(before + "{"))
                rest = after
                continue
            }
            parts += [.text(String(before)), .field(try Self.field(word))]
            rest = after.dropFirst(word.count + 1)
        }
        parts.append(.text(String(rest)))
    }

    /// The line has no line end.
    package func line(for member: Endpoints.Endpoint) throws(Unfit) -> String {
        var line = ""
        for part in parts {
            switch part {
            case .text(let text): line += text
            case .field(let field): line += try Self.value(of: field, member)
            }
        }
        return line
    }

    private static func field(_ word: Substring) throws(CommandError) -> Field {
        switch word {
        case "node": return .node
        case "address": return .address
        case "host": return .host
        case "port": return .port
        case "zone": return .zone
        case _ where word.hasPrefix("label.") && word != "label.":
            return .label(String(word.dropFirst("label.".count)))
        default:
            throw .usage(
                "--each cannot fill in {\(String(word))}", advice: "it knows \(placeholders)")
        }
    }

    private static func value(of field: Field, _ member: Endpoints.Endpoint) throws(Unfit) -> String
    {
        switch field {
        case .node: try plain(member.node, "name")
        case .address: try plain(member.address, "address")
        case .host: try plain(HostPort(member.address)?.host ?? member.address, "address")
        case .port: try plain(HostPort(member.address).map { "\($0.port)" }, "port in its address")
        case .zone: try plain(member.zone, "zone")
        case .label(let key): try plain(member.labels[key], "label \(key)")
        }
    }

    /// A missing value could shift the other words of a line, and one with a leading dash could be an option.
    static func plain(_ value: String?, _ what: EscapedText) throws(Unfit) -> String {
        guard let value, !value.isEmpty else { throw Unfit(reason: "it has no \(what)") }
        let isPlain = value.unicodeScalars.allSatisfy { scalar in
            scalar.properties.isAlphabetic || "0123456789._-:/".unicodeScalars.contains(scalar)
        }
        guard isPlain && !value.hasPrefix("-") || isIPv6WithPort(value) else {
            throw Unfit(
                reason: "its \(what) \"\(value)\" has characters that could change the file")
        }
        return value
    }

    private static func isIPv6WithPort(_ value: String) -> Bool {
        guard value.hasPrefix("["), let host = HostPort(value)?.host else { return false }
        return host.allSatisfy { $0.isHexDigit || $0 == ":" || $0 == "." }
    }
}
