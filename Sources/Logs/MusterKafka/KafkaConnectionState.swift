import CLibrdkafka

/// The last connection error of a client, for messages. It is not logged, because librdkafka
/// repeats it forever.
struct KafkaConnectionState: Sendable {
    /// librdkafka's text without details for its developers; empty if there was no error.
    private(set) var reason = ""
    /// Whether the brokers rejected the user's credentials.
    private(set) var isRejected = false

    mutating func note(_ code: Int32, _ text: String) {
        switch rd_kafka_resp_err_t(rawValue: code) {
        case RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN:
            // This error does not contain the cause. An earlier error does. It also comes after the
            // first of several addresses of a name failed, before the client tries the next one.
            return
        case RD_KAFKA_RESP_ERR__AUTHENTICATION:
            isRejected = true
        default:
            break
        }
        reason = Self.plain(text)
    }

    /// Removes the parts of librdkafka's text that do not help users: the duration and state at the
    /// end, as in "Connect failed: Connection refused (after 0ms in state CONNECT)", the name of
    /// the thread at the start, and the address family.
    private static func plain(_ text: String) -> String {
        if text.contains("Invalid response size") {
            return "the server is not a Kafka broker, or expects TLS (security.protocol)"
        }
        var rest = text[...]
        if let end = rest.firstRange(of: " (after ") { rest = rest[..<end.lowerBound] }
        if let start = rest.firstRange(of: "/bootstrap: ") { rest = rest[start.upperBound...] }
        for family in ["ipv4#", "ipv6#"] {
            guard let place = rest.firstRange(of: family) else { continue }
            rest = rest[..<place.lowerBound] + rest[place.upperBound...]
        }
        return String(rest)
    }
}
