import CLibrdkafka
import Testing

/// The mock brokers of librdkafka in this process. They return the errors that a test requests.
///
/// This object owns the handles, and stops the brokers when it is released. `@unchecked Sendable`:
/// the library accepts calls on any thread.
final class MockBrokers: @unchecked Sendable {
    private let client: OpaquePointer
    private let cluster: OpaquePointer
    /// The addresses of all brokers as `host:port`.
    let servers: String

    /// The kinds of requests, with their numbers in the Kafka protocol.
    enum Request: Int16 {
        case produce = 0
        case fetch = 1
        case metadata = 3
    }

    init(_ count: Int32) throws {
        var words = [CChar](repeating: 0, count: 256)
        let conf = try #require(rd_kafka_conf_new())
        client = try #require(rd_kafka_new(RD_KAFKA_PRODUCER, conf, &words, words.count))
        cluster = try #require(rd_kafka_mock_cluster_new(client, count))
        servers = String(cString: try #require(rd_kafka_mock_cluster_bootstraps(cluster)))
    }

    deinit {
        rd_kafka_mock_cluster_destroy(cluster)
        rd_kafka_destroy(client)
    }

    func create(_ topic: String, _ partitions: Int32) {
        _ = rd_kafka_mock_topic_create(cluster, topic, partitions, 1)
    }

    /// Answers the next requests of this kind with these errors.
    func fail(_ request: Request, with errors: [rd_kafka_resp_err_t]) {
        var errors = errors
        rd_kafka_mock_push_request_errors_array(
            cluster, request.rawValue, errors.count, &errors)
    }

    /// Limits the supported versions of this kind of request.
    func limit(_ request: Request, to versions: ClosedRange<Int16>) {
        rd_kafka_mock_set_apiversion(
            cluster, request.rawValue, versions.lowerBound, versions.upperBound)
    }

    func setLeader(of topic: String, _ partition: Int32, to broker: Int32) {
        _ = rd_kafka_mock_partition_set_leader(cluster, topic, partition, broker)
    }

    func setDown(_ broker: Int32, _ isDown: Bool) {
        _ =
            isDown
            ? rd_kafka_mock_broker_set_down(cluster, broker)
            : rd_kafka_mock_broker_set_up(cluster, broker)
    }
}
