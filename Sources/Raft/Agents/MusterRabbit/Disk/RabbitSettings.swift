internal import MusterAgent
package import MusterModel

/// RabbitMQ's settings of its folders: those in the environment, and then those in `rabbitmq-env.conf`.
///
/// That file is a shell program. It is not run, so values that it computes are unknown.
package struct RabbitSettings: Sendable {
    private var values: [String: String] = [:]
    /// The settings whose values the file computes.
    private var computed: Set<String> = []
    private let programFolders: [String]

    private static let prefix = "RABBITMQ_"

    package init(environment: [String: String]) {
        programFolders = (environment["PATH"] ?? "").split(separator: ":").map(String.init)
        let path = environment["RABBITMQ_CONF_ENV_FILE"] ?? "/etc/rabbitmq/rabbitmq-env.conf"
        // Most installations have no settings there, or no such file.
        let bytes = (try? LocalFile.content(of: path, max: 1 << 20)) ?? []
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") {
            guard let (name, value) = Self.assignment(line) else { continue }
            if value.contains(where: "$`\\".contains) {
                computed.insert(String(name.trimmingPrefix(Self.prefix)))
            } else {
                set(name, value)
            }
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

    package var installation: RabbitInstallation {
        let usual =
            computed.contains("ENABLED_PLUGINS_FILE") ? nil : "/etc/rabbitmq/enabled_plugins"
        let ignoresFile = values["ENABLED_PLUGINS"] != nil || computed.contains("ENABLED_PLUGINS")
        return RabbitInstallation(
            pluginsFile: ignoresFile ? nil : values["ENABLED_PLUGINS_FILE"] ?? usual,
            programFolders: programFolders)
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
        guard words.count == 1, let name = words.first else { return nil }
        return (String(name), String(value))
    }
}
