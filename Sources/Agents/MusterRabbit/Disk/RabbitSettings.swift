internal import MusterAgent
package import MusterModel

/// RabbitMQ's settings of its folders: those in the environment, and then those in `rabbitmq-env.conf`.
///
/// That file is a shell program. It is not run, so values that it computes are unknown.
package struct RabbitSettings: Sendable {
    private var values: [String: String] = [:]

    private static let prefix = "RABBITMQ_"

    package init(environment: [String: String]) {
        let path = environment["RABBITMQ_CONF_ENV_FILE"] ?? "/etc/rabbitmq/rabbitmq-env.conf"
        // Most installations have no settings there, or no such file.
        let bytes = (try? LocalFile.content(of: path, max: 1 << 20)) ?? []
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") {
            if let (name, value) = Self.assignment(line) { set(name, value) }
        }
        for (name, value) in environment where name.hasPrefix(Self.prefix) { set(name, value) }
    }

    /// The folder of a broker.
    package func folder(of node: NodeID) -> String {
        values["MNESIA_DIR"] ?? "\(values["MNESIA_BASE"] ?? "/var/lib/rabbitmq/mnesia")/\(node)"
    }

    /// Where a broker writes its log, unless `rabbitmq.conf` says otherwise.
    package func log(of node: NodeID) -> BrokerLog {
        BrokerLog(
            path: values["LOGS"] ?? "\(values["LOG_BASE"] ?? "/var/log/rabbitmq")/\(node).log")
    }

    /// The path of `rabbitmq.conf`. RabbitMQ's setting may lack the extension.
    var configurationFile: String {
        let path = values["CONFIG_FILE"] ?? "/etc/rabbitmq/rabbitmq"
        return path.hasSuffix(".conf") || path.hasSuffix(".config") ? path : path + ".conf"
    }

    private mutating func set(_ name: String, _ value: String) {
        if value.isEmpty { return }
        values[name.hasPrefix(Self.prefix) ? String(name.dropFirst(Self.prefix.count)) : name] =
            value
    }

    /// `NAME=VALUE`, perhaps with `export` and quotes; nil for other lines.
    private static func assignment(_ line: Substring) -> (String, String)? {
        guard let equals = line.firstIndex(of: "=") else { return nil }
        let words = line[..<equals].split(whereSeparator: \.isWhitespace).drop { $0 == "export" }
        var value = line[equals...].dropFirst()
        if let quote = value.first, quote == "\"" || quote == "'" {
            value = value.dropFirst().prefix { $0 != quote }
        } else {
            value = value.prefix { !$0.isWhitespace && $0 != ";" }
        }
        guard words.count == 1, let name = words.first, !value.contains(where: "$`\\".contains)
        else { return nil }
        return (String(name), String(value))
    }
}
