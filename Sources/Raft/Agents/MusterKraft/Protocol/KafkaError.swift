internal import MusterModel

/// The error codes of Kafka's protocol that say something about the controllers.
enum KafkaError {
    static let none: Int16 = 0
    static let unknownTopic: Int16 = 3
    static let notLeader: Int16 = 6
    static let timedOut: Int16 = 7
    static let invalidRequest: Int16 = 42
    static let topicNotAuthorized: Int16 = 29
    static let notAuthorized: Int16 = 31
    static let unsupportedVersion: Int16 = 35
    static let wrongCluster: Int16 = 104
    static let otherEndpoint: Int16 = 114

    /// What an error says about a request.
    ///
    /// Kafka uses the time-out both for a change that it has given up before it wrote anything and
    /// for one that may still take effect, even minutes later.
    static func problem(_ code: Int16, _ message: String?) -> KafkaProblem {
        let text = message.map { $0.cut(toBytes: 300) } ?? "Kafka answers with the error \(code)"
        switch code {
        case notLeader: return .notLeader
        case timedOut where text.hasPrefix("Aborted"): return .failed(text)
        case timedOut: return .unknown("Kafka answers that the time is over: \(text)")
        case notAuthorized:
            return .refused(
                .accessRefused,
                "the agent's user needs the operations Alter, Describe and DescribeConfigs on the "
                    + "cluster (kafka-acls.sh --cluster)")
        case unsupportedVersion: return .refused(.versionRefused, "\(text); \(staticQuorum)")
        case wrongCluster: return .refused(.wrongServer, "it belongs to another Kafka cluster")
        case otherEndpoint:
            return .refused(
                .wrongServer,
                "this is the listener of a broker; --kafka-controller needs the one in "
                    + "controller.listener.names")
        default: return .failed(text)
        }
    }

    /// What is wrong with controllers whose members cannot be changed at run time.
    static let staticQuorum =
        "the controllers are a static quorum, whose members cannot be changed; upgrade it with "
        + "`kafka-features.sh --bootstrap-server HOST:PORT upgrade --feature kraft.version=1`, "
        + "after all servers run Kafka 4.1 or later; before that, the command changes nothing"
}
