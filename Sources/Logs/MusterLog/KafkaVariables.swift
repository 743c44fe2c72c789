/// Environment variables that begin with `MUSTER_KAFKA_`. Most of them set properties of librdkafka.
package enum KafkaVariables {
    /// Those that are no properties: options of agents beside Kafka's controllers, and what such an
    /// agent tells its hooks.
    package static let others: Set<String> = [
        "MUSTER_KAFKA_CONTROLLER", "MUSTER_KAFKA_CONFIG", "MUSTER_KAFKA_CLUSTER", "MUSTER_KAFKA_ID",
    ]
}
