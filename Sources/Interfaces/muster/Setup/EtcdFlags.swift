import MusterCommandLine
import MusterRuntime

/// The settings of an etcd server, by the names of its flags.
struct EtcdFlags {
    private var values: [String: String] = [:]

    /// - Parameter variables: lines `ETCD_NAME=VALUE`, of an environment or of a file for systemd.
    init(variables: [String]) {
        for line in variables where line.hasPrefix("ETCD_") {
            let parts = line.dropFirst("ETCD_".count).split(separator: "=", maxSplits: 1)
            guard parts.count == 2 else { continue }
            let name = parts[0].lowercased().replacing("_", with: "-")
            values[name] = parts[1].filter { $0 != "\"" && $0 != "'" }
        }
    }

    /// The settings of a running server. With a configuration file, etcd ignores all others.
    init(of server: ServerProcess, _ context: ProcessContext) throws(CommandError) {
        self.init(variables: ProcessTable.variables(of: server.id))
        take(arguments: server.arguments)
        guard let path = values["config-file"] else { return }
        let bytes = try context.read(ProcessTable.path(path, asSeenBy: server.id))
        values = [:]
        do throws(YAMLError) {
            take(mapping: try YAMLReader.read(bytes))
        } catch {
            throw CommandError(.failed, "\(path), line \(error.line): \(error.problem)")
        }
    }

    var name: String { values["name"] ?? "default" }
    var data: String? { values["data-dir"] }

    /// The options of an agent that follow from these settings. It connects with the server's own
    /// certificate, as etcd's JSON interface does.
    var agentOptions: [String: String] {
        [
            "etcd": firstURL("advertise-client-urls"),
            "etcd-peer": firstURL("initial-advertise-peer-urls"),
            "tls-authority": values["trusted-ca-file"],
            "tls-certificate": values["client-cert-file"] ?? values["cert-file"],
            "tls-key": values["client-key-file"] ?? values["key-file"],
        ].compactMapValues { $0 }
    }

    private func firstURL(_ flag: String) -> String? {
        values[flag]?.split(separator: ",").first.map(String.init)
    }

    private mutating func take(arguments: [String]) {
        for (word, next) in zip(arguments, arguments.dropFirst() + [""]) where word.hasPrefix("-") {
            let name = word.drop { $0 == "-" }.prefix { $0 != "=" }
            let value = word.contains("=") ? String(word[name.endIndex...].dropFirst()) : next
            if !value.isEmpty, !value.hasPrefix("-") { values[String(name)] = value }
        }
    }

    private mutating func take(mapping: YAMLNode?) {
        guard case .mapping(let members) = mapping?.content else { return }
        for member in members where !member.value.isEmpty {
            if case .scalar(let text, _) = member.value.content, !text.isEmpty {
                values[member.key] = text
            } else if member.key == "client-transport-security" {
                take(mapping: member.value)
            }
        }
    }
}
