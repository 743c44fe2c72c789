package import MusterRuntime

/// What a user has chosen for the clients of a log on Kafka.
package struct KafkaClientChoice: Sendable {
    /// Properties of librdkafka. They override those of the file.
    package var properties: [(name: String, value: String)] = []
    /// The path of a properties file.
    package var file: String?
    /// Gets the log of librdkafka, and the news about renewed files.
    package var logger = Logger(level: .warning)

    /// The variables `MUSTER_KAFKA_…` that are no properties: the file, the options of agents beside
    /// Kafka's controllers, and what such an agent tells its hooks.
    package static let otherVariables: Set<String> = [
        fileVariable, "MUSTER_KAFKA_CONTROLLER", "MUSTER_KAFKA_CONFIG", "MUSTER_KAFKA_CLUSTER",
        "MUSTER_KAFKA_ID",
    ]

    private static let fileVariable = "MUSTER_KAFKA_PROPERTIES"

    package init(properties: [(name: String, value: String)], file: String?, logger: Logger) {
        self.properties = properties
        self.file = file
        self.logger = logger
    }

    /// For example, `MUSTER_KAFKA_SECURITY_PROTOCOL` sets `security.protocol`.
    package init(environment: [String: String]) {
        let start = "MUSTER_KAFKA_"
        file = environment[Self.fileVariable].flatMap { $0.isEmpty ? nil : $0 }
        for (name, value) in environment.sorted(by: <)
        where name.hasPrefix(start) && !Self.otherVariables.contains(name) {
            let words = name.dropFirst(start.count).lowercased().split(separator: "_")
            properties.append((words.joined(separator: "."), value))
        }
    }
}
