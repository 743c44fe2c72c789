import MusterCommandLine
import MusterLog

/// Options that more than one command has.
enum CommonOptions {
    static let log = CommandOption(
        "log", value: "URL", .text, "the URL of the log, for example sqlite:muster.db",
        default: "sqlite:muster.db", isSetting: true)
    static let credential = CommandOption(
        "credential", value: "FILE", .file,
        "the file from `token create`, for a log at https://HOST:PORT", isSetting: true)

    static let kafka = CommandOption(
        "kafka", "X", value: "KEY=VALUE", .pair,
        "a property of librdkafka, for example security.protocol=SASL_SSL", repeats: true,
        isSetting: true
    ).without(variables: KafkaClientChoice.otherVariables)
    static let kafkaProperties = CommandOption(
        "kafka-properties", value: "FILE", .file,
        "a properties file of librdkafka or of Kafka's Java client, for a log on Kafka",
        isSetting: true)
    static let cluster = CommandOption(
        "cluster", "c", value: "CLUSTER", .listed(by: ["clusters"]),
        "the name of the cluster; required if the log contains several", isSetting: true)
    /// For commands that otherwise read all clusters.
    static let onlyCluster = CommandOption(
        "cluster", "c", value: "CLUSTER", .listed(by: ["clusters"]),
        "read only this cluster; default: all", isSetting: true)
    /// For commands that report to a cluster, which may be new.
    static let reportedCluster = CommandOption(
        "cluster", "c", value: "CLUSTER", .listed(by: ["clusters"]),
        "the name of the cluster; queries and requests need it only if the log contains "
            + "several",
        isSetting: true)
    static let partitions = CommandOption(
        "partitions", value: "COUNT", .number(1...1024),
        "the number of partitions of each topic in a new log; default: 12 on Kafka, 4 on SQLite",
        isSetting: true)
    static let replication = CommandOption(
        "replication", value: "COUNT", .number(1...32),
        "the number of replicas of each record in a new log; default: 3 if there are so many brokers",
        isSetting: true)
    static let timeout = CommandOption(
        "timeout", value: "TIME", .duration, "the maximum waiting time", default: "30s")

    static let reason = CommandOption(
        "reason", "m", value: "TEXT", .text, "the reason, which is recorded in the journal")
    static let principal = CommandOption(
        "as", value: "PRINCIPAL", .text, "the name of the requester; default: the user's name",
        isSetting: true)

    static let copies = CommandOption(
        "file", value: "FILE", .text,
        "read a backup or an exported copy of the journal instead of the log", repeats: true)

    static let node = CommandArgument("NODE", .listed(by: ["nodes"]), "the name of the node")
    static let nodes = CommandArgument(
        "NODE", .listed(by: ["nodes"]), "the name of the node, or several names", count: .oneOrMore)
    static let anyNodes = CommandArgument(
        "NODE", .listed(by: ["nodes"]), "the name of the node, or several names", count: .any)
}
