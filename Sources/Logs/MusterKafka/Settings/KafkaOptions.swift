package import MusterLog
package import MusterRuntime

/// The address of a Kafka log and the settings of its clients.
package struct KafkaOptions: Sendable {
    /// The URL as the user gave it, for messages.
    package let url: String
    /// The bootstrap servers, `host:port,host:port`.
    package let servers: String
    /// The prefix of the topic names. A dot follows it.
    package let prefix: String
    /// librdkafka's properties. They override those that Muster sets.
    package var properties: [(name: String, value: String)] = []
    /// The path of a properties file. `properties` override its values.
    package var file: String?
    package var logger = Logger.silent
    /// The time-out of one request.
    package var timeout: Duration = .seconds(10)
    /// The default of `session.timeout.ms`.
    package var sessionTimeout: Duration = .seconds(6)

    /// - Parameter url: `kafka://HOST:PORT[,HOST:PORT]/PREFIX`. The default prefix is `muster`.
    /// - Throws: `badURL`.
    package init(url: String) throws(LogError) {
        self.url = url
        guard url.hasPrefix("kafka://") else { throw .badURL(url, reason: Self.form) }
        if let at = url.lastIndex(of: "@") {
            // The part before the `@` may contain a password, also with a slash.
            throw .badURL(
                "kafka://…\(url[at...])",
                reason: "it names a user; set sasl.username and sasl.password.file instead")
        }
        let parts = url.dropFirst("kafka://".count).split(
            separator: "/", omittingEmptySubsequences: false)
        servers = parts.first.map(String.init) ?? ""
        try Self.check(servers, of: url)
        guard parts.count <= 2 else {
            throw .badURL(url, reason: "the prefix contains a slash; \(Self.form)")
        }
        prefix = parts.count == 2 && !parts[1].isEmpty ? String(parts[1]) : "muster"
        let isPlain = prefix.allSatisfy {
            $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0))
        }
        guard isPlain, prefix.utf8.count <= 200 else {
            throw .badURL(
                url,
                reason: "the prefix may have at most 200 characters: letters, digits, dots, dashes "
                    + "and underscores")
        }
    }

    private static let form =
        "give kafka://HOST:PORT[,HOST:PORT]/PREFIX, for instance kafka://localhost:9092/muster"

    private static func check(_ servers: String, of url: String) throws(LogError) {
        let each = servers.split(separator: ",")
        if each.isEmpty {
            throw .badURL(url, reason: "it names no broker; \(form)")
        }
        for server in each where !server.hasSuffix("]") {
            guard let colon = server.lastIndex(of: ":") else { continue }
            // librdkafka truncates a port number that is too large.
            let port = server[server.index(after: colon)...]
            guard UInt16(port) ?? 0 > 0 else {
                throw .badURL(url, reason: "\"\(port)\" is not a port number; \(form)")
            }
        }
    }

    /// - Throws: `badProperty`.
    package mutating func take(_ client: KafkaClientChoice) throws(LogError) {
        (file, logger) = (client.file, client.logger)
        for (name, value) in client.properties { try set(name, value) }
    }

    /// Sets a property of librdkafka. It overrides earlier values. If `.file` follows the name of a
    /// secret, the value is the path of a file that contains the secret.
    ///
    /// - Throws: `badProperty` if Muster depends on the property.
    package mutating func set(_ name: String, _ value: String) throws(LogError) {
        // librdkafka also takes the properties of topics with this prefix.
        if let reason = Self.reserved[String(name.trimmingPrefix("topic."))] {
            throw .badProperty(name, reason: "it cannot be set, because \(reason)")
        }
        properties.append((name, value))
    }

    static let secrets: Set<String> = [
        "sasl.password", "ssl.key.password", "ssl.keystore.password", "ssl.key.pem",
        "sasl.oauthbearer.client.secret", "sasl.oauthbearer.config",
        "sasl.oauthbearer.client.credentials.client.secret",
        "sasl.oauthbearer.assertion.private.key.passphrase",
        "sasl.oauthbearer.assertion.private.key.pem",
    ]

    /// For `sasl.password.file` it is `sasl.password`; nil if the property names no file with a secret.
    static func secret(inFileOf property: String) -> String? {
        secrets.first { "\($0).file" == property }
    }

    /// The properties that Muster depends on, with the reason.
    static let reserved = [
        "bootstrap.servers": "the URL names the brokers",
        "metadata.broker.list": "the URL names the brokers",
        "acks": "an append succeeds only when all in-sync replicas have the record",
        "request.required.acks":
            "an append succeeds only when all in-sync replicas have the record",
        "enable.idempotence": "appends must keep their order",
        "transactional.id": "Muster uses no transactions",
        "max.in.flight.requests.per.connection": "appends must keep their order",
        "max.in.flight": "appends must keep their order",
        "queuing.strategy": "appends must keep their order",
        "delivery.report.only.error": "every append waits for its delivery report",
        "enabled_events": "every append waits for its delivery report",
        "allow.auto.create.topics": "topics need specific settings",
        "message.max.bytes": "a snapshot must fit into a record",
        "isolation.level": "Muster chooses it for each topic",
        "auto.offset.reset": "readers must detect deleted records",
        "enable.auto.commit": "Muster stores positions in its checkpoints",
        "auto.commit.enable": "Muster stores positions in its checkpoints",
        "enable.auto.offset.store": "Muster stores positions in its checkpoints",
        "enable.partition.eof": "readers must detect the end of a partition",
        "partition.assignment.strategy": "managers share partitions by range",
        "group.protocol": "managers share partitions by the classic protocol",
        "group.remote.assignor": "managers share partitions by range",
        "group.id": "managers share partitions by --manager-group",
        "group.instance.id": "a manager must leave its group as soon as it stops",
        "log.queue": "Muster reads the log of librdkafka at once",
        "partitioner": "Muster chooses the partition of each record",
        "enable.sasl.oauthbearer.unsecure.jwt":
            "it is for tests of librdkafka; use sasl.oauthbearer.method=oidc",
        "statistics.interval.ms": "the heartbeats of managers to their group depend on it",
    ]
}
