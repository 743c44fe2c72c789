import CLibrdkafka
import MusterLog

/// The SASL mechanism OAUTHBEARER. librdkafka requests the tokens itself, if it was built with
/// OpenID Connect. Debian's package is built without it.
enum KafkaTokens {
    /// Whether a client with these properties uses the mechanism.
    ///
    /// - Throws: `badProperty` if librdkafka could never get a token.
    static func areUsed(by conf: OpaquePointer) throws(LogError) -> Bool {
        let mechanism = "sasl.mechanisms"
        guard value(of: mechanism, in: conf).uppercased() == "OAUTHBEARER",
            value(of: "security.protocol", in: conf).hasPrefix("sasl")
        else { return false }
        guard KafkaLibrary.hasTokens else {
            throw .badProperty(mechanism, reason: KafkaLibrary.lackOfTokens)
        }
        guard value(of: "sasl.oauthbearer.method", in: conf) == "oidc" else {
            throw .badProperty(
                "sasl.oauthbearer.method", reason: "OAUTHBEARER needs the value oidc")
        }
        return true
    }

    private static func value(of name: String, in conf: OpaquePointer) -> String {
        var size = 0
        guard rd_kafka_conf_get(conf, name, nil, &size) == RD_KAFKA_CONF_OK, size > 0 else {
            return ""
        }
        var buffer = [CChar](repeating: 0, count: size)
        rd_kafka_conf_get(conf, name, &buffer, &size)
        return KafkaClient.text(buffer)
    }
}
