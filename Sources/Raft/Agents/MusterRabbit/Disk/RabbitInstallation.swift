internal import Glibc
internal import MusterAgent

/// What the files of a machine tell about a broker that does not run.
package struct RabbitInstallation: Sendable {
    /// The path of `enabled_plugins`; nil if it is unknown, or RabbitMQ does not use the file.
    let pluginsFile: String?
    /// The folders of `PATH`.
    let programFolders: [String]

    /// The file lacks the plugins that only others need. These are the ones that members can demand.
    private static let dependencies = [
        "rabbitmq_web_mqtt_examples": "rabbitmq_web_mqtt",
        "rabbitmq_web_mqtt": "rabbitmq_mqtt",
        "rabbitmq_web_stomp_examples": "rabbitmq_web_stomp",
        "rabbitmq_web_stomp": "rabbitmq_stomp",
        "rabbitmq_stream_management": "rabbitmq_stream",
        "rabbitmq_shovel_management": "rabbitmq_shovel",
        "rabbitmq_shovel_prometheus": "rabbitmq_shovel",
        "rabbitmq_federation_management": "rabbitmq_federation",
        "rabbitmq_federation_prometheus": "rabbitmq_federation",
        "rabbitmq_federation": "rabbitmq_exchange_federation",
    ]

    package var software: BrokerSoftware {
        let plugins = enabledPlugins?.flatMap { plugin in
            sequence(first: plugin) { Self.dependencies[$0] }
        }
        return BrokerSoftware(release: release, plugins: plugins.map { Set($0).sorted() })
    }

    /// Packages and archives have their programs in a folder that is named after the release.
    private var release: String? {
        let folder = programFolders.first { LocalFile.exists($0 + "/rabbitmq-server") }
        // A package has only a wrapper there.
        let own = folder.flatMap { ["/usr/sbin", "/sbin"].contains($0) ? nil : $0 }
        let program = try? LocalFile.resolve((own ?? "/usr/lib/rabbitmq/bin") + "/rabbitmq-server")
        return program?.firstMatch(of: /rabbitmq_server-(\d+\.\d+\.\d+)/).map { String($0.1) }
    }

    private var enabledPlugins: [String]? {
        guard let pluginsFile else { return nil }
        // The file exists only after a plugin was enabled. Without its folder, the path may be wrong.
        guard LocalFile.exists(pluginsFile) else {
            let folder = pluginsFile.lastIndex(of: "/").map { String(pluginsFile[...$0]) }
            return access(folder ?? "", X_OK) == 0 ? [] : nil
        }
        // The agent need not be allowed to read the file.
        guard let bytes = try? LocalFile.content(of: pluginsFile, max: 1 << 16) else { return nil }
        let text = String(decoding: bytes, as: UTF8.self).replacing(/%.*|[\s']/, with: "")
        if text.isEmpty { return [] }
        guard let list = text.wholeMatch(of: /\[([\w,]*)\]\./) else { return nil }
        return list.1.split(separator: ",").map(String.init)
    }
}
