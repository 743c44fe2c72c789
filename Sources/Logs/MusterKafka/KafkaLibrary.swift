import CLibrdkafka

/// The librdkafka that this process has loaded. It may be newer than that of the build.
package enum KafkaLibrary {
    package static let name = "librdkafka \(String(cString: rd_kafka_version_str()))"

    /// Before 2.6.1, it repeats a nonce in its last message of SCRAM. Kafka 3.8.1 and later may refuse that.
    static let hasFaultySCRAM = rd_kafka_version() < 0x0206_0100

    /// Whether it can request OAuth tokens.
    static let hasTokens = check("builtin.features", "oidc") == RD_KAFKA_CONF_OK

    static let upgrade =
        "install a newer one with `scripts/librdkafka --install` in Muster's sources, or use Muster's package"

    static let lackOfTokens =
        "\(name) was built without OAUTHBEARER tokens (OpenID Connect); \(upgrade)"

    static func knows(_ property: String) -> Bool { check(property, "") != RD_KAFKA_CONF_UNKNOWN }

    private static func check(_ property: String, _ value: String) -> rd_kafka_conf_res_t {
        let conf = rd_kafka_conf_new()
        defer { rd_kafka_conf_destroy(conf) }
        var buffer = [CChar](repeating: 0, count: 256)
        return rd_kafka_conf_set(conf, property, value, &buffer, buffer.count)
    }
}
